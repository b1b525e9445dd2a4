/** Tests `--eventual` and the invariants that `check` reports when the search stops. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseJsonOutput, runInProcess } from '../../../test/support/checker-cli.ts';

/** Converts sequential operations, written as `process outcome f value [final]`, to EDN. */
function toEdn(...operations: readonly string[]): string {
  return operations
    .map((operation) => {
      const [, process, type, f, value, final] =
        /^(\d) (\w+) (\w+) (.*?)( final)?$/.exec(operation) ?? [];
      const rest = `:process ${process} :f :${f}${final ? ' :final? true' : ''}`;
      return `{:type :invoke ${rest} :value ${f === 'read' ? 'nil' : value}}\n{:type :${type} ${rest} :value ${value}}\n`;
    })
    .join('');
}

const check = async (flags: string, input: string): ReturnType<typeof runInProcess> =>
  runInProcess(['check', '-', ...flags.split(' ')], { input });

describe('check --eventual', () => {
  it.each([
    ['holds', 0, ['0 ok broadcast 1', '1 ok read []', '1 ok read [1]', '0 ok read [1]']],
    ['holds', 0, ['0 ok broadcast 1', '1 ok read []', '2 ok read [1] final']],
    ['lost-value', 1, ['0 ok broadcast 1', '1 ok read []', '0 ok read [1]']],
    ['lost-value', 1, ['0 info broadcast 1', '1 ok read [1]', '1 ok read []']],
    ['invented-value', 1, ['0 fail broadcast 1', '1 ok read [1]']],
    ['no-final-read', 2, ['1 ok read []', '0 ok broadcast 1']],
    ['no-final-read', 2, ['0 ok broadcast 1', '1 ok read []', '1 fail read nil']],
    ['no-final-read', 2, ['0 ok broadcast 1', '1 ok read [1]', '2 info read nil final']],
    ['no-final-read', 2, ['0 ok add 4', '1 fail read nil final']],
    ['no-final-read', 2, ['0 ok add 4']],
    ['no-acknowledged-add', 2, ['0 info broadcast 1', '1 ok read []']],
    ['missing-final-read', 2, ['0 ok add 1', '1 ok read 1 final', '2 fail read nil final']],
    ['not-converged', 2, ['0 ok add 1', '1 info add 2', '2 ok read 1', '3 ok read 3']],
    ['holds', 0, ['0 ok add 5', '1 info add -2', '2 info add 7', '3 ok read 0', '3 ok read 10']],
    ['wrong-sum', 1, ['0 ok add 5', '1 info add -2', '2 info add 7', '3 ok read 6']],
    ['invented-value', 1, ['0 ok add 5', '1 ok read 6', '1 ok read 5']],
    ['amounts', 2, ['0 ok add 0.5', '1 ok read 0.5']],
  ])('reports %s with exit code %i for %j', async (expected, code, operations) => {
    const result = await check('--eventual --json', toEdn(...operations));
    const { anomaly, cause, verdict } = parseJsonOutput(result);
    expect([anomaly ?? cause ?? verdict, result.code]).toEqual([expected, code]);
  });

  it('is suggested for a set that is not linearizable', async () => {
    const input = toEdn('0 ok broadcast 1', '1 ok read []', '1 ok read [1]');
    expect((await check('--max-ms none', input)).stdout).toMatch(/^not linearizable[^]*--eventual/);
    expect((await check('--eventual', input)).stdout).toMatch(/^eventually consistent\n/);
  });

  it('rejects other models', async () => {
    const result = await check('--eventual', toEdn('0 ok write 1'));
    expect(result).toMatchObject({
      code: 254,
      stderr: expect.stringContaining('setall and counter'),
    });
  });
});

describe('a search that reaches a limit', () => {
  const transfers = Array<string>(6).fill('0 ok transfer {:from 0 :to 1 :amount 1}');
  const flags = '--max-states 1 --initial {"0":10}';

  it('shows the operation that breaks an invariant, and the same notes on the page', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'porcupine-ts-page-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const page = join(directory, 'page.html');
    const failed = '0 fail transfer {:from 0 :to 1 :amount 1}';
    const input = toEdn(...transfers, failed, '1 ok read {0 4 1 7}');
    const { stdout } = await runInProcess(['check', '-', ...flags.split(' '), '--html', page], {
      input,
    });
    const html = readFileSync(page, 'utf8');
    for (const note of ['1 failed operation', 'fails: every read of all accounts']) {
      expect(stdout).toContain(note);
      expect(html).toContain(note);
    }
    expect(stdout.match(/^process \d +\|/gm)).toEqual(['process 1  |']);
    expect(html.match(/href="#op=\d+"/g)).toEqual(['href="#op=6"']);
  });

  it('reports the invariants that hold', async () => {
    const input = toEdn(...transfers, '1 ok read {0 4 1 6}');
    const result = await check(flags, input);
    expect(result.code).toBe(2);
    expect(result.stdout).toContain(
      'holds: every read of all accounts has the right total (1 read)',
    );
    expect(parseJsonOutput(await check(`${flags} --json`, input))).toMatchObject({
      verdict: 'unknown',
      checks: [
        { name: 'bank-total', holds: true },
        { name: 'bank-non-negative', holds: true },
      ],
    });
  });

  it.each([
    ['wrong-total', '{0 4 1 7}'],
    ['overdrawn', '{0 -1 1 11}'],
  ])('reports %s as a violation', async (anomaly, balances) => {
    const result = await check(`${flags} --json`, toEdn(...transfers, `1 ok read ${balances}`));
    expect(parseJsonOutput(result)).toMatchObject({ verdict: 'violation', anomaly });
    expect(result.code).toBe(1);
  });
});

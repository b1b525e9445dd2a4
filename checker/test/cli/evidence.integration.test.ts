/**
 * Tests that the CLI reports how many operations a passing check covered, and warns about
 * unused flags.
 */

import { expect, it } from 'vitest';
import { parseJsonOutput, runInProcess } from '../../../test/support/checker-cli.ts';

const twoWrites = (end: string): string =>
  `0 :invoke :write 1\n1 :invoke :write 2\n0 :${end} :write 1\n1 :${end} :write 2\n`;

it('prints the numbers of completed and overlapping operations after a pass', async () => {
  const { code, stdout } = await runInProcess(['check', '-'], { input: twoWrites('ok') });
  expect(code).toBe(0);
  expect(stdout).toMatch(/\nevidence: 2 of 2 operations completed, 1 overlapped\n$/);
});

it('exits with 2 if every operation timed out', async () => {
  const result = await runInProcess(['check', '-', '--json'], { input: twoWrites('info') });
  expect(result.code).toBe(2);
  expect(parseJsonOutput(result)).toMatchObject({
    verdict: 'unknown',
    cause: 'inconclusive',
    explanation: expect.stringContaining('No operation was checked'),
  });
});

it.each(['check -', 'convert - --to linlab'])(
  'the command "%s" exits with 2 until --nil decides a read, and warns about an unused flag',
  async (line) => {
    const input = `${twoWrites('ok')}0 :invoke :read nil\n0 :ok :read nil\n`;
    const open = await runInProcess(line.split(' '), { input });
    expect([open.code, open.stdout + open.stderr]).toEqual([
      2,
      expect.stringContaining('--nil absent'),
    ]);
    const decided = await runInProcess(`${line} --nil anything --order time`.split(' '), { input });
    expect([decided.code, decided.stdout + decided.stderr]).toEqual([
      0,
      expect.stringContaining('warning: --order has no effect'),
    ]);
  },
);

it.each([
  ['--isolation serializable --no-independent', '--no-independent has no effect with --isolation'],
  ['--eventual --max-states 5', '--max-states has no effect with --eventual'],
])('check %s warns about its unused flag', async (flags, warning) => {
  expect((await runInProcess(['check', '-', ...flags.split(' ')])).stderr).toContain(warning);
});

it('needs overlapping clients only with --strict', async () => {
  const input = '0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 1\n';
  expect((await runInProcess(['check', '-'], { input })).code).toBe(0);
  expect((await runInProcess(['check', '-', '--strict'], { input })).code).toBe(2);
  expect((await runInProcess(['check', '-', '--strict'], { input: twoWrites('ok') })).code).toBe(0);
});

it('needs a transaction that reads the write of another one only with --strict', async () => {
  const input = '{:process 0 :type :ok :f :txn :value [[:r :x []]]}\n';
  const check = ['check', '-', '--isolation', 'serializable'];
  expect((await runInProcess(check, { input })).code).toBe(0);
  expect((await runInProcess([...check, '--strict'], { input })).code).toBe(2);
});

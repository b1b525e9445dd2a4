/**
 * Tests that the CLI reports how many operations a passing check covered, and warns about
 * assumptions and unused flags.
 */

import { expect, it } from 'vitest';
import { parseJsonOutput, run, runInProcess } from './run.ts';

const twoWrites = (end: string): string =>
  `0 :invoke :write 1\n1 :invoke :write 2\n0 :${end} :write 1\n1 :${end} :write 2\n`;

it('prints the numbers of completed and overlapping operations after a pass', async () => {
  const { code, stdout } = await run(['check', '-', '--strict'], { input: twoWrites('ok') });
  expect(code).toBe(0);
  expect(stdout).toMatch(/\nevidence: 2 of 2 operations completed, 1 overlapped\n$/);
});

it('warns and exits with 2 if every operation timed out', async () => {
  const { code, stdout } = await run(['check', '-'], { input: twoWrites('info') });
  expect(code).toBe(2);
  expect(stdout).toMatch(/warning: .* no write operation ever completed/s);
});

it('exits with 2 under --strict if every operation timed out', async () => {
  const result = await run(['check', '-', '--strict', '--json'], { input: twoWrites('info') });
  expect(result.code).toBe(2);
  expect(parseJsonOutput(result)).toMatchObject({
    verdict: 'unknown',
    cause: 'inconclusive',
    evidence: { calls: 2, completed: 0 },
    warnings: [expect.stringContaining('no write operation')],
  });
});

it.each(['check -', 'convert - --to linlab'])(
  'the command "%s" warns about reads of nil and unused flags',
  async (line) => {
    const input = `${twoWrites('ok')}0 :invoke :read nil\n0 :ok :read nil\n`;
    const { stdout, stderr } = await run([...line.split(' '), '--order', 'time'], { input });
    expect(stdout + stderr).toMatch(/warning: --order has no effect.*\n.*warning: .*--nil absent/);
  },
);

it.each(['models kv', '--version --json', 'convert --independent --no-independent'])(
  'the command "%s" warns about its unused argument',
  async (line) => {
    expect((await runInProcess(line.split(' '))).stderr).toContain('has no effect');
  },
);

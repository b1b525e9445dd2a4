// Tests how the CLI reports the evidence for a pass, inconclusive campaigns and ignored flags.

import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = join(import.meta.dirname, 'fixtures/map-with-crashes.ts');
const run = (flags: string) =>
  cli.run('run', '--system', SYSTEM, ...`--seed 1 --cases 10 ${flags}`.split(' '));

it("shows a passing campaign's operation, overlap and fault counts in every output", async () => {
  const { code, stdout, stderr } = await run('--out pass');
  expect([code, stderr.includes('warning')]).toEqual([0, false]);
  for (const output of [stdout, cli.read('pass/summary.md'), cli.read('pass/report.html')]) {
    expect(output).toMatch(/evidence: \d+ operations completed, \d+ overlaps, \d+ faults applied/i);
  }
});

it('exits with code 2 and suggests a remedy for an inconclusive campaign, unless --allow-inconclusive is set', async () => {
  const strict = await run('--faults none');
  expect(strict.code).toBe(2);
  expect(strict.stdout).toMatch(/inconclusive: no write .*; run more .*\n.*--allow-inconclusive/);
  const allowed = await run('--faults none --allow-inconclusive --json --out allowed');
  expect(allowed.code).toBe(0);
  expect(parseJsonOutput(allowed)['inconclusive']).toHaveLength(1);
  expect(cli.read('allowed/junit.xml')).toContain('failures="0"');
  expect(cli.read('allowed/again.txt')).toContain('--allow-inconclusive');
  expect((await cli.run('watch', 'allowed')).code).toBe(0);
});

it('merge exits with code 2 for an inconclusive campaign, unless --allow-inconclusive is set', async () => {
  expect((await run('--faults none --shard 1/2 --out a')).code).toBe(0);
  expect((await run('--faults none --shard 2/2 --out b')).code).toBe(0);
  expect(cli.read('b/again.txt')).toContain('--replicas 1');
  expect((await cli.run('merge', 'a', 'b', '--out', 'ab')).code).toBe(2);
  expect((await cli.run('merge', 'a', 'b', '--out', 'ab', '--allow-inconclusive')).code).toBe(0);
});

it('reports that a partition has no effect on a single Maelstrom node', async () => {
  const bin = join(import.meta.dirname, '../../examples/maelstrom-node.mjs');
  const flags = '--node-count 1 --nemesis partition --cases 3 --seed 1 --allow-inconclusive';
  const { code, stdout } = await cli.run('maelstrom', '--bin', bin, ...flags.split(' '));
  expect(code).toBe(0);
  expect(stdout).toContain('inconclusive (allowed): the fault partition had no effect');
});

function ignoredFlags({ stderr }: { readonly stderr: string }): unknown[] {
  return [...stderr.matchAll(/^warning: (\S+).* has no effect: /gm)].map(([, flag]) => flag);
}

it('warns about flags that do not apply to the system or to the input', async () => {
  const result = await run('--replicas 3 --verbose --json --out flags');
  expect([result.code, ...ignoredFlags(result)]).toEqual([0, '--replicas', '--verbose']);
  expect(cli.read('flags/again.txt')).not.toContain('--replicas');
  const report = await cli.run('report', 'flags', '--system', SYSTEM, '--check-budget', '5');
  expect(ignoredFlags(report)).toEqual(['--system', '--check-budget']);
  const tables = await cli.run('tables', 'flags', '--system', SYSTEM, '--format', 'json');
  expect(ignoredFlags(tables)).toEqual(['--format', '--system']);
});

it.each([
  ['mutants --correct-variants --cases 1 --html zoo.html', '--html'],
  ['maelstrom --bin ./missing --nodes a,b --node-count 3', '--nodes'],
  ['maelstrom --bin ./missing --consistency-models strict-serializable', '--consistency-models'],
])('the command "%s" warns that it ignores %s', async (line, flag) => {
  expect(ignoredFlags(await cli.run(...line.split(' ')))).toEqual([flag]);
});

// Covers behavior in which the simulator must agree with a real disk or a real process.

import { expect, it } from 'vitest';
import type { SystemUnderTest } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { programWith } from './programs.ts';
import { durable, scenarioWith } from './systems.ts';

const execute = (system: SystemUnderTest, host: 'sim' | 'live', scenario: Scenario) =>
  withSystem(system, host, (running) => running.execute(scenario));

const GET = { kind: 'get', key: 'x' };

it('the fsync of an unchanged file commits a rename unless the fault is strict', async () => {
  const { system } = programWith(`const fs = require('fs'), dir = process.argv[3];
    const log = fs.openSync(dir + '/log', 'a');
    function handle(key, value) {
      if (value === undefined) return fs.existsSync(dir + '/x') ? 'a' : null;
      fs.writeFileSync(dir + '/new', value, { flush: true });
      fs.renameSync(dir + '/new', dir + '/x');
      fs.fsyncSync(log);
    }`);
  const run = (strict: object) =>
    execute(
      system,
      'sim',
      scenarioWith(
        [
          { kind: 'append', key: 'x', value: 'a' },
          { ...GET, afterMs: 2000 },
        ],
        {
          faults: [
            { kind: 'tear', target: 0, atMs: 500, forMs: 100, lost: { changes: 1 }, ...strict },
          ],
        },
      ),
    );
  expect((await run({ strict: true })).history[3]?.output).toBe(null);
  expect((await run({})).history[3]?.output).toBe('a');
});

it.each([
  ['main.ts', "import { counter } from './counter'; const other = require('./lib');"],
  ['main.cjs', "const { counter } = require('./counter.ts'), other = require('./lib');"],
])('%s requires TypeScript on both hosts, and each file runs once', async (entry, head) => {
  const { cwd, write } = programWith('');
  write('counter.ts', 'export const counter: { count: number } = { count: 0 };');
  write('lib/index.ts', "import { counter } from '../counter.js'; export = () => ++counter.count;");
  write(
    entry,
    `${head} other();
    require('http').createServer((_, response) => response.end('"' + counter.count + '"')).listen(process.argv[2]);`,
  );
  const args = ({ port }: { port: number }) => [port];
  const system = durable('none', ['crash'], { cwd, node: { entry, args } });
  for (const host of ['sim', 'live'] as const)
    expect((await execute(system, host, scenarioWith([GET]))).history[1]?.output, host).toBe('1');
});

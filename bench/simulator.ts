// Compares the cluster simulator of this checkout with that of an earlier one. The earlier one
// generates the scenarios, and the two run each of them in turn. The CPU time includes the start and
// the database servers. Run `npm run build` in both checkouts first.
// Usage: npm run bench -- simulator EARLIER EXAMPLE [cases] [--call-sites]

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { hasProc } from '../src/platform/host.ts';
import { cpuOfTree } from './process-cost.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { 'call-sites': { type: 'boolean', default: false } },
});
const [earlierRoot, example = '', cases = '100'] = positionals;
if (earlierRoot === undefined || example === '' || !(Number(cases) >= 1))
  throw new Error('Usage: npm run bench -- simulator EARLIER EXAMPLE [cases] [--call-sites]');
if (!hasProc) throw new Error('This benchmark needs Linux, because it reads /proc.');

async function startIn(cwd: string) {
  const worker = resolve(import.meta.dirname, 'simulator-worker.mjs');
  const child = fork(worker, [example], { cwd, execArgv: [] });
  await once(child, 'message');
  const loadSeconds = cpuOfTree(child.pid ?? 0);
  return {
    async ask<Reply>(request: object): Promise<Reply> {
      child.send(request);
      return (await once(child, 'message'))[0] as Reply;
    },
    /** Returns the CPU seconds since the example was loaded. */
    finish(): number {
      const seconds = cpuOfTree(child.pid ?? 0) - loadSeconds;
      child.disconnect();
      return seconds;
    },
  };
}

const generator = await startIn(earlierRoot);
const scenarios = await generator.ask<object[]>({ cases: Number(cases) });
generator.finish();

const builds = [await startIn(earlierRoot), await startIn(resolve(import.meta.dirname, '..'))];
const options = { callSites: values['call-sites'] };
let equal = 0;
for (const [index, scenario] of scenarios.entries()) {
  const hashes = new Set<string>();
  for (const build of index % 2 === 0 ? builds : builds.toReversed())
    hashes.add(await build.ask({ scenario, options }));
  if (hashes.size === 1) equal++;
}
const [earlier = 0, current = 0] = builds.map((build) => build.finish());
console.log(`${example}: ${String(equal)} of ${String(scenarios.length)} traces are equal`);
console.log(`earlier: ${earlier.toFixed(1)} CPU s, current: ${current.toFixed(1)} CPU s`);
console.log(`speedup: ${(earlier / current).toFixed(2)}`);

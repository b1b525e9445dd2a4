/**
 * Runs the tests of publicly reported bugs in npm packages. docs/known-bugs.md describes the method.
 *
 * Usage: npm run bench -- known-bugs [NAME or KIND...] [--seed N] [--runs N] [--no-build] [--check-loop] [--write]
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { KnownBug, Outcome, Verdict } from './known-bugs/cases.ts';
import { CASES, CHECKOUT, classify, isSimulated, packagesOf } from './known-bugs/cases.ts';
import type { Result } from './known-bugs/page.ts';
import {
  GENERATED,
  NOT_RUN,
  PAGE,
  parseResults,
  renderResults,
  renderTotals,
} from './known-bugs/page.ts';
import { CACHE, installDriver, npm, projectWith } from './known-bugs/projects.ts';
import { openService, stopSharedServers } from './known-bugs/services.ts';

const TIMEOUT_MS = 1_800_000;

const { values: flags, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    runs: { type: 'string' },
    'no-build': { type: 'boolean' },
    'check-loop': { type: 'boolean' },
    write: { type: 'boolean' },
  },
});
const logs = join(CACHE, `logs-${flags.seed}`);

async function run(
  bug: KnownBug,
  mode: 'linlab' | 'fixed' | 'loop' | 'fixed-loop',
): Promise<Verdict> {
  const isFixed = mode.startsWith('fixed');
  const cwd = projectWith(packagesOf(bug, isFixed));
  const service = await openService(bug.kind);
  const env = {
    PATH: process.env['PATH'],
    SEED: flags.seed,
    RUNS: flags.runs,
    RACE_THOROUGH: flags.write ? undefined : process.env['RACE_THOROUGH'],
    SERVICE: service?.url,
    FIXED: isFixed ? '1' : '',
    LOOP: mode.endsWith('loop') ? '1' : '',
  };
  const start = performance.now();
  const child = fork(bug.kind === 'store' ? 'durability.mjs' : bug.file, [bug.file], {
    cwd,
    env,
    execArgv: [],
    silent: true,
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  let output = '';
  let outcome: Outcome = { name: 'Error', message: 'The test exited without a result.' };
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (text) => (output += text));
  child.once('message', (message: { outcome: Outcome }) => (outcome = message.outcome));
  await once(child, 'close').finally(() => service?.stop());
  if (child.killed) outcome = { name: 'Timeout', message: `No result after ${TIMEOUT_MS} ms.` };
  writeFileSync(
    join(logs, `${bug.name}.${mode}.txt`),
    `${outcome?.message ?? 'Passed.'}\n${output}`,
  );
  const verdict = classify(outcome, bug.symptom, isFixed);
  const seconds = ((performance.now() - start) / 1000).toFixed(1);
  console.log(`${bug.name.padEnd(24)}${mode.padEnd(12)}${verdict.padEnd(15)}${seconds} s`);
  if (verdict === 'error') process.exitCode = 1;
  return verdict;
}

async function measure(bug: KnownBug): Promise<Result> {
  const hasFix = bug.fix !== 'none';
  const linlab = await run(bug, 'linlab');
  const fixed = hasFix ? await run(bug, 'fixed') : NOT_RUN;
  const loop = isSimulated(bug) || flags.runs ? NOT_RUN : await run(bug, 'loop');
  if (flags['check-loop'] && hasFix && loop === 'found') await run(bug, 'fixed-loop');
  return { linlab, fixed, loop };
}

const matches = (bug: KnownBug, filter: string): boolean =>
  bug.kind === filter || bug.name.startsWith(filter);

for (const filter of filters) {
  if (!CASES.some((bug) => matches(bug, filter)))
    throw new Error(`No case matches "${filter}". See examples/known-bugs/cases.yaml.`);
}
if (flags.runs && flags.write)
  throw new Error('The page shows results with default settings. Remove --runs or --write.');
if (!flags['no-build']) npm(CHECKOUT, 'run', 'build');
mkdirSync(logs, { recursive: true });
await installDriver();

const results = new Map<string, Result>();
try {
  for (const bug of CASES) {
    if (filters.length > 0 && !filters.some((filter) => matches(bug, filter))) continue;
    if (flags.runs && isSimulated(bug)) continue;
    const result = await measure(bug);
    results.set(bug.name, result);
    if (!flags.write) continue;
    const page = readFileSync(PAGE, 'utf8');
    const merged = new Map(parseResults(page)).set(bug.name, result);
    writeFileSync(
      PAGE,
      page.replace(GENERATED, () => renderResults(merged)),
    );
  }
} finally {
  await stopSharedServers();
}
console.log(`\n${renderTotals(results)}\n\nThe messages of the tests are in ${logs}`);

/**
 * Runs the tests of publicly reported bugs in npm packages. docs/known-bugs.md describes the method.
 *
 * Usage: npm run bench -- known-bugs [NAME or KIND...] [--seed N] [--runs N] [--no-build] [--check-loop] [--write]
 *        npm run bench -- known-bugs --blind [NAME...] [--cpu SECONDS] [--jobs N] [--only linlab|loop|proof]
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { KnownBug, Verdict } from './known-bugs/cases.ts';
import { CASES, CHECKOUT, classify, isSimulated, packagesOf } from './known-bugs/cases.ts';
import { measureBlind } from './known-bugs/measure-blind.ts';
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
import { runScript } from './known-bugs/script.ts';
import { stopSharedServers } from './known-bugs/services.ts';

const { values: flags, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    runs: { type: 'string' },
    'no-build': { type: 'boolean' },
    'check-loop': { type: 'boolean' },
    blind: { type: 'boolean' },
    cpu: { type: 'string', default: '60' },
    jobs: { type: 'string', default: '1' },
    only: { type: 'string' },
    write: { type: 'boolean' },
  },
});
const logs = join(CACHE, `logs-${flags.seed}`);
const env = {
  SEED: flags.seed,
  RUNS: flags.runs,
  RACE_THOROUGH: flags.write ? undefined : process.env['RACE_THOROUGH'],
};

async function run(
  bug: KnownBug,
  mode: 'linlab' | 'fixed' | 'loop' | 'fixed-loop',
): Promise<Verdict> {
  const isFixed = mode.startsWith('fixed');
  const cwd = projectWith(packagesOf(bug, isFixed));
  const start = performance.now();
  const { outcome } = await runScript({
    file: bug.kind === 'store' ? 'durability.mjs' : bug.file,
    argument: bug.file,
    cwd,
    env: { ...env, FIXED: isFixed ? '1' : '', LOOP: mode.endsWith('loop') ? '1' : '' },
    service: bug.kind,
    log: join(logs, `${bug.name}.${mode}.txt`),
  });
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
  if (!flags.blind && !CASES.some((bug) => matches(bug, filter)))
    throw new Error(`No case matches "${filter}". See examples/known-bugs/cases.yaml.`);
}
if (flags.runs && flags.write)
  throw new Error('The page shows results with default settings. Remove --runs or --write.');
if (flags.blind && flags.write)
  throw new Error('The page keeps the first run of the blind benchmark. Remove --write.');
if (!flags['no-build']) npm(CHECKOUT, 'run', 'build');
mkdirSync(logs, { recursive: true });
await installDriver();

async function measureKnown(): Promise<string> {
  const results = new Map<string, Result>();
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
  return renderTotals(results);
}

const measurement = flags.blind
  ? measureBlind({
      filters,
      logs,
      env,
      budget: Number(flags.cpu),
      jobs: Number(flags.jobs),
      only: flags.only,
    })
  : measureKnown();
const summary = await measurement.finally(stopSharedServers);
console.log(`\n${summary}\n\nThe messages of the tests are in ${logs}`);

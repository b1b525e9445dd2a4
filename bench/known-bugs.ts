/**
 * Runs linlab and a crude baseline on known bugs. docs/known-bugs.md describes the method and the flags.
 *
 * Usage: npm run bench -- known-bugs [NAME or KIND...] [--blind] [--cpu SECONDS] [--no-shrink] [--write]
 *          [--only linlab|loop|proof] [--check-loop] [--seed N] [--runs N] [--no-build] [--without FAMILY]
 *        npm run bench -- known-bugs [NAME or KIND...] --cases N [--cpu SECONDS] [--seed N,N...]
 *          [--commit REV] [--against REV] [--without FAMILY]
 */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { CASES, CHECKOUT, isSimulated } from './known-bugs/cases.ts';
import type { Options } from './known-bugs/measure.ts';
import { measurePublic, measureVariant, proveVariant } from './known-bugs/measure.ts';
import { renderSummary, updateResults } from './known-bugs/page.ts';
import { CACHE, installDriver, npm } from './known-bugs/projects.ts';
import type { Mode, Results } from './known-bugs/results.ts';
import { merge } from './known-bugs/results.ts';
import { stopSharedServers } from './known-bugs/services.ts';
import { VARIANTS } from './known-bugs/subjects.ts';
import { buildOf } from './known-bugs/builds.ts';
import type { Row } from './known-bugs/counts.ts';
import { isRegression, renderScoreboard } from './known-bugs/counts.ts';
import type { Search } from './known-bugs/scoreboard.ts';
import { count, SEARCHES } from './known-bugs/scoreboard.ts';

const { values: flags, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string' },
    runs: { type: 'string' },
    'no-build': { type: 'boolean' },
    'no-shrink': { type: 'boolean' },
    'check-loop': { type: 'boolean' },
    blind: { type: 'boolean' },
    cpu: { type: 'string' },
    only: { type: 'string' },
    write: { type: 'boolean' },
    cases: { type: 'string' },
    commit: { type: 'string' },
    against: { type: 'string' },
    without: { type: 'string' },
  },
});
const { seed = '1', runs = '300', cpu = '60', only } = flags;
if (only !== undefined && !['linlab', 'loop', 'proof'].includes(only))
  throw new Error(`--only must be linlab, loop or proof, but is "${only}".`);
if (!(Number(cpu) > 0))
  throw new Error(`--cpu must be a positive number of seconds, but is "${cpu}".`);
if (flags.write && (flags.seed || flags.runs || flags.without))
  throw new Error(
    'The page shows the whole plan, seed 1 and 300 runs. Remove --without, --seed and --runs, or --write.',
  );
if ((flags.cases ?? flags.commit ?? flags.against) && (!(Number(flags.cases) > 0) || flags.write))
  throw new Error('The scoreboard needs a positive --cases, and does not accept --write.');

const modes: Mode[] = [];
if (!only || only === 'linlab') modes.push('linlab', 'fixed');
if (!only || only === 'loop') modes.push('loop');
if (flags['check-loop']) modes.push('fixed-loop');

let results: Results = {};
const options: Options = {
  modes,
  logs: join(CACHE, `logs-${seed}`),
  budget: Number(cpu),
  env: {
    SEED: seed,
    RUNS: runs,
    NO_SHRINK: flags['no-shrink'] ? '1' : '',
    RACE_THOROUGH: flags.write ? undefined : process.env['RACE_THOROUGH'],
  },
  onResult(name, result) {
    results = merge(results, name, result);
    if (flags.write) updateResults((saved) => merge(saved, name, result));
  },
};

const tasks = [
  ...VARIANTS.filter(({ subject }) => only === 'proof' || !subject.isScoreboardOnly).map(
    (variant) => ({
      name: variant.name,
      kinds: [variant.subject.kind, variant.subject.seen ? 'seen' : 'blind'],
      run: () => (only === 'proof' ? proveVariant : measureVariant)(variant, options),
    }),
  ),
  ...(flags.blind ? [] : CASES).map((bug) => ({
    name: bug.name,
    kinds: ['public', `public-${bug.kind}`, isSimulated(bug) ? 'public-fault' : 'public-race'],
    run: () => measurePublic(bug, options),
  })),
];

function select<Task extends Pick<Search, 'name' | 'kinds'>>(all: readonly Task[]): Set<Task> {
  const selected = (filters.length > 0 ? filters : [flags.blind ? 'blind' : '']).flatMap(
    (filter) => {
      const matches = all.filter(
        ({ name, kinds }) => name.startsWith(filter) || kinds.includes(filter),
      );
      if (matches.length === 0)
        throw new Error(`No bug matches "${filter}". See docs/known-bugs.md.`);
      return matches;
    },
  );
  return new Set(selected);
}

async function compareWithBaseline(): Promise<void> {
  const selected = select(tasks);
  mkdirSync(options.logs, { recursive: true });
  const reduced = flags.without && buildOf(undefined, flags.without).directory;
  if (!reduced && !flags['no-build']) npm(CHECKOUT, 'run', 'build');
  await installDriver(CACHE, reduced || CHECKOUT);
  if (flags.write) updateResults((saved) => saved);
  for (const task of selected) await task.run();
  console.log(`\n${renderSummary(results)}\n\nThe messages of the tests are in ${options.logs}`);
}

async function runScoreboard(cases: number): Promise<void> {
  const selected = select(SEARCHES);
  mkdirSync(CACHE, { recursive: true });
  const [build, earlier] = [
    buildOf(flags.commit, flags.without),
    flags.against ? buildOf(flags.against) : undefined,
  ];
  const limits = { cases, budget: flags.cpu === undefined ? null : options.budget };
  const rows: Row[] = [];
  for (const search of selected) {
    for (const each of seed.split(',')) {
      const before = earlier && (await count(search, earlier, each, limits));
      rows.push({
        name: search.name,
        seed: each,
        before,
        after: await count(search, build, each, limits),
      });
    }
  }
  console.log(
    `\n${renderScoreboard(rows)}\nThe failures are in ${join(build.directory, 'scores')}`,
  );
  if (rows.some(isRegression)) process.exitCode = 1;
}

try {
  await (flags.cases ? runScoreboard(Number(flags.cases)) : compareWithBaseline());
} finally {
  await stopSharedServers();
}

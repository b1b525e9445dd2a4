// Counts the cases and simulator steps that a default campaign needs for each simulated bug, and compares
// two commits. Unlike CPU time, these counts do not depend on the load of the machine.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MUTANTS } from '../../src/kvpaxos/testing/mutants/mutants.ts';
import type { Build } from './builds.ts';
import { digestOf } from './builds.ts';
import { CASES, classify, isSimulated } from './cases.ts';
import { LIBRARY_SEARCHES } from './libraries.ts';
import type { Run } from './measure.ts';
import { publicRunOf, runOf } from './measure.ts';
import type { Count } from './counts.ts';
import { cellOf } from './counts.ts';
import { copyToProject, installDriver } from './projects.ts';
import { scoreOf } from './results.ts';
import { runScript } from './script.ts';
import { PACKAGES, VARIANTS } from './subjects.ts';

export interface Search {
  readonly name: string;
  readonly kinds: readonly string[];
  /** Copies the program into a directory whose name ends with `label`. */
  prepare(label: string): Run;
}

/** `kvpaxos:deployed` has three replicas, and always uses the correct client. */
const SERVER_MUTANTS = MUTANTS.filter(
  ({ rules, sessionRules, replicas = 3 }) => rules && !sessionRules && replicas === 3,
);

export const SEARCHES: readonly Search[] = [
  ...VARIANTS.filter(({ subject }) => ['consensus', 'application'].includes(subject.kind)).map(
    (variant): Search => ({
      name: variant.name,
      kinds: [variant.subject.kind, variant.subject.seen ? 'seen' : 'blind'],
      prepare: (label) => runOf(variant, label, null),
    }),
  ),
  ...CASES.filter(isSimulated).map((bug): Search => ({
    name: bug.name,
    kinds: ['public', 'public-fault'],
    prepare: (label) => publicRunOf(bug, label, null),
  })),
  ...LIBRARY_SEARCHES,
  ...['unchanged', ...SERVER_MUTANTS.map(({ name }) => name)].map((name): Search => ({
    name: `kvpaxos-${name}`,
    kinds: [],
    prepare: (label) => ({
      cwd: copyToProject(
        join(import.meta.dirname, 'deployed'),
        PACKAGES,
        `kvpaxos-${name}.${label}`,
      ),
      file: 'test.mjs',
      argument: name,
      env: { MUTANT: name },
      service: 'memory',
      symptom: name === 'unchanged' ? null : '',
      budget: null,
    }),
  })),
];

/** Identifies the test and its program by their contents. */
function versionOf({ cwd, file, env }: Run): string {
  const directory = dirname(join(cwd, file));
  const files = readdirSync(directory, { withFileTypes: true }).filter((entry) => entry.isFile());
  return digestOf(
    JSON.stringify([env, files.map(({ name }) => readFileSync(join(directory, name), 'utf8'))]),
  );
}

/** A search ends at the first of these limits. */
export interface Limits {
  readonly cases: number;
  /** In CPU seconds. */
  readonly budget: number | null;
}

/** Runs one search, unless the build already has its result. */
export async function count(
  search: Search,
  build: Build,
  seed: string,
  { cases, budget }: Limits,
): Promise<Count> {
  const run = search.prepare(`${build.id}-${seed}`);
  const path = join(
    build.directory,
    'scores',
    [search.name, seed, cases, budget, versionOf(run)].join('.'),
  );
  if (existsSync(`${path}.json`)) return JSON.parse(readFileSync(`${path}.json`, 'utf8')) as Count;
  await installDriver(run.cwd, build.directory);
  const env = { ...run.env, SEED: seed, CASES: String(cases), OUT: path };
  const execution = await runScript({ ...run, env, budget, log: `${path}.txt` });
  const { outcome, effort } = execution;
  const score = scoreOf(
    classify(outcome, run.symptom ?? '', run.symptom === null),
    execution,
    budget,
  );
  const result = { cases: 0, steps: 0, ...effort, ...score };
  console.log(`${search.name}, seed ${seed}: ${cellOf(result)}`);
  if (effort) writeFileSync(`${path}.json`, JSON.stringify(result));
  else console.log(`See ${path}.txt`);
  return result;
}

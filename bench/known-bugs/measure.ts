// Runs linlab and the baseline on one public bug, or on one variant of a subject.

import { join } from 'node:path';
import type { KnownBug } from './cases.ts';
import { classify, isSimulated, packagesOf, TESTS } from './cases.ts';
import { describeMissing } from './programs.ts';
import { copyToProject, copyVariant } from './projects.ts';
import type { Mode, Result, Score } from './results.ts';
import { scoreOf } from './results.ts';
import type { Script } from './script.ts';
import { runScript } from './script.ts';
import type { Variant } from './subjects.ts';

export interface Options {
  readonly modes: readonly Mode[];
  readonly logs: string;
  readonly env: NodeJS.ProcessEnv;
  readonly budget: number;
  onResult(name: string, result: Result): void;
}

export interface Run extends Omit<Script, 'log'> {
  /** The pattern that a failure must match, or null if the code is correct. */
  readonly symptom: string | null;
}

async function execute(name: string, mode: string, run: Run, options: Options): Promise<Score> {
  const log = join(options.logs, `${name}.${mode}.txt`);
  const env = { ...options.env, ...run.env, LOOP: mode.endsWith('loop') ? '1' : '' };
  const start = performance.now();
  const execution = await runScript({ ...run, env, log });
  const verdict = classify(execution.outcome, run.symptom ?? '', run.symptom === null);
  const score = scoreOf(verdict, execution, run.budget);
  const wall = ((performance.now() - start) / 1000).toFixed(0);
  const times = `${score.seconds} CPU s (${execution.seconds} in all, ${wall} s elapsed)`;
  console.log(`${name.padEnd(32)}${mode.padEnd(12)}${score.verdict.padEnd(15)}${times}`);
  if (verdict === 'error') process.exitCode = 1;
  return score;
}

export function canRun(name: string, program = ''): boolean {
  const problem = describeMissing(program);
  if (problem !== null) console.log(`${name.padEnd(32)}not run: ${problem}`);
  return problem === null;
}

export function publicRunOf(bug: KnownBug, mode: string, budget: number | null): Run {
  const { name, kind, file } = bug;
  const isFixed = mode.startsWith('fixed');
  return {
    file: kind === 'store' ? 'durability.mjs' : file,
    argument: file,
    cwd: copyToProject(TESTS, packagesOf(bug, isFixed), `${name}.${mode}`),
    env: { FIXED: isFixed ? '1' : '', NO_BUDGET: budget === null ? '1' : '' },
    service: kind,
    symptom: isFixed ? null : bug.symptom,
    budget,
  };
}

export async function measurePublic(bug: KnownBug, options: Options): Promise<void> {
  const { name, kind } = bug;
  if (!canRun(name, kind)) return;
  const budget = isSimulated(bug) ? null : options.budget;
  for (const mode of options.modes) {
    const isFixed = mode.startsWith('fixed');
    if ((isFixed && bug.fix === 'none') || (mode.endsWith('loop') && isSimulated(bug))) continue;
    const run = publicRunOf(bug, mode, budget);
    options.onResult(name, { budget, [mode]: await execute(name, mode, run, options) });
  }
}

export const runOf = (variant: Variant, mode: string, budget: number | null): Run => ({
  ...copyVariant(variant, `${variant.name}.${mode}`),
  argument: variant.name,
  env: { OVERRIDES: JSON.stringify(variant.subject.overrides) },
  service: variant.subject.service ?? 'memory',
  symptom: variant.bug === undefined ? null : '',
  budget,
});

export async function measureVariant(variant: Variant, options: Options): Promise<void> {
  const [{ name, subject, change }, { budget, modes }] = [variant, options];
  if (!canRun(name, change?.program ?? subject.program ?? subject.service)) return;
  for (const mode of modes.filter((each) => !each.startsWith('fixed'))) {
    const score = await execute(name, mode, runOf(variant, mode, budget), options);
    options.onResult(name, { budget, [mode]: score });
  }
}

/** Checks that the proof of a change passes on the original, and fails on the changed code. */
export async function proveVariant(variant: Variant, options: Options): Promise<void> {
  const { name, subject, change } = variant;
  if (!change || subject.definition || !canRun(name, subject.service)) return;
  for (const [mode, code, expected] of [
    ['fixed-proof', { name, subject }, 'passes'],
    ['proof', variant, 'found'],
  ] as const) {
    const run = { ...runOf(code, mode, null), file: `proofs/${subject.name}.mjs` };
    if ((await execute(name, mode, run, options)).verdict !== expected) process.exitCode = 1;
  }
}

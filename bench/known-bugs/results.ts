// Scores runs against their budget, and merges them into the saved results.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Verdict } from './cases.ts';
import type { Execution } from './script.ts';

export const RESULTS = join(import.meta.dirname, 'results.yaml');

/** The last two modes run linlab and the baseline on the fixed code of a public bug. */
export type Mode = 'linlab' | 'loop' | 'fixed' | 'fixed-loop';

export interface Score {
  readonly verdict: Verdict;
  /** The CPU time until the first failure, or of the whole search. */
  readonly seconds?: number;
  /** The CPU time for confirming and shrinking, if it is known separately. */
  readonly shrinkSeconds?: number;
}

export interface Result extends Partial<Record<Mode, Score>> {
  /** The CPU seconds of each run, or null if the campaign had a number of cases instead. */
  readonly budget: number | null;
  /** That number of cases. Default: 200. */
  readonly cases?: number;
}

export type Results = Readonly<Record<string, Result>>;

/** A failure after the budget is no find, but it is still a false alarm. */
export function scoreOf(
  verdict: Verdict,
  { seconds, failureSeconds }: Omit<Execution, 'outcome'>,
  budget: number | null,
): Score {
  if (verdict !== 'found') return { verdict, seconds };
  if ((failureSeconds ?? seconds) > (budget ?? Infinity)) return { verdict: 'missed', seconds };
  if (failureSeconds === null) return { verdict, seconds };
  const shrinkSeconds = Number((seconds - failureSeconds).toFixed(2));
  return { verdict, seconds: failureSeconds, shrinkSeconds };
}

/** All scores of a row have one budget, so another budget replaces the row. */
export function merge(results: Results, name: string, result: Result): Results {
  const earlier = results[name]?.budget === result.budget ? results[name] : {};
  return { ...results, [name]: { ...earlier, ...result } };
}

const read = (path: string): Results => parse(readFileSync(path, 'utf8')) as Results;

export const readResults = (): Results => read(RESULTS);

/** Returns everything that the pages show. A rerun never replaces a first attempt. */
export const readRecord = (): Results => ({
  ...readResults(),
  ...read(join(import.meta.dirname, 'first-attempts.yaml')),
});

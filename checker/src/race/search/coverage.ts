/** Records the coverage of a search, and how much of its plan it has finished. */

import type { Plan } from '../engine/plan.ts';
import { isSetup } from '../engine/plan.ts';
import type { RunEvent } from '../engine/run.ts';
import type { Coverage } from '../types.ts';

export interface PlanProgress extends Omit<Coverage, 'neverSucceeded' | 'neverWrote'> {
  /** Whether a longer search would cover more. */
  readonly hasWork: boolean;
  /** The number of unfinished pairs that have had no run. */
  readonly untriedPairs: number;
  /** The work that is left apart from the unfinished pairs. */
  readonly unchecked: readonly (
    | 'unfinished-faults'
    | 'unlearned-setups'
    | 'unplanned-paths'
    | 'unplanned-orders'
    | 'shared-connection'
    | 'other-cases'
  )[];
}

export const NO_PROGRESS: PlanProgress = {
  isFinished: false,
  hasWork: true,
  finishedPairs: [],
  unfinishedPairs: [],
  untriedPairs: 0,
  unchecked: [],
};

/** Guesses whether a call ended with an error, or with the status of one. */
export function looksRejected({ note, output }: RunEvent): boolean {
  if (note !== undefined || output === 401 || output === 403 || output === 404) return true;
  const { statusCode, status = statusCode } = Object(output) as Record<string, unknown>;
  return typeof status === 'number' && status >= 400 && status < 500;
}

/** Recognizes the usual forms of rejection. A text such as "sold out" counts as a success. */
export function hasSucceeded(end: RunEvent | undefined): boolean {
  if (end?.type !== 'ok' || looksRejected(end) || end.output === false) return false;
  const { ok, success, error } = Object(end.output) as Record<string, unknown>;
  return ok !== false && success !== false && !error;
}

export function exhaustiveProgress(
  methods: readonly string[],
  plans: readonly Plan[],
  isFinished: boolean,
): PlanProgress {
  const sorted = methods.toSorted();
  const pairs = sorted.flatMap((a, index) => sorted.slice(index).map((b) => [a, b] as const));
  const cases = plans.map(({ calls }) => calls.filter((call) => !isSetup(call)));
  const isCovered = ([a, b]: readonly string[]): boolean =>
    isFinished &&
    cases.some((calls) =>
      calls.some(
        (x) => x.call[0] === a && calls.some((y) => y.call[0] === b && y.client !== x.client),
      ),
    );
  return {
    isFinished,
    hasWork: false,
    untriedPairs: 0,
    finishedPairs: pairs.filter(isCovered),
    unfinishedPairs: pairs.filter((pair) => !isCovered(pair)),
    unchecked: isFinished ? ['other-cases'] : ['unplanned-orders', 'other-cases'],
  };
}

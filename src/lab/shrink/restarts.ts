// Starts again from other failing cases if shrinking ends with a large scenario. A local minimum often
// depends on an accident of its case, such as a cluster setting or the order of its faults.

import type { Scenario } from '../scenario/scenario.ts';
import { countAllParts } from './parts.ts';
import { runSequence } from './sequence.ts';
import type { ShrinkState } from './state.ts';
import { compareSizes, reproducesFailure, runPass, withinRuns } from './state.ts';

/** A scenario with at most this many parts is not worth a restart. */
const SMALL_PARTS = 4;

/** The number of cases that may run in search of the failure. */
const CASES_MAX = 500;

/** The first cuts show how small a case will get, so many failing cases get a few runs each. */
const TRIALS = { cases: 8, runs: 100 } as const;

/** The smallest results of the trials get enough runs for the whole sequence of passes. */
const FINALS = { cases: 2, runs: 500 } as const;

/** A result that replaces the current scenario gets this many runs to reach a local minimum. */
const WINNER_RUNS = 1000;

/** Returns the `nth` other case, counted from 0. The result must depend on nothing else. */
export type OtherCase = (nth: number) => Scenario;

const isDone = (state: ShrinkState): boolean =>
  countAllParts(state.smallest, state.shrinking) <= SMALL_PARTS || state.isOutOfTime(state.runs);

async function shrinkFrom(state: ShrinkState, start: Scenario, runs: number): Promise<Scenario> {
  state.current = start;
  await withinRuns(state, runs, runSequence);
  return state.current;
}

/** Finds cases that have the failure, and returns them briefly shrunk, smallest first. */
async function runTrials(state: ShrinkState, otherCase: OtherCase): Promise<Scenario[]> {
  const results: Scenario[] = [];
  for (let nth = 0; nth < CASES_MAX && results.length < TRIALS.cases && !isDone(state); nth++) {
    const scenario = await runPass(state, async () => otherCase(nth));
    if (scenario !== null && (await reproducesFailure(state, scenario)))
      results.push(await shrinkFrom(state, scenario, TRIALS.runs));
  }
  return results.sort((left, right) => compareSizes(state, left, right));
}

/**
 * Shrinks other cases that have the failure, and makes their smallest result the current scenario if it
 * is smaller. These runs have limits of their own, because the budget may already be exhausted.
 */
export async function restartFromOtherCases(
  state: ShrinkState,
  otherCase: OtherCase,
): Promise<void> {
  // Other failures are left to the campaign, which must report each with its own first case.
  const fork: ShrinkState = { ...state, runsMax: Infinity, otherFailures: new Map() };
  const trials = await runTrials(fork, otherCase);
  for (const trial of trials.slice(0, FINALS.cases))
    if (!isDone(fork)) await shrinkFrom(fork, trial, FINALS.runs);
  if (compareSizes(state, fork.smallest, state.smallest) < 0) {
    fork.current = fork.smallest;
    fork.runsMax = fork.runs + WINNER_RUNS;
    await runSequence(fork);
    state.current = fork.current;
    state.smallest = fork.smallest;
    state.runsMax = fork.runsMax;
  } else state.runsMax += fork.runs - state.runs;
  state.runs = fork.runs;
}

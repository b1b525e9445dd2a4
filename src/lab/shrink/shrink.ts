// Shrinks a failing scenario whose runs are identical, while preserving its failure signature.

import type { FaultKind } from '../faults/fault.ts';
import type { GeneratedCase } from '../generate/generate.ts';
import type { Operations } from '../run/operations.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { LINEARIZABLE } from '../scenario/guarantee.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { withGuesses } from './guesses.ts';
import type { ShrinkHooks } from './hooks.ts';
import { hasManyOperations } from './passes.ts';
import type { OtherCase } from './restarts.ts';
import { restartFromOtherCases } from './restarts.ts';
import { runSequence } from './sequence.ts';
import { simplifyServerFaults } from './simplify.ts';
import type { Execute, FailedRun, ShrinkState } from './state.ts';
import {
  compareSizes,
  currentRun,
  isBudgetExhausted,
  newShrinkState,
  runPass,
  tryCandidate,
} from './state.ts';
import { replaceExpiredWaits } from './triggers.ts';

/**
 * The maximum number of candidates from fast-check's shrinker, which stalls earlier than the
 * scenario-aware passes.
 */
const INTEGRATED_ATTEMPTS = 60;

/**
 * The default run budget of `shrink`. Most failures need a few hundred runs, but those with many
 * operations and faults benefit from more.
 */
export const SHRINK_RUNS_MAX = 3000;

/** Options for `shrink`. */
export interface ShrinkRequest {
  /** The failing scenario to shrink. */
  readonly scenario: Scenario;
  /** The failure signature that candidates must reproduce. */
  readonly signature: string;
  /**
   * Returns whether a different failure signature is also acceptable. Default: only `signature` is
   * accepted.
   */
  readonly acceptsSignature?: (signature: string) => boolean;
  /** The guarantees to check in each run. Default: those of the scenario, or `['linearizable']`. */
  readonly guarantees?: readonly Guarantee[];
  /**
   * The maximum number of states that the checker may explore per run. Default: the default budget
   * of `checkRun`.
   */
  readonly statesMax?: number | null | undefined;
  /** Runs a candidate scenario. Runs must be deterministic. */
  readonly execute: Execute;
  /**
   * The generated case behind the scenario. If set, fast-check's shrinker runs first, unless
   * `hasExpensiveRuns` is set. Default: none.
   */
  readonly generatedCase?: GeneratedCase;
  /**
   * The fault kinds that the system supports. If set, the system's predefined scenarios with these
   * faults are also tried, so that one bug tends to shrink to the same scenario. Default: only the
   * given scenario is shrunk.
   */
  readonly faults?: readonly FaultKind[];
  /** With `hasExpensiveRuns`, a failed run of the scenario, which saves repeating it. Default: none. */
  readonly failed?: FailedRun;
  /** Ends shrinking early by returning true. Default: only `runsMax` ends it early. */
  readonly shouldStop?: () => boolean;
  /** The maximum number of runs, apart from those that confirm the result with the full wait. Default: `3000`. */
  readonly runsMax?: number;
  /**
   * Set this if runs are expensive. Candidates then get a brief wait, and a scenario of at most three
   * parts skips the passes that need many runs. Default: `false`.
   */
  readonly hasExpensiveRuns?: boolean;
  /** With `hasExpensiveRuns`, whether `execute` supports `RunOptions.recording`. Default: `false`. */
  readonly recordsSteps?: boolean;
  /**
   * The operation definitions, if the system defines its own operations. Default: the key-value
   * operations.
   */
  readonly operations?: Operations;
  /** System-specific shrinking hooks. The public `shrink` defaults to those of kvpaxos. */
  readonly shrinking?: ShrinkHooks;
}

/** The options that only the examination of a failure sets. */
interface ExaminationOptions extends Partial<Pick<ShrinkState, 'onError'>> {
  /** Supplies the cases from which cheap shrinking may start again. Default: none. */
  readonly otherCase?: OtherCase | undefined;
  /** Whether the scenario itself is a guess. The caller must then confirm the result. Default: `false`. */
  readonly isSuspected?: boolean;
}

/** The result of `shrink`: the smallest failing scenario found and the number of runs used. */
export interface ShrinkResult {
  readonly scenario: Scenario;
  readonly runs: number;
  /** Candidates that failed with a different signature, keyed by that signature. */
  readonly slipped: ReadonlyMap<string, Scenario>;
  /** False if the run budget ran out before shrinking converged. */
  readonly finished: boolean;
  /** The run in which `scenario` failed, if the shrinker has seen one. */
  readonly failed?: FailedRun | undefined;
}

/**
 * Shrinks the case's raw random input with fast-check, continuing each time from the first simpler
 * input that still fails.
 */
async function shrinkDraft(state: ShrinkState, generatedCase: GeneratedCase): Promise<void> {
  let { draft } = generatedCase;
  let attempts = 0;
  let hasImproved = true;
  while (hasImproved) {
    hasImproved = false;
    for (const candidate of generatedCase.arbitrary.shrink(draft, undefined)) {
      if (++attempts > INTEGRATED_ATTEMPTS) return;
      if (!(await tryCandidate(state, generatedCase.interpret(candidate.value_)))) continue;
      draft = candidate.value_;
      hasImproved = true;
      break;
    }
  }
}

function stateFor(request: ShrinkRequest & ExaminationOptions): ShrinkState {
  const { scenario, signature, acceptsSignature, hasExpensiveRuns, faults } = request;
  return newShrinkState(scenario, {
    ...request,
    guarantees: request.guarantees ?? scenario.guarantees ?? LINEARIZABLE,
    runsMax: request.runsMax ?? SHRINK_RUNS_MAX,
    matchesTarget: (actual) =>
      actual === signature || (actual !== null && acceptsSignature?.(actual) === true),
    isOutOfTime: request.shouldStop,
    recordsSteps: hasExpensiveRuns && request.recordsSteps,
    alternativeFaults: faults,
    guesses: request.isSuspected ? [] : null,
  });
}

/**
 * Shrinks a failing scenario deterministically. The order of the candidates does not depend on the
 * budget, and the result is the smallest that failed, so a larger budget never gives a larger result.
 */
export async function shrink(request: ShrinkRequest & ExaminationOptions): Promise<ShrinkResult> {
  const { scenario, generatedCase, failed } = request;
  const state = stateFor(request);
  if (failed !== undefined) state.failedRuns.set(state.current, failed);
  if (!state.hasExpensiveRuns) await runPass(state, simplifyServerFaults);
  // The draft of a dense case does not describe its operations, so shrinking it only wastes long runs.
  if (generatedCase && !state.hasExpensiveRuns && !hasManyOperations(scenario))
    await runPass(state, () => shrinkDraft(state, generatedCase));
  const confirmsGuesses = state.hasExpensiveRuns && !request.isSuspected;
  await (confirmsGuesses ? withGuesses(state, runSequence) : runSequence(state));
  if (request.otherCase && !state.hasExpensiveRuns)
    await restartFromOtherCases(state, request.otherCase);
  const { current, smallest } = state;
  // An expensive failure may not recur, so its result must be a scenario whose run is at hand.
  const hasRun = !confirmsGuesses || (await currentRun(state)) !== null;
  state.current = hasRun && compareSizes(state, current, smallest) <= 0 ? current : smallest;
  await runPass(state, replaceExpiredWaits);
  const result = state.current;
  const { provenance } = scenario;
  return {
    scenario: { ...result, ...(provenance && { provenance }) },
    runs: state.runs,
    slipped: state.otherFailures,
    finished: !isBudgetExhausted(state),
    failed: state.failedRuns.get(result),
  };
}

/**
 * Reduces a violation to its core: a minimal subset of operations that is still not linearizable.
 *
 * Removing a write would create new violations, so operations are relaxed instead. A relaxed
 * operation becomes pending, which makes it optional and its result unknown; a relaxed read is
 * dropped. Relaxing never rules out an order. The operations that cannot be relaxed form the core.
 *
 * The few operations cited by a verified certificate usually form a violation by themselves, so the
 * reduction tries them first. Otherwise it starts from all completed operations.
 */

import { nowMs } from '../base/clock.ts';
import { item } from '../base/ints.ts';
import { checkOperations } from '../check/check.ts';
import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { CheckOptions, CheckResult, Violation } from '../result.ts';
import { reduceToCore, minimizeSubset } from './reduce.ts';
import type { ReducedCore, SubsetChecker } from './reduce.ts';
import { areTrialsExhausted, newTrials, runTrial } from './trial.ts';
import type { Trials } from './trial.ts';

/** The minimal violating subset (core) found by `minimalCore`. */
export interface CoreResult {
  /**
   * IDs of completed operations, in call order, that violate linearizability even when all other
   * operations are treated as pending. Empty if the history is linearizable or the initial check
   * reached a limit.
   */
  readonly core: readonly number[];
  /**
   * True if the core is verified to be minimal: treating any of its operations as pending removes
   * the violation.
   */
  readonly minimal: boolean;
  /** Number of search states explored, including the initial check. */
  readonly states: number;
}

/** Options for `minimalCore`. */
export interface CoreOptions extends CheckOptions {
  /**
   * A previous `checkOperations` result for the same model and operations. Pass it to skip the
   * initial check. Default: run the check.
   */
  readonly result?: CheckResult;
}

/**
 * Reduces a violation to a 1-minimal subset of conflicting operations, called the core. The limits
 * in the options apply to the whole reduction. If a limit or the built-in work budget is reached,
 * returns the smallest core found so far. Throws `HistoryError` for malformed operations.
 *
 * @example
 * ```ts
 * const { core } = minimalCore(kvModel, operations);
 * console.log(core.map((id) => operations[id]));
 * ```
 */
export function minimalCore<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  { result, ...options }: CoreOptions = {},
): CoreResult {
  const deadline = options.maxMs === undefined ? undefined : nowMs() + options.maxMs;
  const initialResult = result ?? checkOperations(model, operations, options);
  if (initialResult.verdict !== 'violation')
    return { core: [], minimal: false, states: initialResult.states };
  return reduceViolation(model, operations, initialResult, options, deadline);
}

/** Reduces a known violation to a minimal violating subset. `deadline` uses the `nowMs` clock. */
export function reduceViolation<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  violation: Violation,
  options: CheckOptions,
  deadline: number | undefined,
): CoreResult {
  const trials = newTrials(model, operations, violation, options, deadline);
  const checker = checkerOf(trials);
  const reduction =
    reduceSuspects(trials, checker, citedBy(violation)) ??
    reduceToCore(checker, completedLatestFirst(trials));
  return toResult(trials, reduction);
}

/** Returns a core among `suspects`, or undefined if they are not shown to be a violation. */
export function findCoreAmong<S, I, O>(
  suspects: readonly number[],
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  violation: Violation,
  options: CheckOptions,
  deadline: number | undefined,
): CoreResult | undefined {
  const trials = newTrials(model, operations, violation, options, deadline);
  const reduction = reduceSuspects(trials, checkerOf(trials), new Set(suspects));
  return reduction && toResult(trials, reduction);
}

function checkerOf<S, I, O>(trials: Trials<S, I, O>): SubsetChecker {
  return {
    isExhausted: () => areTrialsExhausted(trials),
    checkSubset: (kept) => runTrial(trials, kept),
  };
}

function toResult<S, I, O>(trials: Trials<S, I, O>, { core, minimal }: ReducedCore): CoreResult {
  const ids = core.toSorted((a, b) => a - b).map((position) => item(trials.ids, position));
  return { core: ids, minimal, states: trials.statesUsed };
}

function completedLatestFirst<S, I, O>({ recorded }: Trials<S, I, O>): number[] {
  const returnOf = (position: number): number => item(recorded, position).return ?? Infinity;
  const completed = [...recorded.keys()].filter((position) => returnOf(position) < Infinity);
  return completed.sort((a, b) => returnOf(b) - returnOf(a));
}

function reduceSuspects<S, I, O>(
  trials: Trials<S, I, O>,
  checker: SubsetChecker,
  suspects: ReadonlySet<number>,
): ReducedCore | undefined {
  const positions = completedLatestFirst(trials).filter((position) =>
    suspects.has(item(trials.ids, position)),
  );
  const isViolation = positions.length > 0 && checker.checkSubset(positions) === 'violation';
  return isViolation ? minimizeSubset(checker, positions) : undefined;
}

function citedBy({ certificate }: Violation): ReadonlySet<number> {
  const lines = certificate?.lines ?? [];
  return new Set(lines.flatMap(({ before, after, cites }) => [before, after, ...cites]));
}

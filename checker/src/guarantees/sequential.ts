/**
 * Checks sequential consistency: "the result of any execution is the same as if the operations of
 * all the processors were executed in some sequential order, and the operations of each individual
 * processor appear in this sequence in the order specified by its program" (Lamport 1979).
 *
 * The property ignores real time and does not compose (Herlihy & Wing 1990): every key can have a
 * valid order while the whole history has none. All partitions are therefore searched together.
 * Checking them separately first only finds some violations sooner.
 *
 * The problem is NP-complete (Gibbons & Korach, "Testing shared memories", 1997). Linearizable
 * histories are decided by the linearizability checker's fast paths, and other histories by a
 * search within the configured limits.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { nowMs } from '../base/clock.ts';
import { item } from '../base/ints.ts';
import { checkOperations } from '../check/check.ts';
import { newBudget, stopCause } from '../check/budget.ts';
import {
  chargeTrial,
  isBudgetExhausted,
  MAX_MODEL_STEPS,
  newReductionBudget,
  trialStateLimit,
} from '../explain/limits.ts';
import { newMeter } from '../explain/meter.ts';
import { reduceToCore } from '../explain/reduce.ts';
import type { ReducedCore, SubsetChecker, Verdict } from '../explain/reduce.ts';
import type { Operation } from '../history.ts';
import type { Model, PartitionKey } from '../model.ts';
import type { CheckOptions, UnknownCause } from '../result.ts';
import type { GuaranteeOptions, SequentialResult } from './guarantee.ts';
import { GUARANTEE_OPTIONS, undecidedResult } from './guarantee.ts';
import type { OrderSearchResult, SearchLimiter } from './sequential-search.ts';
import { findOrder } from './sequential-search.ts';

/** Number of configurations explored between checks of the deadline and the abort signal. */
const LIMIT_CHECK_INTERVAL = 1 << 7;

interface Check<S, I, O> {
  readonly model: Model<S, I, O>;
  readonly operations: readonly Operation<I, O>[];
  readonly options: GuaranteeOptions;
  readonly maxStates: number;
  readonly deadline: number;
  states: number;
}

/**
 * Checks sequential consistency: whether some total order of the operations is valid for the model
 * and respects the order within every session. IDs in the result are indices into `operations`.
 * Throws `HistoryError` for a malformed operation.
 *
 * @example
 * ```ts
 * // A stale read by another process is not linearizable, but it is sequentially consistent.
 * const { verdict } = checkSequential(registerModel, [
 *   { process: 0, input: { kind: 'write', value: 1 }, output: null, call: 0, return: 1 },
 *   { process: 1, input: { kind: 'read' }, output: null, call: 2, return: 3 },
 * ]);
 * console.log(verdict); // 'holds'
 * ```
 */
export function checkSequential<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: GuaranteeOptions = {},
): SequentialResult {
  assertKnownOptions('checkSequential', options, GUARANTEE_OPTIONS);
  const { maxStates = Infinity, maxMs = Infinity } = options;
  const deadline = nowMs() + maxMs;
  const check = { model, operations, options, maxStates, deadline, states: 0 };
  // Linearizability implies sequential consistency and is usually much faster to check.
  const linearizability = checkOperations(model, operations, limitsOf(check, maxStates / 4));
  check.states = linearizability.states;
  if (linearizability.verdict === 'linearizable') {
    return { verdict: 'holds', witness: linearizability.witness, states: check.states };
  }
  return checkEachPartition(check) ?? checkWholeHistory(check);
}

function limitsOf<S, I, O>(check: Check<S, I, O>, states: number): CheckOptions {
  const { options, deadline } = check;
  const { sessionOf: _, ...limits } = options;
  const maxStates = states === Infinity ? {} : { maxStates: Math.ceil(states) };
  return {
    ...limits,
    ...maxStates,
    ...(deadline === Infinity ? {} : { maxMs: remainingMs(check) }),
  };
}

const remainingMs = ({ deadline }: { readonly deadline: number }): number =>
  Math.max(0, deadline - nowMs());

/**
 * Checks each partition separately, smallest first. Returns the first violation, or undefined if
 * none is found.
 */
function checkEachPartition<S, I, O>(check: Check<S, I, O>): SequentialResult | undefined {
  const { model, operations } = check;
  const partitions = new Map<PartitionKey, number[]>();
  operations.forEach(({ input }, id) => {
    const key = model.partition?.(input) ?? '';
    const ids = partitions.get(key);
    if (ids === undefined) partitions.set(key, [id]);
    else ids.push(id);
  });
  if (partitions.size < 2) return undefined;
  const smallestFirst = [...partitions].sort(([, a], [, b]) => a.length - b.length);
  for (const [key, ids] of smallestFirst) {
    const stateLimit = (check.maxStates - check.states) / (2 * partitions.size);
    const result = searchWithLimit(check, selectOperations(check, ids), stateLimit);
    if (result.kind === 'none') return violationResult(check, key, ids);
  }
  return undefined;
}

function checkWholeHistory<S, I, O>(check: Check<S, I, O>): SequentialResult {
  const all = check.operations.map((_, id) => id);
  const result = searchWithLimit(check, check.operations, check.maxStates - check.states);
  switch (result.kind) {
    case 'order':
      return { verdict: 'holds', witness: result.order, states: check.states };
    case 'none':
      return violationResult(check, check.model.partition === undefined ? '' : null, all);
    case 'stopped':
      return undecidedResult(result.cause, check.states);
  }
}

function selectOperations<S, I, O>({ operations }: Check<S, I, O>, ids: readonly number[]) {
  return ids.map((id) => item(operations, id));
}

function searchWithLimit<S, I, O>(
  check: Check<S, I, O>,
  operations: readonly Operation<I, O>[],
  states: number,
): OrderSearchResult {
  const { model, options } = check;
  const budget = newBudget(limitsOf(check, states), 1);
  const limiter: SearchLimiter = {
    charge(bytes): UnknownCause | undefined {
      if (budget.statesUsed >= states) return 'states';
      budget.memoryUsed += bytes;
      if (budget.memoryUsed > budget.memoryMax) return 'memory';
      budget.statesUsed++;
      check.states++;
      return budget.statesUsed % LIMIT_CHECK_INTERVAL === 1
        ? stopCause(budget, check.states)
        : undefined;
    },
  };
  return findOrder(model, operations, options.sessionOf, limiter);
}

/** Builds a violation result, reducing `ids` to a minimal violating subset. */
function violationResult<S, I, O>(
  check: Check<S, I, O>,
  partition: PartitionKey | null,
  ids: readonly number[],
): SequentialResult {
  const { core, minimal } = findCore(check, ids);
  const sorted = core.toSorted((a, b) => a - b);
  return { verdict: 'violation', partition, core: sorted, minimal, states: check.states };
}

function findCore<S, I, O>(check: Check<S, I, O>, ids: readonly number[]): ReducedCore {
  const { model, operations, options, maxStates, deadline } = check;
  const meter = newMeter(model, MAX_MODEL_STEPS, options.signal, deadline);
  const budget = newReductionBudget();
  const trials = { ...check, model: meter.model };
  const returnOf = (id: number): number => item(operations, id).return ?? Infinity;
  const checker: SubsetChecker = {
    isExhausted: () =>
      trials.states >= maxStates || isBudgetExhausted(budget) || meter.isExhausted(),
    checkSubset(kept) {
      const before = trials.states;
      // Even an order that needs no backtracking takes one state per operation.
      const limit = Math.min(ids.length + trialStateLimit(budget, ids.length), maxStates - before);
      const verdict =
        meter.attempt(() => checkSubset(trials, ids, new Set(kept), limit)) ?? 'unknown';
      chargeTrial(budget, { verdict, states: trials.states - before }, ids.length);
      return verdict;
    },
  };
  const completed = ids.filter((id) => returnOf(id) < Infinity);
  const core = reduceToCore(
    checker,
    completed.toSorted((a, b) => returnOf(b) - returnOf(a)),
  );
  check.states = trials.states;
  return core;
}

function checkSubset<S, I, O>(
  check: Check<S, I, O>,
  ids: readonly number[],
  kept: ReadonlySet<number>,
  stateLimit: number,
): Verdict {
  const operations = ids.flatMap((id): Operation<I, O>[] => {
    const operation = item(check.operations, id);
    if (kept.has(id)) return [operation];
    const { process, input, call } = operation;
    if (check.model.isReadOnly?.(input) === true) return [];
    return [{ process, input, call, return: null }];
  });
  switch (searchWithLimit(check, operations, stateLimit).kind) {
    case 'order':
      return 'linearizable';
    case 'none':
      return 'violation';
    case 'stopped':
      return 'unknown';
  }
}

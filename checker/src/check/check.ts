/**
 * Checks a history for linearizability within resource limits.
 *
 * The model's monitor, a fast algorithm for one data type, runs first: on the whole history if it
 * can, and otherwise on each partition. Partitions that remain undecided are searched round-robin.
 * A violation in any partition ends the check.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { filterIds, item, toNumberArray, filterByGroup } from '../base/ints.ts';
import { operationsOf } from '../history.ts';
import type { History, Operation } from '../history.ts';
import type { Model, PartitionKey } from '../model.ts';
import { UNDECIDED } from '../monitors/monitor.ts';
import type { Monitor, MonitorResult } from '../monitors/monitor.ts';
import { monitorOf } from '../monitors/attach-monitor.ts';
import { START, verifyCertificate } from '../proof/certificate.ts';
import type { Certificate, Claim } from '../proof/certificate.ts';
import { mergeOrders, verifyWitness } from '../proof/witness.ts';
import type { CheckOptions, CheckResult, Undecided, Violation } from '../result.ts';
import { buildColumns, isPendingRead, buildTimeline } from '../timeline.ts';
import type { Columns, Partition } from '../timeline.ts';
import { CHECK_OPTIONS, createStopCheck, newBudget, stopCause } from './budget.ts';
import type { Budget } from './budget.ts';
import { replayModel } from './record-states.ts';
import { callsOf, sizeOf, partitionView } from './running-search.ts';
import type { CheckContext } from './running-search.ts';
import { searchRoundRobin } from './round-robin.ts';
import type { RoundRobinResult } from './round-robin.ts';

/**
 * Checks whether a history of events, in real-time order, is linearizable. Operation IDs in the
 * result are indices into `operationsOf(events)`.
 *
 * @throws HistoryError if the history is malformed.
 *
 * @example
 * ```ts
 * const result = checkEvents(models.register, [
 *   { process: 0, type: 'invoke', time: 0, input: { kind: 'write', value: 1 } },
 *   { process: 1, type: 'invoke', time: 1, input: { kind: 'read' } },
 *   { process: 1, type: 'ok', time: 2, output: 1 },
 *   { process: 0, type: 'ok', time: 3, output: null },
 * ]);
 * result.verdict; // 'linearizable'
 * ```
 */
export function checkEvents<S, I, O>(
  model: Model<S, I, O>,
  events: History<I, O>,
  options: CheckOptions = {},
): CheckResult {
  assertKnownOptions('checkEvents', options, CHECK_OPTIONS);
  return checkOperations(model, operationsOf(events), options);
}

/**
 * Checks whether timestamped operations are linearizable. The operations may be in any order.
 * Operation IDs in the result are indices into `operations`.
 *
 * @throws HistoryError if an operation is malformed.
 * @throws Error if a witness or certificate fails verification, which indicates a bug in the model
 * or in this package.
 *
 * @example
 * ```ts
 * const result = checkOperations(models.register, [
 *   { process: 0, input: { kind: 'write', value: 1 }, output: null, call: 0, return: 1 },
 *   { process: 1, input: { kind: 'read' }, output: null, call: 2, return: 3 },
 * ]);
 * result.verdict; // 'violation': the read missed a completed write
 * ```
 */
export function checkOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions = {},
): CheckResult {
  assertKnownOptions('checkOperations', options, CHECK_OPTIONS);
  const steps = checkInSteps(model, operations, options);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Implements `checkOperations` as a generator, so that the caller can pause the check. Yields
 * between partitions every few thousand operations, and whenever a search polls its limits.
 */
export function* checkInSteps<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions,
): Generator<undefined, CheckResult> {
  const columns = buildColumns(model, operations);
  const budget = newBudget(options, columns.keys.length);
  const result = checkAllAtOnce(model, operations, columns, budget);
  if (result !== undefined) return result;
  const timeline = buildTimeline(model, operations, columns);
  return yield* checkPartitions({ model, operations, timeline, budget });
}

/** Returns whether a check uses a fast path for the model. */
export function hasMonitor<S, I, O>(model: Model<S, I, O>): boolean {
  return monitorOf(model) !== undefined;
}

/**
 * Runs the model's monitor on all partitions at once. Returns undefined if the monitor does not
 * support this or cannot decide.
 */
function checkAllAtOnce<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  columns: Columns,
  budget: Budget,
): CheckResult | undefined {
  const monitor = monitorOf(model);
  if (monitor?.checkAll === undefined || stopCause(budget, 0) !== undefined) return undefined;
  const { byCall: calls, byReturn: returns, keys, ...view } = columns;
  const partitions = keys.length;
  const isOver = createStopCheck(budget);
  const result = monitor.checkAll({ operations, calls, returns, partitions, isOver, ...view });
  switch (result.kind) {
    case 'open':
      return undefined;
    case 'linearizable':
      return linearizableResult({ model, operations, budget }, toNumberArray(result.order));
    case 'violation': {
      const { partOf } = columns;
      const partition = item(partOf, result.certificate.lines.at(-1)?.after ?? START);
      const members = filterByGroup(calls, partOf, partition);
      const ids = filterIds(members, (id) => !isPendingRead(model, item(operations, id)));
      assertValidCertificate(model.name, monitor, { operations, ids }, result.certificate);
      return violationResult(item(keys, partition), ids, budget, result.certificate);
    }
  }
}

/**
 * The check yields to its caller each time the model's fast path has processed this many
 * operations.
 */
const OPERATIONS_PER_YIELD = 1 << 13;

function* checkPartitions<S, I, O>(
  check: CheckContext<S, I, O>,
): Generator<undefined, CheckResult> {
  const { timeline, budget } = check;
  const orders: ArrayLike<number>[] = [];
  const undecided: Partition[] = [];
  let sinceYield = 0;
  for (const partition of sortBySize(timeline.partitions)) {
    sinceYield += sizeOf(partition);
    if (sinceYield > OPERATIONS_PER_YIELD) {
      sinceYield = 0;
      yield;
    }
    const cause = stopCause(budget, 0);
    if (cause !== undefined) {
      const open = budget.partitions - budget.decided;
      return unknownResult({ cause, part: undecided[0] ?? partition, open, explained: 0 }, budget);
    }
    const result = runMonitor(check, partition);
    if (result.kind === 'open') undecided.push(partition);
    if (result.kind === 'violation') {
      return violationResult(
        partition.key,
        callsOf(timeline, partition),
        budget,
        result.certificate,
      );
    }
    if (result.kind === 'linearizable') {
      orders.push(result.order);
      budget.decided++;
    }
  }
  if (undecided.length === 0)
    return linearizableResult(check, mergeOrders(orders, timeline.callRank));
  const result = yield* searchRoundRobin(check, undecided);
  switch (result.kind) {
    case 'linearizable':
      return linearizableResult(
        check,
        mergeOrders([...orders, ...result.orders], timeline.callRank),
      );
    case 'violation':
      return violationResult(result.part.key, callsOf(timeline, result.part), budget, null);
    case 'unknown':
      return unknownResult(result, budget);
  }
}

/** Runs the model's monitor on one partition and verifies the certificate of any violation. */
function runMonitor<S, I, O>(check: CheckContext<S, I, O>, partition: Partition): MonitorResult {
  const { model, operations } = check;
  const monitor = monitorOf(model);
  if (monitor?.check === undefined) return UNDECIDED;
  const view = partitionView(check, partition);
  const result = monitor.check(view);
  if (result.kind === 'violation') {
    assertValidCertificate(
      model.name,
      monitor,
      { operations, ids: view.calls },
      result.certificate,
    );
  }
  return result;
}

/**
 * Throws if a monitor's proof of a violation is invalid, so that a bug in the monitor cannot
 * produce a wrong verdict.
 */
function assertValidCertificate<I, O>(
  name: string,
  monitor: Monitor<I, O>,
  claim: Claim<I, O>,
  certificate: Certificate,
): void {
  const problem = verifyCertificate(claim, certificate, monitor.rules(claim));
  if (problem === undefined) return;
  throw new Error(
    `model ${name}: the violation certificate failed verification (a bug in the model or the checker): ${problem}`,
  );
}

function sortBySize(partitions: readonly Partition[]): readonly Partition[] {
  if (partitions.length < 2) return partitions;
  return partitions.toSorted((a, b) => sizeOf(a) - sizeOf(b));
}

function linearizableResult<S, I, O>(
  { model, operations, budget }: Omit<CheckContext<S, I, O>, 'timeline'>,
  witness: readonly number[],
): CheckResult {
  const problem = verifyWitness(replayModel(model), operations, witness);
  if (problem !== undefined)
    throw new Error(
      `model ${model.name}: the linearization failed verification (a bug in the model or the checker): ${problem}`,
    );
  return { verdict: 'linearizable', witness, states: budget.statesUsed };
}

function violationResult(
  partition: PartitionKey,
  ids: Int32Array,
  budget: Budget,
  certificate: Certificate | null,
): Violation {
  const { statesUsed: states } = budget;
  return { verdict: 'violation', partition, operations: toNumberArray(ids), certificate, states };
}

function unknownResult(
  {
    cause,
    part: partition,
    open,
    explained,
  }: Omit<RoundRobinResult & { readonly kind: 'unknown' }, 'kind'>,
  { statesUsed: states }: Budget,
): Undecided {
  const undecided = {
    verdict: 'unknown',
    cause,
    partition: partition.key,
    openPartitions: open,
  } as const;
  return explained === 0 ? { ...undecided, states } : { ...undecided, explained, states };
}

/** Checks a history of transactions against every isolation level at once. */

import { assertKnownOptions, optionNames } from '../base/option-names.ts';
import { item } from '../base/ints.ts';
import { describeCycle, describeFindings, describeVisibilityCycle } from './anomalies.ts';
import type { CycleClass } from './cycles.ts';
import { Components } from './cycles.ts';
import type { Graph } from './graph.ts';
import { EDGE, ORDER, kindOf, orderOf } from './graph.ts';
import { Inference } from './inference.ts';
import type { IsolationLevel } from './levels.ts';
import { ISOLATION_LEVELS, includesLevel } from './levels.ts';
import { inferLists } from './lists.ts';
import type { TransactionLog } from './log.ts';
import { NONE, STATUS, STEP } from './log.ts';
import { decideOrders } from './orders/decide.ts';
import { isScalar, readEvents, rejectMixedValue } from './read-events.ts';
import { addWriteOrder, inferRegisters } from './registers.ts';
import type {
  DependencyKind,
  IsolationOptions,
  IsolationResult,
  IsolationVerdict,
  TransactionAnomaly,
  TransactionEvent,
} from './types.ts';
import { findChains, findVisibilityCycle } from './visibility.ts';

/** Each class contains the next one. */
const CLASSES: readonly Omit<CycleClass, 'order'>[] = [
  { hasWr: true, rw: 'any' },
  { hasWr: true, rw: 'apart' },
  { hasWr: true, rw: 'none' },
  { hasWr: false, rw: 'none' },
];

/** The causal check costs transactions times processes. Above this, it runs only if the level needs it. */
const CAUSAL_WORK_MAX = 10_000_000;

/** Returns an example of each class of cycle, under the weakest order with which the class has one. */
function findCycles(log: TransactionLog, graph: Graph, classes = CLASSES): TransactionAnomaly[] {
  const anomalies = new Map<string, TransactionAnomaly>();
  let scope: Uint8Array | null = null;
  for (const cycleClass of classes) {
    let weakest: Components | null = null;
    for (const order of [ORDER.realtime, ORDER.process, ORDER.none]) {
      const components: Components = new Components(
        graph,
        { ...cycleClass, order },
        weakest?.cyclic ?? scope,
      );
      if (components.cyclic === null) break;
      if (weakest === null) scope = components.cyclic;
      weakest = components;
    }
    if (weakest === null) break;
    const claims = weakest.shortCycle().map(({ id, label }) => ({
      id,
      kind: item(Object.keys(EDGE), kindOf(label)) as DependencyKind,
      order: item([undefined, 'process', 'realtime'] as const, orderOf(label)),
    }));
    const anomaly = describeCycle(log, claims);
    if (!anomalies.has(anomaly.name)) anomalies.set(anomaly.name, anomaly);
  }
  return [...anomalies.values()].reverse();
}

function countEvidence({ log, source }: Inference): IsolationResult['counts'] {
  const statuses = [0, 0, 0];
  let reads = 0;
  let observedWrites = 0;
  let uncheckedReads = 0;
  for (let id = 0; id < log.count; id++)
    statuses[log.status.get(id)] = item(statuses, log.status.get(id)) + 1;
  for (let step = 0; step < source.length; step++) {
    if (log.stepKind.get(step) === STEP.read || log.stepKind.get(step) === STEP.divergentRead)
      reads++;
    if (item(source, step) >= 0) observedWrites++;
    if (log.stepKind.get(step) === STEP.unknownRead) uncheckedReads++;
  }
  const [committed, aborted, indeterminate] = [
    STATUS.committed,
    STATUS.aborted,
    STATUS.indeterminate,
  ].map((status) => item(statuses, status)) as [number, number, number];
  return { committed, aborted, indeterminate, reads, observedWrites, uncheckedReads };
}

/** Returns whether the absence of anomalies proves that a list-append history satisfies `level`. */
function isComplete({ log, hasUnorderedWrites }: Inference, level: IsolationLevel): boolean {
  if (log.isList !== true || /atomic|causal/.test(level)) return false;
  return !(level.endsWith('snapshot-isolation') && hasUnorderedWrites);
}

/** Returns whether the history records the processes or invocations that `level` refers to. */
function recordsOrder(log: TransactionLog, level: IsolationLevel): boolean {
  const needed = includesLevel(level, 'strong-snapshot-isolation')
    ? log.invokeIndex
    : level.startsWith('strong')
      ? log.process
      : null;
  for (let id = 0; needed !== null && id < log.count; id++)
    if (needed.get(id) === NONE) return false;
  return true;
}

const ISOLATION_OPTIONS = optionNames<IsolationOptions>({
  isolation: true,
  initial: true,
  maxStates: true,
  maxMs: true,
});

function validateOptions(options: IsolationOptions): void {
  assertKnownOptions('checkTransactions', options, ISOLATION_OPTIONS);
  const { isolation, initial, maxStates, maxMs } = options;
  if (!ISOLATION_LEVELS.some((level) => level === isolation))
    throw new TypeError(
      `isolation must be one of ${ISOLATION_LEVELS.join(', ')}, but is ${String(isolation)}`,
    );
  if (initial !== null && !isScalar(initial))
    throw new TypeError(
      `initial must be a number, string or boolean, but is ${JSON.stringify(initial)}`,
    );
  for (const [name, limit = 0] of Object.entries({ maxStates, maxMs }))
    if (typeof limit !== 'number' || !(limit >= 0))
      throw new TypeError(`${name} must be a number of at least 0, but is ${String(limit)}`);
}

/**
 * Checks the isolation of list-append or rw-register transactions. `events` must be in real-time
 * order, and each value may be written to a key only once. Throws `HistoryError` for a malformed event.
 *
 * @example
 * ```ts
 * const { verdict, anomalies } = checkTransactions(
 *   [
 *     { process: 0, type: 'ok', value: [['r', 'x', []], ['append', 'y', 1]] },
 *     { process: 1, type: 'ok', value: [['r', 'y', []], ['append', 'x', 1]] },
 *   ],
 *   { isolation: 'serializable' },
 * );
 * ```
 */
export function checkTransactions(
  events: Iterable<TransactionEvent>,
  options: IsolationOptions = {},
): IsolationResult {
  const { isolation = 'serializable', initial = null } = options;
  validateOptions({ ...options, isolation, initial });
  const log = readEvents(events, initial);
  const inference = new Inference(log);
  (log.isList ? inferLists : inferRegisters)(inference);
  const [read, , unwritten] = inference.findings.get('never-written') ?? [];
  if (read !== undefined) rejectMixedValue(log, read, unwritten);
  const graph = inference.buildGraph();
  const found = [...describeFindings(inference), ...findCycles(log, graph)];
  const isViolated = (level: IsolationLevel): boolean =>
    found.some((anomaly) => includesLevel(level, anomaly.level));
  // Each ww edge of a register repeats a wr edge, so only a history with a G1c cycle needs them.
  if (!log.isList && isViolated('strong-session-read-committed')) {
    addWriteOrder(inference);
    found.push(...findCycles(log, inference.graph.build(), CLASSES.slice(-1)));
  }
  let isCausalSkipped = false;
  for (const level of ['read-atomic', 'strong-session-read-atomic', 'causal'] as const) {
    // In a list-append history, each violation of these levels is also a G-single cycle.
    if (isViolated(level) || (log.isList && !isViolated('strong-session-snapshot-isolation')))
      continue;
    isCausalSkipped =
      level === 'causal' &&
      isolation !== 'causal' &&
      findChains(inference).length * log.count > CAUSAL_WORK_MAX;
    const claims = isCausalSkipped ? null : findVisibilityCycle(inference, level);
    if (claims !== null) found.push(describeVisibilityCycle(log, level, claims));
  }
  // This comes last, so that a fractured read is still reported under its own name.
  if (isViolated('read-atomic') && !isViolated('read-committed')) {
    const claims = findVisibilityCycle(inference, 'monotonic-atomic-view');
    if (claims !== null) found.push(describeVisibilityCycle(log, 'monotonic-atomic-view', claims));
  }
  const isOrdered = log.isList && !inference.hasUnorderedWrites;
  const orders = isOrdered ? null : decideOrders(inference, graph, isViolated, options);
  found.push(...(orders?.anomalies ?? []));
  const causeOf = (level: IsolationLevel): IsolationResult['cause'] => {
    const outcome = orders?.outcomes.get(level);
    return outcome === 'ordered' || isViolated(level) ? undefined : outcome;
  };
  const counts = countEvidence(inference);
  const cause = causeOf(isolation);
  const verdictOf = (level: IsolationLevel): IsolationVerdict => {
    if (isViolated(level)) return 'violation';
    if (counts.reads === 0 || causeOf(level) !== undefined) return 'unknown';
    const isProven = ISOLATION_LEVELS.some(
      (stronger) =>
        includesLevel(stronger, level) &&
        !isViolated(stronger) &&
        (orders?.outcomes.get(stronger) === 'ordered' || isComplete(inference, stronger)) &&
        recordsOrder(log, stronger),
    );
    if (isProven) return 'valid';
    return level === 'causal' && isCausalSkipped ? 'unknown' : 'no-anomaly-found';
  };
  const levels = Object.fromEntries(
    ISOLATION_LEVELS.map((level) => [level, verdictOf(level)]),
  ) as IsolationResult['levels'];
  return {
    verdict: levels[isolation],
    ...(cause && { cause }),
    isolation,
    workload: log.isList ? 'list-append' : 'rw-register',
    levels,
    anomalies: found.filter(({ level }) => includesLevel(isolation, level)),
    allowedAnomalies: found.filter(({ level }) => !includesLevel(isolation, level)),
    counts,
  };
}

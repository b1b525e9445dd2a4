// Checks the client guarantees that go beyond linearizability: the order of overlapping writes, the
// time at which keys expire, and the events of watches.

import { checkOperations, operationsOf } from 'linlab/porcupine';
import { minimalCore } from 'linlab/porcupine/internal';
import type { CustomViolation } from '../../../lab/run/custom-violation.ts';
import type { RunOutcome } from '../../../lab/run/outcome.ts';
import type { RunClocks } from './expiry-window.ts';
import { expiryWindow } from './expiry-window.ts';
import { explainWatch } from './explain-watch.ts';
import type { ModelInput } from './operations.ts';
import { clientModel, unobservedWritesIn } from './model.ts';
import { writtenKeys } from './operations.ts';
import type { JoinedWatches, ModelOperation } from './watches.ts';
import { joinWatches } from './watches.ts';
import type { StoreOutcome } from '../store-scenario.ts';

/** Facts about a run that its history lacks. A missing member disables its check. */
export interface RunContext {
  /** Maps a process to its client, which must apply its writes in call order. */
  readonly clientOf?: (process: number) => number;
  readonly clocks?: RunClocks;
}

/** The anomalies, in the order in which they are tried, each with its explanation. */
export const CLIENT_ANOMALIES = {
  'writes-reordered':
    'Overlapping writes of one client did not take effect in the order of their calls.',
  'expired-early': 'A key expired before its TTL had passed.',
  'expired-late': 'A key was still present after the latest time at which it should have expired.',
  'wrong-watch-events':
    'A watch did not report the state and then exactly the writes that followed it, in order.',
} as const;

type Anomaly = keyof typeof CLIENT_ANOMALIES;
export const ANOMALIES = Object.keys(CLIENT_ANOMALIES) as readonly Anomaly[];

const STATES_MAX = 500_000;

type History = RunOutcome['history'];

/** Adds the constraints whose violation is one of `anomalies`. */
export function constrain(
  operation: ModelOperation,
  history: History,
  { clientOf, clocks }: RunContext,
  anomalies: readonly Anomaly[],
): ModelOperation {
  const fromMs = history[operation.call]?.time ?? 0;
  const toMs = history[operation.return ?? -1]?.time ?? Infinity;
  const input: ModelInput = Object.assign({}, operation.input, { fromMs, toMs });
  const isWrite =
    input.kind !== 'get' && input.kind !== 'list-entries' && input.kind !== 'watch-keys';
  // An indeterminate write may take effect late, and a failed commit has no effect.
  const isEffective =
    operation.return !== null && (input.kind !== 'commit' || operation.output === true);
  if (clientOf !== undefined && isWrite && isEffective && anomalies.includes('writes-reordered'))
    Object.assign(input, {
      order: { client: clientOf(operation.process), rank: operation.call },
    });
  if (clocks !== undefined && input.kind === 'commit' && typeof input.ttlMs === 'number') {
    const { earliestMs, latestMs } = expiryWindow(clocks, input.ttlMs, fromMs, toMs);
    const window = {
      earliestMs: anomalies.includes('expired-early') ? earliestMs : -Infinity,
      latestMs: anomalies.includes('expired-late') ? latestMs : Infinity,
    };
    Object.assign(input, { window });
  }
  return { ...operation, input };
}

/** Adds the completed watches, which have no effect, to an order of the other operations. */
function withWatches(order: ModelOperation[], recorded: readonly ModelOperation[]): number[] {
  for (const watch of recorded) {
    if (watch.input.kind !== 'watch-keys' || watch.return === null) continue;
    const lastBefore = order.findLastIndex((other) => (other.return ?? Infinity) < watch.call);
    order.splice(lastBefore + 1, 0, watch);
  }
  return order.map(({ origin }) => origin);
}

/** A watch that reported no change is only a listing, which the search can place without branching. */
function withoutIdleWatch(
  operation: ModelOperation,
  watches: JoinedWatches['watches'],
): ModelOperation {
  const { startsWatch, received, ...input } = operation.input;
  const watch = watches[startsWatch ?? received?.watch ?? -1];
  return watch?.changes.length === 0 ? { ...operation, input } : operation;
}

/** With this many indeterminate writes, one check for each is cheaper than a search of their subsets. */
const MANY_INDETERMINATE = 12;

/**
 * Returns guesses at the indeterminate writes that can take effect last: all but one, as after a
 * session has expired, or those that no operation observed.
 */
function shortcuts(
  history: History,
  calls: readonly ModelOperation[],
): ((operation: ModelOperation) => boolean)[] {
  const open = calls.filter((call) => call.return === null && writtenKeys(call.input).length > 0);
  const exceptions = open.length < MANY_INDETERMINATE ? [] : open;
  const isUnobserved = unobservedWritesIn(history);
  return [
    ...exceptions.map((kept) => (call: ModelOperation) => call.return === null && call !== kept),
    ...(calls.some(isUnobserved) ? [isUnobserved] : []),
  ];
}

const NONE = (_operation: ModelOperation): boolean => false;
const NO_WATCHES: JoinedWatches = { watches: [], operations: [] };

/**
 * Returns a valid order as `witness`, the violated guarantee as `complaint`, or `undecided` if the
 * search gave up. Returns none of them if there is nothing to check, or if the history is not even
 * linearizable, which the caller must check.
 */
export function checkClientGuarantees(
  history: History,
  context: RunContext,
): Pick<RunOutcome, 'witness' | 'complaint' | 'undecided'> {
  const hasTimedKeys =
    context.clocks !== undefined && history.some(({ input }) => 'ttlMs' in (input ?? {}));
  const hasWatches = history.some(
    ({ input }) => (input as ModelInput | undefined)?.kind === 'watch-keys',
  );
  if (context.clientOf === undefined && !hasTimedKeys && !hasWatches) return {};
  const recorded: ModelOperation[] = operationsOf(history as StoreOutcome['history']).map(
    (operation, origin) => Object.assign(operation, { origin }),
  );
  const joined = joinWatches(recorded);
  if ('problem' in joined) {
    const sentence = `A watch ${joined.problem}.`;
    return { complaint: { anomaly: 'wrong-watch-events', sentence, core: [joined.origin] } };
  }
  const calls = recorded.filter(({ input }) => input.kind !== 'watch-keys');
  const check = (anomalies: readonly Anomaly[], watched = joined, isPostponed = NONE) => {
    const { watches, operations: events } = anomalies.includes('wrong-watch-events')
      ? watched
      : NO_WATCHES;
    const model = clientModel(history, watches);
    // The checker requires sequential processes, but one watch can stand for several operations.
    const operations = [...calls, ...events.map((event) => withoutIdleWatch(event, watches))].map(
      (operation, process) => ({
        ...constrain(operation, history, context, anomalies),
        process,
        ...(isPostponed(operation) ? { call: history.length + process } : {}),
      }),
    );
    const result = checkOperations(model, operations, { maxStates: STATES_MAX });
    return { model, operations, result };
  };
  let strict: ReturnType<typeof check> | undefined;
  for (const isPostponed of shortcuts(history, calls)) {
    strict = check(ANOMALIES, joined, isPostponed);
    if (strict.result.verdict === 'linearizable') break;
  }
  if (strict?.result.verdict !== 'linearizable') strict = check(ANOMALIES);
  const { verdict } = strict.result;
  if (strict.result.verdict === 'linearizable') {
    const order = strict.result.witness.flatMap((at) => calls[at] ?? []);
    return { witness: withWatches(order, recorded) };
  }
  if (check([]).result.verdict === 'violation') return {};
  for (const [index, anomaly] of verdict === 'violation' ? ANOMALIES.entries() : []) {
    const { model, operations, result } = check(ANOMALIES.slice(0, index + 1));
    if (result.verdict !== 'violation') continue;
    const isViolation = (watched: JoinedWatches): boolean =>
      check(ANOMALIES, watched).result.verdict === 'violation';
    const details = anomaly === 'wrong-watch-events' && explainWatch(joined, calls, isViolation);
    if (details) return { complaint: { anomaly, ...details } };
    const { core } = minimalCore(model, operations, { maxStates: STATES_MAX, result });
    const origins = new Set(core.flatMap((at) => operations[at]?.origin ?? []));
    const complaint: CustomViolation = {
      anomaly,
      sentence: CLIENT_ANOMALIES[anomaly],
      core: [...origins].sort((left, right) => left - right),
    };
    return { complaint };
  }
  return {
    undecided: 'the check of write order, expiry times and watches reached its state limit',
  };
}

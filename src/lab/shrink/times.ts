// Removes operations while preserving the start times of the rest. An operation often matters only
// for its duration, because removing it makes its client's later operations start earlier.

import type { Fault } from '../faults/fault.ts';
import type { RunOutcome } from '../run/outcome.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import { FIRST_PROBE_PROCESS, locateProcess } from '../scenario/size.ts';
import { minimize } from 'linlab/porcupine/internal';
import type { RecordedEvents } from '../run/recorded-events.ts';
import { createPositionFinder, withoutWait } from '../run/recorded-events.ts';
import type { ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate } from './state.ts';

/** The interval during which an operation was in flight, in virtual milliseconds. */
interface Span {
  readonly fromMs: number;
  toMs: number;
  isOk: boolean;
  /** The node that responded, if the host reports it. */
  readonly node?: number | null | undefined;
}

/** Returns the time spans of each client's operations, by position. A one-shot client may leave holes. */
export function spansOf(
  { clients }: Scenario,
  run: Pick<RunOutcome, 'history' | 'responders' | 'dispatches'>,
): Span[][] {
  const { history, responders } = run;
  const positionOf = createPositionFinder(run);
  const counts = clients.map(() => 0);
  const spans: Span[][] = clients.map(() => []);
  const pending = new Map<number, Span>();
  let position = -1;
  for (const { type, process, time } of history) {
    if (type === 'invoke') position++;
    const location = locateProcess(clients, process);
    if (location === null || process >= FIRST_PROBE_PROCESS) continue;
    if (type === 'invoke') {
      const span = { fromMs: time, toMs: time, isOk: false, node: responders?.[position] };
      pending.set(process, span);
      const { client } = location;
      const nth = counts[client] ?? 0;
      counts[client] = nth + 1;
      (spans[client] as Span[])[positionOf(client, nth)] = span;
    } else {
      const span = pending.get(process);
      if (span !== undefined) {
        span.toMs = time;
        span.isOk = type === 'ok';
      }
    }
  }
  return spans;
}

/** Maps fault indexes to start times. Faults that never started are omitted. */
function faultStartTimes({ trace }: RunOutcome): Map<number, number> {
  const startTimes = new Map<number, number>();
  for (const entry of trace ?? []) {
    if (entry.kind === 'fault' && entry.phase === 'begin') startTimes.set(entry.fault, entry.atMs);
  }
  return startTimes;
}

/** Replaces a fault's trigger with the time at which the fault actually started. */
function withFixedStart(fault: Fault, beganMs: number | undefined): Fault {
  if (fault.after === undefined || beganMs === undefined) return fault;
  const { after: _after, ...withoutTrigger } = fault;
  return { ...withoutTrigger, atMs: beganMs };
}

/**
 * Keeps only the operations at the given indexes and adjusts their delays to preserve their start
 * times.
 */
function keepTimes(
  plan: ClientPlan,
  spans: readonly Span[],
  kept: ReadonlySet<number>,
  events: RecordedEvents,
): ClientPlan {
  if (plan.oneShot)
    return { ...plan, operations: plan.operations.filter((_, nth) => kept.has(nth)) };
  const operations: ClientPlan['operations'][number][] = [];
  let idleSinceMs = 0;
  plan.operations.forEach((planned, position) => {
    const span = spans[position];
    if (!kept.has(position)) return;
    const afterMs =
      span === undefined ? planned.afterMs : Math.max(0, Math.round(span.fromMs - idleSinceMs));
    operations.push({ ...withoutWait(planned, events), afterMs });
    idleSinceMs = span?.toMs ?? idleSinceMs;
  });
  return { ...plan, operations };
}

interface OperationRef {
  readonly client: number;
  readonly position: number;
}

function listOperations({ clients }: Scenario): OperationRef[] {
  return clients.flatMap(({ operations }, client) =>
    operations.map((_, position) => ({ client, position })),
  );
}

/**
 * Removes operations without shifting the rest in time. Triggers become fixed times, because they
 * count events and would match different events after a removal.
 */
export async function removePreservingTimes(state: ShrinkState): Promise<void> {
  const original = state.current;
  if (isBudgetExhausted(state) || original.clients.some(({ pipeline }) => pipeline !== undefined))
    return;
  state.runs++;
  const outcome = await state.execute(original, { hash: false, trace: true });
  const spans = spansOf(original, outcome);
  const startTimes = faultStartTimes(outcome);
  const faults = original.faults.map((fault, index) =>
    withFixedStart(fault, startTimes.get(index)),
  );
  const withOperations = (kept: readonly OperationRef[]): Scenario => ({
    ...original,
    faults,
    clients: original.clients.map((plan, index) => {
      const positions = kept
        .filter(({ client }) => client === index)
        .map(({ position }) => position);
      return keepTimes(plan, spans[index] ?? [], new Set(positions), state.events);
    }),
  });
  await minimize(
    listOperations(original),
    (kept) => tryCandidate(state, withOperations(kept)),
    () => isBudgetExhausted(state),
  );
}

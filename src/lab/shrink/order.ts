// Records the event order and timing of a run in its scenario, so that a replay can enforce them.

import type { RunOutcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { FIRST_PROBE_PROCESS } from '../scenario/size.ts';
import type { Span } from '../scenario/span.ts';
import { eventOf, recordedEventsOf, withoutWait } from '../run/recorded-events.ts';
import { spansOf } from './times.ts';
import { withoutEvents } from '../faults/fault.ts';

/**
 * Returns a function that rounds spans to the whole milliseconds that files require. Events within
 * the same millisecond are spread out to preserve their order.
 */
export function createSpanRounder(spans: readonly Span[]): (span: Span) => Span {
  const times = new Set(spans.flatMap(({ fromMs, toMs }) => [fromMs, toMs]));
  const roundedTimes = new Map<number, number>();
  let last = -1;
  for (const ms of [...times].sort((a, b) => a - b)) {
    last = Math.max(last + 1, Math.round(ms));
    roundedTimes.set(ms, last);
  }
  return ({ fromMs, toMs }) => ({
    fromMs: roundedTimes.get(fromMs) ?? 0,
    toMs: roundedTimes.get(toMs) ?? 0,
  });
}

/**
 * Removes the reads that linlab adds at the end of a run (probes) from the history. Removing reads
 * cannot introduce a violation.
 */
export function withoutProbes<Run extends Pick<RunOutcome, 'history'>>(run: Run): Run {
  return { ...run, history: run.history.filter(({ process }) => process < FIRST_PROBE_PROCESS) };
}

/**
 * Returns the scenario with the order and timing of `outcome`, omitting faults that never started.
 * Returns null if the operations of a client may overlap.
 */
export function withRecordedOrder(
  scenario: Scenario,
  outcome: Pick<RunOutcome, 'history' | 'faultPeriods' | 'firedTriggers' | 'dispatches'>,
): Scenario | null {
  if (scenario.clients.some(({ pipeline = 1, oneShot }) => pipeline > 1 || oneShot)) return null;
  const spans = spansOf(scenario, withoutProbes(outcome));
  const answers = outcome.history.filter(({ type }) => type !== 'invoke');
  const events = recordedEventsOf(scenario, outcome);
  const startedFaults = outcome.faultPeriods.flatMap(
    ({ fault: index, fromMs, toMs, point, replica }) => {
      const planned = scenario.faults[index];
      if (planned === undefined) return [];
      const { after } = planned;
      const fault = withoutEvents(planned, replica);
      // A fault with a crash point keeps the time from which it waits for that point.
      const triggerMs =
        after?.event === 'answers' ? answers[after.nth - 1]?.time : eventOf(planned, events)?.atMs;
      const waitsFromMs = Math.min((triggerMs ?? 0) + fault.atMs, fromMs);
      if (point !== undefined)
        return [{ fault, fromMs: waitsFromMs, toMs: waitsFromMs + fault.forMs }];
      // The recorded period includes the node's recovery time, so cap it at the planned duration.
      return [{ fault, fromMs, toMs: Math.min(toMs ?? Infinity, fromMs + fault.forMs) }];
    },
  );
  const roundSpan = createSpanRounder([...spans.flat(), ...startedFaults]);
  const clients = scenario.clients.map(({ background: _, ...plan }, client) => ({
    ...plan,
    operations: plan.operations.flatMap((planned, index) => {
      const span = spans[client]?.[index];
      return span === undefined
        ? []
        : [{ ...withoutWait(planned, events), afterMs: 0, span: roundSpan(span) }];
    }),
  }));
  const faults = startedFaults.map((period) => {
    const { fromMs, toMs } = roundSpan(period);
    return { ...period.fault, atMs: fromMs, forMs: toMs - fromMs };
  });
  return { ...scenario, clients, faults };
}

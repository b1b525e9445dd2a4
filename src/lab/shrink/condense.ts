// Builds a short scenario from some parts of a run in real time. The parts keep either their planned
// schedule, or their recorded order without the idle time between them.

import type { Fault } from '../faults/fault.ts';
import { isLateTurn, stopPointOf, withoutEvents } from '../faults/fault.ts';
import { defaultConnectionMode } from '../faults/partition-filter.ts';
import type { FaultPeriod, RunOutcome } from '../run/outcome.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';
import type { Span } from '../scenario/span.ts';
import { recordedEventsOf, withoutWait } from '../run/recorded-events.ts';
import type { ShrinkHooks } from './hooks.ts';
import { swapReplicas } from './nearby.ts';
import { createSpanRounder } from './order.ts';
import type { TimedPart, Timeline } from './timeline.ts';
import { activeClientsOf, excerptOf, isOperation } from './timeline.ts';

/** The time that remains of a longer pause. A server may finish its work in the background. */
const PAUSE_MS = 200;

/** The time after a fault is not idle for this long, or for `pollMs`, because the cluster is recovering. */
const RECOVERY_MS = 2000;

/** A fault waits for its point from at most this long before the recorded call. */
const POINT_LEAD_MS = 100;

interface TimedFault extends Span {
  readonly fault: Fault;
}

/** Returns the faults that have started, in a form that does not depend on the other parts. */
function recordedFaults(
  { faults, seed }: Scenario,
  periods: readonly FaultPeriod[],
  kept: readonly TimedPart[],
): TimedFault[] {
  const isScheduledAt = (atMs: number, fault?: Fault): boolean =>
    fault?.atMs === atMs && !fault.after && !stopPointOf(fault) && !isLateTurn(fault);
  return faults.flatMap((planned, index) => {
    const period = periods.find(({ fault }) => fault === index);
    if (!period || !kept.some(({ part }) => part.kind === 'fault' && part.fault === planned))
      return [];
    const fault = withoutEvents(planned, period.replica);
    // Simultaneous faults must stay so, although each was recorded at its own time.
    const together = isScheduledAt(fault.atMs, planned)
      ? periods.filter((other) => isScheduledAt(fault.atMs, faults[other.fault]))
      : [period];
    const beganMs = Math.min(...together.map((other) => other.fromMs));
    const waitsFromMs = Math.max(beganMs - POINT_LEAD_MS, fault.atMs <= beganMs ? fault.atMs : 0);
    const fromMs = period.point ? waitsFromMs : beganMs;
    return {
      fault:
        fault.kind === 'partition'
          ? { ...fault, connections: fault.connections ?? defaultConnectionMode(seed, index) }
          : fault,
      fromMs,
      toMs: fromMs + Math.min(fault.forMs, (period.toMs ?? Infinity) - beganMs),
    };
  });
}

/** Returns a function that moves a span forward by the idle time before it. */
function createIdleRemover(busy: readonly Span[]): <Timed extends Span>(span: Timed) => Timed {
  const cuts: { readonly atMs: number; readonly totalMs: number }[] = [];
  let endMs = 0;
  let totalMs = 0;
  for (const { fromMs, toMs } of busy.toSorted((left, right) => left.fromMs - right.fromMs)) {
    const idleMs = fromMs - endMs - PAUSE_MS;
    if (idleMs > 0) cuts.push({ atMs: fromMs, totalMs: (totalMs += idleMs) });
    endMs = Math.max(endMs, toMs);
  }
  return (span) => {
    const cutMs = cuts.findLast(({ atMs }) => atMs <= span.fromMs)?.totalMs ?? 0;
    return { ...span, fromMs: span.fromMs - cutMs, toMs: span.toMs - cutMs };
  };
}

/**
 * Keeps the planned times, targets and triggers of the parts. Such a schedule follows the pace of the
 * cluster, whereas a recorded order holds only if the next election takes as long.
 */
export function plannedExcerptOf(timeline: Timeline, kept: readonly TimedPart[]): Scenario {
  const keptParts = new Set(kept.map(({ part }) => part));
  const excerpt = excerptOf(
    timeline,
    timeline.parts.filter(({ part }) => keptParts.has(part)),
  );
  const active = activeClientsOf(excerpt);
  const endsWithClients = kept.some(
    (each) => isOperation(each) && each.toMs >= timeline.violatedMs,
  );
  return {
    // Without this field, the host would shorten the faults that the final checks have to follow.
    ...(!endsWithClients && excerpt.faults.length > 0 && { backgroundMs: 0 }),
    ...excerpt,
    clients: active.length > 0 ? active : excerpt.clients.slice(0, 1),
  };
}

/** A run starts with node 0 as its leader, so the leader before the first fault trades places with it. */
export function condense(
  scenario: Scenario,
  outcome: RunOutcome,
  kept: readonly TimedPart[],
  hooks: ShrinkHooks,
): Scenario {
  const { faultPeriods, leaders = [] } = outcome;
  const events = recordedEventsOf(scenario, outcome);
  const operations = kept
    .flatMap(({ part, fromMs, toMs }) =>
      part.kind === 'operation' && fromMs < Infinity ? { ...part, fromMs, toMs } : [],
    )
    .sort((left, right) => left.fromMs - right.fromMs);
  const recorded = recordedFaults(scenario, faultPeriods, kept);
  const timed = recorded.filter(({ fault }) => !isLateTurn(fault));
  const recoveryMs = Math.max(RECOVERY_MS, scenario.pollMs ?? 0);
  const move = createIdleRemover([
    ...operations,
    ...timed.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs + recoveryMs })),
  ]);
  const round = createSpanRounder([...operations, ...timed].map(move));
  const clients = scenario.clients.map(
    ({ firstReplica, oneShot, pipeline }, index): ClientPlan => ({
      firstReplica: firstReplica ?? index % scenario.replicas,
      ...(oneShot && { oneShot }),
      ...(pipeline && { pipeline }),
      operations: operations
        .filter(({ client }) => client === index)
        .map((each) => {
          const { fromMs, toMs } = round(move(each));
          const planned = withoutWait(each.planned, events);
          if (oneShot) return { ...planned, afterMs: fromMs };
          return { ...planned, afterMs: 0, span: pipeline ? { fromMs } : { fromMs, toMs } };
        }),
    }),
  );
  const faults = recorded.map((each): Fault => {
    if (isLateTurn(each.fault)) return each.fault;
    const { fromMs, toMs } = round(move(each));
    return { ...each.fault, atMs: fromMs, forMs: toMs - fromMs };
  });
  const active = clients.filter((client) => client.operations.length > 0);
  const firstMs = Math.min(...recorded.map(({ fromMs }) => fromMs));
  const leader = leaders.findLast(({ atMs, replica }) => atMs <= firstMs && replica !== null);
  const condensed = {
    // Without this field, the host would skip or shorten the faults that follow the last operation.
    ...(timed.length > 0 && { backgroundMs: 0 }),
    ...scenario,
    clients: active.length > 0 ? active : clients.slice(0, 1),
    faults,
  };
  return swapReplicas(condensed, [0, leader?.replica ?? 0], hooks);
}

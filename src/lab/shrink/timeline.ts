// Places the parts of a scenario on the timeline of a failed run, and builds smaller scenarios in
// which the remaining parts keep their times.

import { pairEvents } from 'linlab/porcupine/internal';
import type { Fault } from '../faults/fault.ts';
import { isServerEvent, stopPointOf } from '../faults/fault.ts';
import type { ClientPlan, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import { spanOf } from '../scenario/span.ts';
import type { RecordedEvents } from '../run/recorded-events.ts';
import { recordedEventsOf, withoutWait, withValidReferences } from '../run/recorded-events.ts';
import { reduceToConflict } from './conflict.ts';
import type { Part } from './parts.ts';
import { partsOf, withParts } from './parts.ts';
import type { FailedRun } from './state.ts';
import { spansOf } from './times.ts';

export interface TimedPart {
  readonly part: Part;
  /** Infinity if the run never invoked the operation, or lacked the event of servers that a fault waits for. An override spans the whole run. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Whether the verdict names the operation, or one that observed its value. */
  readonly isNamed: boolean;
  /** Whether the part is an operation that succeeded. */
  readonly isOk?: boolean;
  /** The node that answered the operation, or that the fault affected. */
  readonly node: number | null | undefined;
}

export interface Timeline {
  readonly scenario: Scenario;
  readonly events: RecordedEvents;
  /** The parts, in the order of `partsOf`. */
  readonly parts: readonly TimedPart[];
  /** The time at which the run showed the violation, or Infinity if only its end did. */
  readonly violatedMs: number;
  /** The keys of the operations that the verdict names, including the final reads. */
  readonly keys: ReadonlySet<unknown>;
}

function violationOf({
  outcome: { history, failures },
  judgement,
}: FailedRun): Pick<Timeline, 'violatedMs' | 'keys'> {
  const core = pairEvents(history)
    .filter(({ operation }) => operation !== null)
    .filter((_, index) => judgement.core.includes(index));
  const ends = core.map((call) => history[call.completeIndex ?? call.invokeIndex]?.time ?? 0);
  return {
    violatedMs: ends.length === 0 ? (failures[0]?.atMs ?? Infinity) : Math.max(...ends),
    keys: new Set(core.map(({ input }) => input.key)),
  };
}

export function timelineOf(scenario: Scenario, run: FailedRun): Timeline {
  const { outcome, judgement } = run;
  const spans = spansOf(scenario, outcome);
  const conflict = reduceToConflict(scenario, outcome, judgement)?.clients ?? [];
  const named = new Set(conflict.flatMap((plan) => plan.operations.map((each) => each.operation)));
  const parts = partsOf(scenario).map((part): TimedPart => {
    const untimed = { part, fromMs: 0, toMs: Infinity, isNamed: false, node: null };
    if (part.kind === 'override') return untimed;
    if (part.kind === 'operation') {
      const span = spans[part.client]?.shift() ?? { fromMs: Infinity };
      return { ...untimed, ...span, isNamed: named.has(part.planned.operation) };
    }
    const period = outcome.faultPeriods.find(({ fault }) => scenario.faults[fault] === part.fault);
    const { after, atMs } = part.fault;
    const fromMs = period?.fromMs ?? (after && isServerEvent(after) ? Infinity : atMs);
    return { ...untimed, fromMs, toMs: fromMs + part.fault.forMs, node: period?.replica };
  });
  return { scenario, events: recordedEventsOf(scenario, outcome), parts, ...violationOf(run) };
}

/** Returns the scenario with only some of its parts. Each starts when it did in the failed run. */
export function excerptOf(
  { scenario, events, parts }: Timeline,
  kept: readonly TimedPart[],
): Scenario {
  const keptSet = new Set(kept);
  const hasAllOperations = parts.every((each) => keptSet.has(each) || !isOperation(each));
  const firstNodes = new Map<number, number>();
  const freeSinceMs = new Map<number, number>();
  const retimed = parts.flatMap((timed, index): Part | [] => {
    const { part, fromMs, toMs } = timed;
    if (!keptSet.has(timed)) return [];
    if (part.kind === 'override' || fromMs === Infinity) return part;
    if (part.kind === 'fault') {
      // A count of responses would select another one.
      if (hasAllOperations || part.fault.after?.event !== 'answers') return part;
      const { after: _, ...fault } = part.fault;
      return { ...part, fault: { ...fault, atMs: Math.floor(fromMs) } };
    }
    const { client } = part;
    if (scenario.clients[client]?.oneShot) return part;
    const previous = parts[index - 1];
    const sinceMs = freeSinceMs.get(client);
    freeSinceMs.set(client, toMs);
    const follows = previous?.part.kind === 'operation' && previous.part.client === client;
    const isInPlace = part.planned.after === undefined && (!follows || keptSet.has(previous));
    if (hasAllOperations || isInPlace || spanOf(part.planned) !== null) return part;
    // A client stays with the node that answered it last.
    if (follows && sinceMs === undefined && typeof previous.node === 'number')
      firstNodes.set(client, previous.node);
    const afterMs = Math.max(0, Math.round(fromMs - (sinceMs ?? 0)));
    return { ...part, planned: { ...withoutWait(part.planned, events), afterMs } };
  });
  const excerpt = withParts(scenario, retimed);
  const clients = excerpt.clients.map((plan, client): ClientPlan => {
    const firstReplica = firstNodes.get(client);
    return firstReplica === undefined ? plan : { ...plan, firstReplica };
  });
  return withValidReferences({ ...excerpt, clients }, events);
}

export const isOperation = ({ part }: TimedPart): boolean => part.kind === 'operation';

const isScheduled = (fault: Fault): boolean => (fault.after ?? stopPointOf(fault)) === undefined;

/** A fault that starts with the run is a condition for all other parts, such as a slow network. */
export const isBackground = (fault: Fault): boolean => fault.atMs === 0 && isScheduled(fault);

/** Returns the clients that have operations. They keep their nodes. */
export const activeClientsOf = ({ clients, replicas }: Scenario): ClientPlan[] =>
  clients
    .map((plan, client): ClientPlan => ({ firstReplica: client % replicas, ...plan }))
    .filter(({ operations }) => operations.length > 0);

/** Removes idle clients and the time before the first operation or fault. */
export function startAtOnce(scenario: Scenario): Scenario {
  const active = activeClientsOf(scenario);
  if (active.length === 0) return scenario;
  const isMovable = ({ after, atMs }: Fault): boolean => after === undefined && atMs > 0;
  const countsFromStart = (
    { oneShot }: ClientPlan,
    { after }: PlannedOperation,
    nth: number,
  ): boolean => (oneShot ? after === undefined : nth === 0);
  const firstMs = Math.min(
    // A span is an absolute time, which stays.
    ...active.flatMap((plan) =>
      plan.operations.some(spanOf)
        ? 0
        : plan.operations.flatMap((planned, nth) =>
            countsFromStart(plan, planned, nth) ? planned.afterMs : [],
          ),
    ),
    ...scenario.faults.filter(isMovable).map(({ atMs }) => atMs - 1),
  );
  const idleMs = firstMs === Infinity ? 0 : firstMs;
  const clients = active.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned, nth) =>
      countsFromStart(plan, planned, nth)
        ? { ...planned, afterMs: Math.max(0, planned.afterMs - idleMs) }
        : planned,
    ),
  }));
  const faults = scenario.faults.map((fault): Fault => {
    if (isBackground(fault)) return { ...fault, forMs: Math.max(1, fault.forMs - idleMs) };
    return isMovable(fault) ? { ...fault, atMs: fault.atMs - idleMs } : fault;
  });
  return { ...scenario, clients, faults };
}

/** Prolongs each kept fault to cover the removed faults of its kind and target that overlap it. */
export function mergeFaults(timeline: Timeline, kept: readonly TimedPart[]): Scenario {
  const excerpt = excerptOf(timeline, kept);
  const timed = timeline.parts.flatMap((each) =>
    each.part.kind === 'fault'
      ? { ...each.part, node: each.node, isKept: kept.includes(each) }
      : [],
  );
  const endOf = ({ atMs, forMs }: Fault): number => atMs + forMs;
  const nodes = timed.filter(({ isKept }) => isKept).map(({ node }) => node);
  const faults = excerpt.faults.map((original, index) =>
    timed.reduce((merged: Fault, { fault, node, isKept }) => {
      const isSimilar = !isKept && fault.kind === merged.kind && node === nodes[index];
      const overlaps = fault.atMs <= endOf(merged) && merged.atMs <= endOf(fault);
      if (!isSimilar || !overlaps || ![fault, merged].every(isScheduled)) return merged;
      const atMs = Math.min(merged.atMs, fault.atMs);
      return { ...merged, atMs, forMs: Math.max(endOf(merged), endOf(fault)) - atMs };
    }, original),
  );
  return { ...excerpt, faults };
}

// Replaces the triggers of a scenario with the times and nodes that they had in a run.

import type { Fault, Trigger } from '../faults/fault.ts';
import { awaitedFaultOf, targetOf, withoutTrigger } from '../faults/fault.ts';
import { referencesOf } from '../scenario/references.ts';
import type { ClientPlan, Operation, PlannedOperation, Scenario } from '../scenario/scenario.ts';
import type { FiredTrigger, Observations } from './observations.ts';

export type EventObservations = Pick<Observations, 'firedTriggers' | 'dispatches'>;

/** Depends on no index, so it stays valid while parts are removed from the scenario. */
export interface RecordedEvents {
  readonly fired: ReadonlyMap<string, FiredTrigger>;
  /** The time that each operation has waited for its event. */
  readonly waitsMs: ReadonlyMap<Operation, number>;
}

export const NO_EVENTS: RecordedEvents = { fired: new Map(), waitsMs: new Map() };

const keyOf = (trigger: Trigger): string =>
  JSON.stringify(Object.entries(trigger).sort(([a], [b]) => (a < b ? -1 : 1)));

/** Adds the events of a run of `scenario` to `earlier`, and replaces those that both have. */
export function recordedEventsOf(
  { clients }: Pick<Scenario, 'clients'>,
  { firedTriggers = [], dispatches = [] }: EventObservations,
  earlier = NO_EVENTS,
): RecordedEvents {
  const fired = new Map(earlier.fired);
  for (const each of firedTriggers) fired.set(keyOf(each.trigger), each);
  const waitsMs = new Map(earlier.waitsMs);
  for (const { client, operation, waitedMs } of dispatches) {
    const planned = clients[client]?.operations[operation];
    if (planned?.after !== undefined) waitsMs.set(planned.operation, waitedMs);
  }
  return { fired, waitsMs };
}

export const eventOf = (
  { after }: { readonly after?: Trigger },
  { fired }: RecordedEvents,
): FiredTrigger | undefined => after && fired.get(keyOf(after));

/** Returns the position among a client's operations of its `nth` invocation, from 0. */
export function createPositionFinder({
  dispatches = [],
}: EventObservations): (client: number, nth: number) => number {
  const positions: number[][] = [];
  for (const { client, operation } of dispatches) (positions[client] ??= []).push(operation);
  return (client, nth) => positions[client]?.[nth] ?? nth;
}

/** Removes an operation's trigger, and keeps the node of its event. The caller sets the delay. */
export function withoutWait(planned: PlannedOperation, events: RecordedEvents): PlannedOperation {
  const { after: _, ...timed } = planned;
  if (timed.node !== 'event') return timed;
  const { node: _event, ...rest } = timed;
  const node = eventOf(planned, events)?.replica;
  return node === undefined ? rest : { node, ...rest };
}

/** Returns a fault that starts at its recorded time, or null if its event has not occurred. */
export function faultAtFixedTime(fault: Fault, events: RecordedEvents): Fault | null {
  const event = eventOf(fault, events);
  if (event === undefined) return null;
  return { ...withoutTrigger(fault, event.replica), atMs: Math.round(event.atMs) + fault.atMs };
}

/** Returns an operation that starts at its recorded time, or null if it was never sent. */
export function operationAtFixedTime(
  planned: PlannedOperation,
  { oneShot }: ClientPlan,
  events: RecordedEvents,
): PlannedOperation | null {
  const waitedMs = oneShot
    ? eventOf(planned, events)?.atMs
    : (events.waitsMs.get(planned.operation) ?? 0);
  if (waitedMs === undefined) return null;
  return { ...withoutWait(planned, events), afterMs: Math.round(waitedMs) + planned.afterMs };
}

/** An edit may have replaced a trigger, and left the target `event` behind. */
const namesNoNode = (after: Trigger | undefined): boolean =>
  after === undefined || after.event === 'answers';

function repairOnce(scenario: Scenario, events: RecordedEvents): Scenario {
  const ids = new Set(scenario.faults.map(({ id }) => id));
  const references = referencesOf(scenario);
  const awaited = new Set(references.map(({ after }) => awaitedFaultOf(after)));
  const isDangling = (after: Trigger | undefined): boolean =>
    awaitedFaultOf(after) !== undefined && !ids.has(awaitedFaultOf(after));
  const isUnused = (id: string | undefined): boolean => id !== undefined && !awaited.has(id);
  const needsRepair = references.some(
    ({ after, target, fault }) =>
      isDangling(after) || isUnused(fault?.id) || (target === 'event' && namesNoNode(after)),
  );
  if (!needsRepair) return scenario;
  const faults = scenario.faults.flatMap((fault): Fault | [] => {
    const { id, ...anonymous } = fault;
    const { after } = fault;
    if (isDangling(after)) return faultAtFixedTime(fault, events) ?? [];
    if (targetOf(fault) === 'event' && namesNoNode(after))
      return { ...withoutTrigger(fault), ...(after && { after }) };
    return isUnused(id) ? anonymous : fault;
  });
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.flatMap((planned): PlannedOperation | [] => {
      const { node, ...unaimed } = planned;
      if (isDangling(planned.after)) return operationAtFixedTime(planned, plan, events) ?? [];
      return node === 'event' && namesNoNode(planned.after) ? unaimed : planned;
    }),
  }));
  return { ...scenario, clients, faults };
}

/**
 * Makes an edited scenario valid again. A part that waits for a removed fault gets its recorded time and
 * node, or is removed if it never started. Unused IDs disappear. A valid scenario without them is returned
 * itself.
 */
export function withValidReferences(scenario: Scenario, events: RecordedEvents): Scenario {
  const repaired = repairOnce(scenario, events);
  return repaired === scenario ? scenario : withValidReferences(repaired, events);
}

/** Replaces the faults of a scenario. The parts that wait for the old ones start as they did in `run`. */
export const withFaults = (
  scenario: Scenario,
  faults: readonly Fault[],
  run: EventObservations,
): Scenario => withValidReferences({ ...scenario, faults }, recordedEventsOf(scenario, run));

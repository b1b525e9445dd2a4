// Checks the parts of a scenario that refer to an event or to another fault.

import type { Fault, Target, Trigger } from '../faults/fault.ts';
import {
  awaitedFaultOf,
  isLateTurn,
  isServerEvent,
  releaseTriggerOf,
  stopPointOf,
  targetOf,
} from '../faults/fault.ts';
import type { Scenario } from './scenario.ts';
import type { RejectField } from './schema-parts.ts';

type Parts = Pick<Scenario, 'clients' | 'faults'>;

/** The trigger and the target of a fault or operation. */
export interface Reference {
  readonly path: readonly PropertyKey[];
  readonly after: Trigger | undefined;
  readonly target: Target | null;
  readonly targetPath: readonly PropertyKey[];
  /** Absent for an operation. */
  readonly fault?: Fault;
}

function targetFieldOf(fault: Fault): string[] {
  if (fault.kind === 'partition') return ['shape', 'target'];
  return 'perMille' in fault ? ['only', 'target'] : ['target'];
}

/** Lists the faults, and then the operations that have a trigger or a node. */
export function referencesOf({ faults, clients }: Parts): Reference[] {
  const ofFaults = faults.map((fault, index): Reference => {
    const path = ['faults', index];
    const targetPath = [...path, ...targetFieldOf(fault)];
    return { path, after: fault.after, target: targetOf(fault), targetPath, fault };
  });
  const ofOperations = clients.flatMap(({ operations }, client) =>
    operations.flatMap(({ after, node }, index): Reference | [] => {
      if (after === undefined && node === undefined) return [];
      const path = ['clients', client, 'operations', index];
      return { path, after, target: node ?? null, targetPath: [...path, 'node'] };
    }),
  );
  return [...ofFaults, ...ofOperations];
}

/** Returns whether a scenario has a trigger, a target or a `node` that only a run of servers can resolve. */
export const dependsOnEvents = (scenario: Parts): boolean =>
  referencesOf(scenario).some(
    ({ after, target, fault }) =>
      fault === undefined || target === 'event' || (after !== undefined && isServerEvent(after)),
  );

function waitsForItself(fault: Fault, byId: ReadonlyMap<string | undefined, Fault>): boolean {
  const seen = new Set<Fault>();
  let next = byId.get(awaitedFaultOf(fault.after));
  for (; next !== undefined && !seen.has(next); next = byId.get(awaitedFaultOf(next.after)))
    seen.add(next);
  return seen.has(fault);
}

/** Returns the reason why the target `event` names no node, or null if it names one. */
function whyNoNode({ after, fault }: Reference, source: Fault | undefined): string | null {
  if (after === undefined) return 'there is no `after`';
  if (after.event === 'answers') return 'the event answers has no node';
  if (source !== undefined && targetOf(source) === null)
    return `the fault "${String(source.id)}" has no target`;
  const ignoresTrigger = fault && (isLateTurn(fault) || stopPointOf(fault)?.firstStart);
  return ignoresTrigger ? 'a fault with `firstStart` or a later `turn` ignores `after`' : null;
}

/** Checks that IDs are unique, that no fault waits for an unknown one or for itself, and that `event` has a node. */
export function checkReferences(scenario: Parts, reject: RejectField): void {
  const byId = new Map<string | undefined, Fault>();
  scenario.faults.forEach((fault, index) => {
    if (byId.has(fault.id)) reject(['faults', index, 'id'], 'an `id` that no other fault has');
    else if (fault.id !== undefined) byId.set(fault.id, fault);
  });
  for (const reference of referencesOf(scenario)) {
    const { path, after, target, targetPath, fault } = reference;
    const id = awaitedFaultOf(after);
    if (id !== undefined && !byId.has(id))
      reject([...path, 'after', 'fault'], 'the `id` of a fault in this scenario');
    else if (fault !== undefined && waitsForItself(fault, byId))
      reject([...path, 'after', 'fault'], 'a fault that does not wait for this one');
    const reason = target === 'event' ? whyNoNode(reference, byId.get(id)) : null;
    if (reason !== null) reject(targetPath, `a target other than event, because ${reason}`);
  }
}

/** Rejects the triggers, targets and fields that only servers support. */
export function rejectServerFields(scenario: Parts, reject: RejectField): void {
  const because = 'because only servers support it';
  for (const { path, after, target, targetPath, fault } of referencesOf(scenario)) {
    const triggers = { after, until: fault && releaseTriggerOf(fault) };
    for (const [field, trigger] of Object.entries(triggers))
      if (trigger !== undefined && isServerEvent(trigger))
        reject([...path, field, 'event'], `an event other than ${trigger.event}, ${because}`);
    if (fault === undefined && target !== null) reject(targetPath, `no \`node\`, ${because}`);
    else if (target === 'follower' || target === 'event')
      reject(targetPath, `a target other than ${target}, ${because}`);
    if (fault?.kind === 'drop' && fault.connections !== undefined)
      reject([...path, 'connections'], `no \`connections\`, ${because}`);
  }
}

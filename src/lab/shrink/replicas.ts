// Renumbers the replicas that faults and triggers refer to, for use when the cluster shrinks or two
// replicas are swapped.

import type { FaultDescriptors, ReplicaMapping } from '../faults/descriptor.ts';
import type { Fault, Faults, Trigger } from '../faults/fault.ts';
import { remapTarget } from '../faults/replica-faults.ts';
import type { ClientPlan, Scenario } from '../scenario/scenario.ts';

export function remapTrigger(after: Trigger, { name }: ReplicaMapping): Trigger {
  if (!('replica' in after) || after.replica === undefined) return after;
  return { ...after, replica: name(after.replica) };
}

/** Renumbers the kind-specific fields of a fault. A fault without a descriptor is unchanged. */
function remapFaultFields<Kind extends keyof Faults>(
  fault: Faults[Kind] & { readonly kind: Kind },
  mapping: ReplicaMapping,
  descriptors: FaultDescriptors,
): Fault {
  return { ...fault, ...descriptors[fault.kind]?.renamed(fault, mapping) } as Fault;
}

function remapFault(
  original: Fault,
  mapping: ReplicaMapping,
  descriptors: FaultDescriptors,
): Fault {
  const { after } = original;
  const fault =
    after === undefined ? original : { ...original, after: remapTrigger(after, mapping) };
  return remapFaultFields(fault, mapping, descriptors);
}

function remapClient(plan: ClientPlan, mapping: ReplicaMapping): ClientPlan {
  const operations = plan.operations.map((planned) => {
    const { after, node } = planned;
    return {
      ...planned,
      ...(after && { after: remapTrigger(after, mapping) }),
      ...(node !== undefined && { node: remapTarget(node, mapping) }),
    };
  });
  return { ...plan, operations };
}

/**
 * Returns the clients and faults with their replicas renumbered. Each client's `firstReplica` is
 * unchanged.
 */
export function remapReplicas(
  { clients, faults }: Pick<Scenario, 'clients' | 'faults'>,
  mapping: ReplicaMapping,
  descriptors: FaultDescriptors,
): Pick<Scenario, 'clients' | 'faults'> {
  return {
    clients: clients.map((plan) => remapClient(plan, mapping)),
    faults: faults.map((fault) => remapFault(fault, mapping, descriptors)),
  };
}

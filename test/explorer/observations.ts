// Records the effects that cluster-wide invariants depend on. Each replica has an unordered set of
// observations, so the set belongs to the state and not to the path that led there. The invariants
// are checked against all sets at once. Observations are never removed, so a violation persists and
// the order of independent observations does not matter.

import type { ReplicaId } from '../../src/kvpaxos/protocol/ids.ts';
import { slotAt } from '../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../src/kvpaxos/protocol/message.ts';
import type { InvariantId } from '../../src/kvpaxos/replica/invariants.ts';
import { newInvariants, observeStep } from '../../src/kvpaxos/replica/invariants.ts';
import type { Effect } from '../../src/kvpaxos/replica/io.ts';

/**
 * A violated invariant, an exception in replica code (`crash`) or a non-linearizable history
 * (`history`).
 */
export interface ExplorerViolation {
  readonly id: InvariantId | 'crash' | 'history';
  readonly detail: string;
}

export type Observation = Effect & {
  readonly kind: 'lead' | 'self' | 'decide' | 'apply' | 'install' | 'configure';
};

const messageObservation = (message: PeerMessage): Observation => ({ kind: 'self', message });

function observationsOfMessage(message: PeerMessage): Observation[] {
  if (message.kind === 'accept') {
    const { ballot, entries } = message;
    const decidedUpTo = slotAt(0);
    return entries.map((entry) =>
      messageObservation({ kind: 'accept', ballot, entries: [entry], decidedUpTo }),
    );
  }
  if (message.kind !== 'accepted') return [];
  const { ballot, life, slots } = message;
  return slots.map((slot) => messageObservation({ kind: 'accepted', ballot, life, slots: [slot] }));
}

/**
 * Returns the observations to record for an effect. A batched message yields one observation per
 * slot.
 */
export function observationsOf(effect: Effect): readonly Observation[] {
  switch (effect.kind) {
    case 'send':
    case 'self':
      return observationsOfMessage(effect.message);
    case 'lead':
    case 'decide':
    case 'apply':
    case 'install':
    case 'configure':
      return [effect];
    case 'persist':
    case 'rewrite':
    case 'save-snapshot':
    case 'reply':
    case 'timer':
    case 'halt':
    case 'live':
    case 'follow':
    case 'mark':
      return [];
  }
}

/**
 * Orders observations so that the monitor sees each one after those it depends on, such as
 * proposals before acceptances.
 */
function rank(observation: Observation): number {
  switch (observation.kind) {
    case 'configure':
      return 0;
    case 'lead':
      return 1;
    case 'self':
      return observation.message.kind === 'accept' ? 2 : 3;
    case 'decide':
      return 4;
    case 'install':
      return 5 + 2 * observation.slot;
    case 'apply':
      return 6 + 2 * observation.slot;
  }
}

/**
 * The invariants that span several replicas. Single-replica invariants depend on step order and are
 * checked as each replica steps.
 */
const CLUSTER_INVARIANTS: ReadonlySet<InvariantId> = new Set([
  'chosen-once',
  'one-proposal-a-ballot',
  'same-state',
  'one-configuration',
]);

/** Returns the cluster-wide invariant violations. `observations` is indexed by replica ID. */
export function checkClusterInvariants(
  observations: readonly ReadonlyMap<string, Observation>[],
): ExplorerViolation[] {
  const invariants = newInvariants(observations.length);
  const all = observations.flatMap((own, replica) =>
    [...own.values()].map((observation) => ({
      replica: replica as ReplicaId,
      observation,
      rank: rank(observation),
    })),
  );
  all.sort((left, right) => left.rank - right.rank);
  const violations = new Map<string, ExplorerViolation>();
  for (const { replica, observation } of all) {
    const violation = observeStep(invariants, replica, [observation]);
    if (violation === null || !CLUSTER_INVARIANTS.has(violation.id)) continue;
    const detail = `r${String(replica)} ${violation.detail}`;
    if (!violations.has(violation.id)) violations.set(violation.id, { id: violation.id, detail });
  }
  return [...violations.values()];
}

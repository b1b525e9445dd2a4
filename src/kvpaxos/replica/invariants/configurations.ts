// Checks that replicas agree on each configuration and that configuration changes match the
// operators' requests.

import type { Change, Configuration } from '../../protocol/configuration.ts';
import {
  majority,
  validateConfiguration,
  sameConfiguration,
} from '../../protocol/configuration.ts';
import type { ReplicaId } from '../../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../protocol/message.ts';
import type { InvariantResult, Invariants } from './tracking.ts';

export function onConfigure(
  invariants: Invariants,
  replica: ReplicaId,
  configuration: Configuration,
): InvariantResult {
  if (invariants.earlyWarning !== null)
    invariants.earlyWarning.currentConfigurations[replica] = configuration;
  const problem = validateConfiguration(configuration);
  const name = `configuration ${String(configuration.number)}`;
  if (problem !== null)
    return { id: 'one-configuration', detail: `adopts invalid ${name}: ${problem}` };
  const known = invariants.configurations[configuration.number];
  invariants.configurations[configuration.number] ??= configuration;
  if (known === undefined || sameConfiguration(known, configuration)) return null;
  return {
    id: 'one-configuration',
    detail: `disagrees with other replicas about the contents of ${name}`,
  };
}

interface Membership {
  readonly voters: readonly number[];
  readonly phase1: number;
  readonly phase2: number;
}

const membershipOf = ({ voters, phase1, phase2 }: Configuration): Membership => {
  return { voters: voters.map(({ replica }) => replica), phase1, phase2 };
};

const withMajorityQuorums = (voters: readonly number[]): Membership => {
  const size = majority(voters.length);
  return { voters, phase1: size, phase2: size };
};

/**
 * Returns the expected voters and quorum sizes after `change`, computed independently of the
 * replica's code.
 */
function membershipAfter(before: Membership, change: Change): Membership {
  const without = (id: ReplicaId): number[] => before.voters.filter((voter) => voter !== id);
  switch (change.kind) {
    case 'add':
      return withMajorityQuorums([...without(change.replica), change.replica]);
    case 'remove':
      return withMajorityQuorums(without(change.replica));
    case 'replace': {
      const rest = without(change.remove).filter((voter) => voter !== change.add);
      return withMajorityQuorums([...rest, change.add]);
    }
    case 'set':
      return withMajorityQuorums(change.voters);
    case 'quorums':
      return { ...before, phase1: change.phase1, phase2: change.phase2 };
    case 'transfer':
      return before;
  }
}

function isSame(left: Membership, right: Membership): boolean {
  return (
    left.phase1 === right.phase1 &&
    left.phase2 === right.phase2 &&
    left.voters.length === right.voters.length &&
    left.voters.every((voter) => right.voters.includes(voter))
  );
}

const formatMembership = ({ voters, phase1, phase2 }: Membership): string =>
  `voters ${[...voters].sort((left, right) => left - right).join(', ')} with quorums of ${String(phase1)} and ${String(phase2)}`;

/**
 * Checks a proposed configuration. Unless an operator requested it, it must keep the voters and
 * quorum sizes, and may only update a voter's generation or the format version.
 */
export function onConfigurationProposed(
  { earlyWarning, configurations }: Invariants,
  next: Configuration,
): InvariantResult {
  const before = configurations[next.number - 1];
  if (earlyWarning === null || before === undefined) return null;
  if (sameConfiguration({ ...before, number: next.number }, next)) {
    return { id: 'change-as-asked', detail: 'proposes a configuration that changes nothing' };
  }
  const membership = membershipOf(next);
  const isRequested = [...earlyWarning.changes.values()].some((change) =>
    isSame(membershipAfter(membershipOf(before), change), membership),
  );
  if (isRequested || isSame(membershipOf(before), membership)) return null;
  const detail = `proposes an unrequested change from ${formatMembership(membershipOf(before))} to ${formatMembership(membership)}`;
  return { id: 'change-as-asked', detail };
}

const requestKey = ({ client, request }: Pick<ClientMessage, 'client' | 'request'>): string =>
  `${String(client)}.${String(request)}`;

export function onChangeRequested(
  { earlyWarning }: Invariants,
  message: ClientMessage & { readonly kind: 'change' },
): void {
  earlyWarning?.changes.set(requestKey(message), message.change);
}

/** Checks that a change confirmed to an operator was actually made. */
export function onChangeConfirmed(
  { earlyWarning }: Invariants,
  replica: ReplicaId,
  message: ClientReply & { readonly kind: 'changed' },
): InvariantResult {
  const change = earlyWarning?.changes.get(requestKey(message));
  const configuration = earlyWarning?.currentConfigurations[replica];
  if (earlyWarning === null || change === undefined || configuration === undefined) return null;
  if (change.kind === 'transfer') {
    if (change.to === replica || earlyWarning.transferTargets[replica] === change.to) return null;
    const detail = `confirms a leadership transfer to r${String(change.to)} without sending the transfer message`;
    return { id: 'change-as-asked', detail };
  }
  const membership = membershipOf(configuration);
  if (isSame(membershipAfter(membership, change), membership)) return null;
  const detail = `confirms a change that is missing from its configuration (${formatMembership(membership)})`;
  return { id: 'change-as-asked', detail };
}

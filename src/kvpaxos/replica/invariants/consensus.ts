// Checks the Paxos invariants. Determines the chosen commands by observing every promise, proposal
// and acceptance.

import type { Ballot } from '../../protocol/ballot.ts';
import { compareBallots, formatBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import { sameCommand } from '../../protocol/command.ts';
import type { Configuration } from '../../protocol/configuration.ts';
import { isVoter, readQuorum } from '../../protocol/configuration.ts';
import type { ReplicaId, Slot } from '../../protocol/ids.ts';
import { replicaId } from '../../protocol/ids.ts';
import type { PeerMessage } from '../../protocol/message.ts';
import { onConfigurationProposed } from './configurations.ts';
import type { InvariantResult, Invariants, Proposal, TrackedReplica } from './tracking.ts';
import { showCommand } from './tracking.ts';

function onProposed(
  invariants: Invariants,
  message: PeerMessage & { readonly kind: 'accept' },
): InvariantResult {
  if (invariants.lastProposed === message) return null;
  invariants.lastProposed = message;
  for (const { slot, command } of message.entries) {
    const proposals = invariants.proposals[slot] ?? [];
    if (proposals.length === 0) invariants.proposals[slot] = proposals;
    const existing = proposals.find(({ ballot }) => compareBallots(ballot, message.ballot) === 0);
    if (existing === undefined) {
      const configuration = invariants.ballotConfigurations.get(formatBallot(message.ballot));
      proposals.push({ ballot: message.ballot, configuration, command, acceptors: [] });
      const violation =
        command.kind === 'configure'
          ? onConfigurationProposed(invariants, command.configuration)
          : null;
      if (violation !== null) return violation;
      continue;
    }
    if (!sameCommand(existing.command, command)) {
      const detail = `proposes both ${showCommand(existing.command)} and ${showCommand(command)} for slot ${String(slot)} in ballot ${formatBallot(message.ballot)}`;
      return {
        id: 'one-proposal-a-ballot',
        detail,
        subject: { slot, ballots: [formatBallot(message.ballot)] },
      };
    }
  }
  return null;
}

/**
 * Counts the voters that accepted the proposal. A replica that lost its disk is a new acceptor, so
 * it counts only if the configuration lists its new generation number.
 */
function votesFor(configuration: Configuration, { acceptors }: Proposal): number {
  let count = 0;
  acceptors.forEach((life, replica) => {
    if (life !== undefined && isVoter(configuration, replicaId(replica), life)) count++;
  });
  return count;
}

/** Returns whether a phase 2 quorum accepted the proposal. */
function isChosen(proposal: Proposal): boolean {
  const { configuration } = proposal;
  return configuration !== undefined && votesFor(configuration, proposal) >= configuration.phase2;
}

/**
 * Returns whether the voters that accepted the proposal intersect every phase 1 quorum, which is
 * sufficient for safety.
 */
function isSafe(proposal: Proposal): boolean {
  const { configuration } = proposal;
  return (
    configuration !== undefined && votesFor(configuration, proposal) >= readQuorum(configuration)
  );
}

function onAccepted(
  invariants: Invariants,
  replica: ReplicaId,
  message: PeerMessage & { readonly kind: 'accepted' },
): InvariantResult {
  for (const slot of message.slots) {
    const proposal = invariants.proposals[slot]?.find(
      ({ ballot }) => compareBallots(ballot, message.ballot) === 0,
    );
    if (proposal === undefined) continue;
    proposal.acceptors[replica] = message.life;
    if (!isChosen(proposal)) continue;
    const violation = onChosen(invariants, slot, proposal.command);
    if (violation !== null) return violation;
  }
  return null;
}

function onChosen(invariants: Invariants, slot: Slot, command: Command): InvariantResult {
  const before = invariants.chosen[slot];
  if (before === undefined) invariants.chosen[slot] = command;
  if (before === undefined || sameCommand(before, command)) return null;
  const detail = `chooses ${showCommand(command)} for slot ${String(slot)}, but ${showCommand(before)} was already chosen`;
  return { id: 'chosen-once', detail, subject: { slot } };
}

function onPromised(tracked: TrackedReplica, ballot: Ballot): InvariantResult {
  if (compareBallots(ballot, tracked.promised) >= 0) {
    tracked.promised = ballot;
    return null;
  }
  const detail = `votes for ballot ${formatBallot(ballot)} after promising the higher ballot ${formatBallot(tracked.promised)}`;
  return {
    id: 'promise-kept',
    detail,
    subject: { ballots: [formatBallot(ballot), formatBallot(tracked.promised)] },
  };
}

/** Checks that a replica does not acknowledge a heartbeat whose ballot is below its promise. */
function onHeartbeatResponse(
  { earlyWarning }: Invariants,
  { promised }: TrackedReplica,
  ballot: Ballot,
): InvariantResult {
  if (earlyWarning === null || compareBallots(ballot, promised) >= 0) return null;
  const detail = `acknowledges a heartbeat of ballot ${formatBallot(ballot)} after promising the higher ballot ${formatBallot(promised)}`;
  return {
    id: 'promise-kept',
    detail,
    subject: { ballots: [formatBallot(ballot), formatBallot(promised)] },
  };
}

/** Checks a message that a replica sends to a peer or to itself. */
export function onMessage(
  invariants: Invariants,
  replica: ReplicaId,
  to: ReplicaId,
  message: PeerMessage,
): InvariantResult {
  const tracked = invariants.watched[replica];
  if (tracked === undefined) return null;
  const { kind } = message;
  if (kind === 'accept') return onProposed(invariants, message);
  if (kind === 'promise') return onPromised(tracked, message.ballot);
  if (kind === 'heard') return onHeartbeatResponse(invariants, tracked, message.ballot);
  if (kind === 'transfer' && invariants.earlyWarning !== null) {
    invariants.earlyWarning.transferTargets[replica] = to;
  }
  if (kind !== 'accepted') return null;
  return onPromised(tracked, message.ballot) ?? onAccepted(invariants, replica, message);
}

export function onDecide(
  invariants: Invariants,
  replica: ReplicaId,
  slot: Slot,
  command: Command,
): InvariantResult {
  const tracked = invariants.watched[replica];
  if (tracked !== undefined) {
    tracked.decided[slot] = true;
    while (tracked.decided[tracked.firstUndecided] === true) tracked.firstUndecided++;
  }
  const { chosen, proposals } = invariants;
  const hasQuorum =
    chosen[slot] !== undefined ||
    proposals[slot]?.some(
      (proposal) => sameCommand(proposal.command, command) && isSafe(proposal),
    ) === true;
  // Treat every decided command as chosen, because the replica may return its result to a client
  // immediately.
  const violation = onChosen(invariants, slot, command);
  if (hasQuorum || invariants.earlyWarning === null) return violation;
  const detail = `decides ${showCommand(command)} for slot ${String(slot)}, which no quorum has accepted`;
  return { id: 'chosen-before-decided', detail, subject: { slot } };
}

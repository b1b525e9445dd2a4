// Retransmits proposals that a voter has not accepted. The voter may be down, so the leader sends
// only one batch per heartbeat, and sends the rest once the voter accepts that batch.

import type { Leader } from '../paxos/proposer.ts';
import { overdueProposals } from '../paxos/proposer.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { splitIntoBatches, commandUnits } from '../protocol/limits.ts';
import type { Entry } from '../protocol/message.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, send } from './outbox.ts';

/**
 * Large batches take longer to deliver, so each multiple of this size (in UTF-16 code units) adds
 * one heartbeat to the retransmission interval.
 */
const UNITS_PER_HEARTBEAT = 1 << 16;

function mayBeInFlight(leader: Leader, entries: readonly Entry[]): boolean {
  const [first] = entries;
  const age = first === undefined ? 0 : (leader.proposals.get(first.slot)?.age ?? 0);
  const units = entries.reduce((sum, { command }) => sum + commandUnits(command), 0);
  return age % (1 + Math.floor(units / UNITS_PER_HEARTBEAT)) > 0;
}

function overdueBatches({ replica }: Step, leader: Leader, peer: ReplicaId): Entry[][] {
  return splitIntoBatches(
    overdueProposals(leader, replica.rules, peer),
    replica.settings.batchUnits,
  );
}

function retransmit(step: Step, leader: Leader, peer: ReplicaId, entries: readonly Entry[]): void {
  recordCoverage(step, 'retransmitted');
  const decidedUpTo = step.replica.log.firstUndecided;
  send(step, peer, { kind: 'accept', ballot: leader.ballot, entries, decidedUpTo });
}

/** Retransmits the first batch of overdue proposals to `peer`. */
export function retransmitFirstBatch(step: Step, leader: Leader, peer: ReplicaId): void {
  if (leader.proposals.size === 0) return;
  const [entries, rest] = overdueBatches(step, leader, peer);
  if (entries === undefined || mayBeInFlight(leader, entries)) return;
  retransmit(step, leader, peer, entries);
  const progress = leader.followers.get(peer);
  const last = rest === undefined ? undefined : entries.at(-1);
  if (progress !== undefined) progress.repeatedUpTo = last?.slot ?? null;
}

/**
 * Retransmits all remaining batches once `peer` has accepted the first batch. The leader's
 * in-flight limit bounds their size. The peer accepts no new proposals until it has them all, so at
 * one batch per heartbeat it would never catch up under load.
 */
export function retransmitRemaining(
  step: Step,
  leader: Leader,
  peer: ReplicaId,
  slots: readonly Slot[],
): void {
  const progress = leader.followers.get(peer);
  if (progress === undefined || progress.repeatedUpTo === null) return;
  if (!slots.includes(progress.repeatedUpTo)) return;
  progress.repeatedUpTo = null;
  for (const entries of overdueBatches(step, leader, peer)) retransmit(step, leader, peer, entries);
}

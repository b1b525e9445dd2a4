// Sends catch-up requests and responses. A lagging replica receives decided commands if the
// sender's log still has them, and a snapshot otherwise.

import { decidedFrom } from '../paxos/log.ts';
import type { Command } from '../protocol/command.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import { BATCH_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { LocalSettings } from '../protocol/cluster-settings.ts';
import type { Step } from './outbox.ts';
import { send, sendWhenDurable } from './outbox.ts';
import type { Replica } from './replica.ts';
import { requestSnapshotChunk, offerSnapshot, resumeSnapshot } from './snapshots.ts';

/** Returns the maximum number of decided commands in one message. */
export const catchUpBatch = ({ messageEntries = 64 }: LocalSettings): number => messageEntries;

function batchFrom({ log, settings }: Replica, fromSlot: Slot): Command[] {
  return decidedFrom(log, fromSlot, catchUpBatch(settings), scaleLimit(BATCH_UNITS, settings));
}

/** Requests the commands or snapshot chunks that this replica is missing from peer `from`. */
export function requestCatchUp(step: Step, from: ReplicaId): void {
  const { configuration, log } = step.replica;
  if (resumeSnapshot(step, from)) return;
  if (configuration === null) requestSnapshotChunk(step, from);
  else send(step, from, { kind: 'catch-up', fromSlot: log.firstUndecided });
}

/**
 * Sends a batch of decided commands starting at `fromSlot`, or a snapshot if that slot was
 * compacted.
 */
export function sendDecided(step: Step, to: ReplicaId, fromSlot: Slot): void {
  const { log, highestRound } = step.replica;
  if (fromSlot < log.base) {
    offerSnapshot(step, to, fromSlot);
    return;
  }
  const commands = batchFrom(step.replica, fromSlot);
  if (commands.length === 0) return;
  const decidedUpTo = log.firstUndecided;
  send(step, to, { kind: 'decided', fromSlot, commands, decidedUpTo, round: highestRound });
}

/**
 * Sends recent decisions to a lagging replica whose log position is unknown. Sends the whole log if
 * it fits in one message. Otherwise sends only the last decision, so that the receiver notices the
 * gap and requests the slots it needs.
 */
export function sendLatestDecisions(step: Step, to: ReplicaId): void {
  const { base, firstUndecided } = step.replica.log;
  if (base >= firstUndecided) {
    offerSnapshot(step, to, slotAt(0));
    return;
  }
  const { length } = batchFrom(step.replica, base);
  sendDecided(step, to, base + length < firstUndecided ? slotAt(firstUndecided - 1) : base);
}

/**
 * Reports this non-voting replica's log position to all peers, so that they send the missing
 * commands and the leader knows when the replica has caught up.
 */
export function broadcastJoin(step: Step): void {
  const { replica } = step;
  const { life, software, peers, log } = replica;
  const join = { kind: 'join', life, fromSlot: log.nextToApply, software } as const;
  for (const peer of peers) sendWhenDurable(step, peer, join);
  const nextPeer = peers[replica.peerCursor++ % peers.length];
  // An empty replica must request a snapshot from one peer. Peers do not send it unprompted,
  // because each would send a full copy.
  if (nextPeer !== undefined && log.nextToApply === 0) requestCatchUp(step, nextPeer);
}

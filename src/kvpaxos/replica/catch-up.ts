// Handles catch-up messages: decided commands, snapshot chunks and progress reports from non-voting
// members.

import type { ReplicaId } from '../protocol/ids.ts';
import { slotAt } from '../protocol/ids.ts';
import type { PeerMessage } from '../protocol/message.ts';
import { stepDown } from './campaign.ts';
import { applyDecided, learn } from './learn.ts';
import { endTermIfReconfigured, isRecent, readmit } from './membership.ts';
import { requestCatchUp, sendDecided } from './send-catch-up.ts';
import type { Step } from './outbox.ts';
import { recordCoverage } from './outbox.ts';
import { serveFollowerReads } from './reads.ts';
import { isServing } from './replica.ts';
import { onSnapshot } from './snapshots.ts';

type MessageOf<Kind extends PeerMessage['kind']> = PeerMessage & { readonly kind: Kind };

/**
 * Learns and applies decided commands from a peer, and requests more if this replica is still
 * behind.
 */
export function onDecided(step: Step, from: ReplicaId, message: MessageOf<'decided'>): void {
  const { replica } = step;
  const before = replica.log.firstUndecided;
  replica.highestRound = replica.rules.roundAfter(replica.highestRound, message.round);
  let isSuperseded = false;
  message.commands.forEach((command, index) => {
    const outcome = learn(step, slotAt(message.fromSlot + index), command);
    isSuperseded ||= outcome === 'overtaken';
  });
  if (isSuperseded) stepDown(step);
  applyDecided(step);
  endTermIfReconfigured(step);
  const { firstUndecided } = replica.log;
  if (firstUndecided > before) recordCoverage(step, 'caught-up');
  else if (!replica.rules.showsGap(message.fromSlot, firstUndecided)) return;
  if (firstUndecided < message.decidedUpTo) requestCatchUp(step, from);
}

/**
 * Handles a snapshot chunk. Once the snapshot is installed, applies the decided commands that
 * follow it.
 */
export function onSnapshotChunk(step: Step, from: ReplicaId, message: MessageOf<'snapshot'>): void {
  const { replica } = step;
  const before = replica.log.nextToApply;
  const hadState = replica.configuration !== null;
  onSnapshot(step, from, message);
  if (hadState && replica.log.nextToApply === before) return;
  if (replica.configuration === null) return;
  // A leader must step down, because its pending proposals are for slots that other replicas have
  // already decided.
  if (replica.role.kind === 'leader') stepDown(step);
  serveFollowerReads(step);
  applyDecided(step);
  endTermIfReconfigured(step);
  // No heartbeat prompts a non-voter, and under load the sender soon compacts the next slots.
  if (!isServing(replica) && message.header.slot > 0) requestCatchUp(step, from);
}

/**
 * Records the progress of a non-voting member, sends it missing commands and readmits it as a voter
 * if it is eligible.
 */
export function onJoin(step: Step, from: ReplicaId, message: MessageOf<'join'>): void {
  const { replica } = step;
  const { life, fromSlot, software } = message;
  const shouldSend = fromSlot > 0 || replica.log.base === 0;
  if (fromSlot < replica.log.firstUndecided && shouldSend) sendDecided(step, from, fromSlot);
  // Under load, a member is always one report behind. It has caught up when one interval between
  // reports was enough to fetch all that it lacked (Ongaro, Consensus, 2014, 4.2.1).
  const previous = replica.joiners.get(from);
  const localSlot = replica.log.firstUndecided;
  const isNextRound = previous?.life === life && isRecent(step, previous.heardAtMs);
  const targetSlot = isNextRound ? previous.localSlot : localSlot;
  const heardAtMs = step.nowMs;
  replica.joiners.set(from, { life, fromSlot, localSlot, targetSlot, software, heardAtMs });
  readmit(step, from);
}

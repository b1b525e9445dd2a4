// Proposals that a voter has not accepted are sent again: one message with a heartbeat, since the voter may be
// gone, and all the rest once it has accepted that.

import type { Leader } from '../paxos/proposer.ts';
import { overdueFor } from '../paxos/proposer.ts';
import type { ReplicaId, Slot } from '../protocol/ids.ts';
import { batchesOf, unitsOf } from '../protocol/limits.ts';
import type { Entry } from '../protocol/message.ts';
import type { Step } from './outbox.ts';
import { mark, send } from './outbox.ts';

/** What weighs this much is sent again every other heartbeat, and so on: it takes its time. */
const SLOW_UNITS = 1 << 16;

function isOnItsWay(leader: Leader, entries: readonly Entry[]): boolean {
  const [first] = entries;
  const age = first === undefined ? 0 : (leader.proposals.get(first.slot)?.age ?? 0);
  const units = entries.reduce((sum, { command }) => sum + unitsOf(command), 0);
  return age % (1 + Math.floor(units / SLOW_UNITS)) > 0;
}

function overdueBatches({ replica }: Step, leader: Leader, peer: ReplicaId): Entry[][] {
  return batchesOf(overdueFor(leader, replica.rules, peer), replica.settings.batchUnits);
}

function sendAgain(step: Step, leader: Leader, peer: ReplicaId, entries: readonly Entry[]): void {
  mark(step, 'retransmitted');
  const decidedUpTo = step.replica.log.firstUndecided;
  send(step, peer, { kind: 'accept', ballot: leader.ballot, entries, decidedUpTo });
}

/** Sends a voter again what it has not accepted, as much as makes a message. */
export function repeatTo(step: Step, leader: Leader, peer: ReplicaId): void {
  const [entries, rest] = overdueBatches(step, leader, peer);
  if (entries === undefined || isOnItsWay(leader, entries)) return;
  sendAgain(step, leader, peer, entries);
  const voice = leader.voices.get(peer);
  const last = rest === undefined ? undefined : entries.at(-1);
  if (voice !== undefined) voice.repeatedUpTo = last?.slot ?? null;
}

/**
 * A voter has accepted `slots`. The rest goes at once, and is no more than a leader has in flight: the voter takes
 * nothing new before it has all of it, so with a message a heartbeat it would stay behind busy clients for ever.
 */
export function repeatRest(
  step: Step,
  leader: Leader,
  peer: ReplicaId,
  slots: readonly Slot[],
): void {
  const voice = leader.voices.get(peer);
  if (voice === undefined || voice.repeatedUpTo === null) return;
  if (!slots.includes(voice.repeatedUpTo)) return;
  voice.repeatedUpTo = null;
  for (const entries of overdueBatches(step, leader, peer)) sendAgain(step, leader, peer, entries);
}

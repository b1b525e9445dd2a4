// Tracks the promises and acceptances that each replica has sent, to detect when its recovered disk
// or a later message contradicts them.

import { joinWithAnd, slotNames } from './names.ts';
import type { Ballot, Effect, EffectOf, ReplicaEntry } from './traces.ts';
import { ballotName, isBelow, sentPeerMessages } from './traces.ts';

type Start = ReplicaEntry['input'] & { readonly kind: 'start' };
type Records = Start['disk']['records'];

/**
 * The promises, acceptances and heartbeat acknowledgments that an acceptor has sent. They are reset
 * when the replica rejoins as a new acceptor.
 */
interface AcceptorCommitments {
  life: number;
  promised: { readonly ballot: Ballot; readonly atMs: number } | null;
  /** The ballot of the last heartbeat that the acceptor acknowledged. */
  heard: Ballot | null;
  /** The ballot of the latest acceptance for each slot. */
  readonly accepted: Map<number, Ballot>;
}

/** Acceptor commitments, keyed by replica ID. */
export type Commitments = Map<number, AcceptorCommitments>;

export function newCommitments(): Commitments {
  return new Map();
}

function commitmentsOf(commitments: Commitments, replica: number): AcceptorCommitments {
  const existing = commitments.get(replica);
  if (existing !== undefined) return existing;
  const fresh: AcceptorCommitments = { life: 0, promised: null, heard: null, accepted: new Map() };
  commitments.set(replica, fresh);
  return fresh;
}

function raisePromise(acceptor: AcceptorCommitments, ballot: Ballot, atMs: number): void {
  const { promised } = acceptor;
  if (promised === null || isBelow(promised.ballot, ballot)) acceptor.promised = { ballot, atMs };
}

function startGeneration(acceptor: AcceptorCommitments, { life }: EffectOf<'live'>): void {
  if (acceptor.life === life) return;
  Object.assign(acceptor, { life, promised: null, heard: null });
  acceptor.accepted.clear();
}

/**
 * Records the promises, acceptances and heartbeat acknowledgments that a replica sends in a step.
 */
export function recordCommitments(commitments: Commitments, entry: ReplicaEntry): void {
  const acceptor = commitmentsOf(commitments, entry.replica);
  for (const effect of entry.effects) if (effect.kind === 'live') startGeneration(acceptor, effect);
  for (const message of sentPeerMessages(entry)) {
    if (message.kind === 'promise') raisePromise(acceptor, message.ballot, entry.atMs);
    if (message.kind === 'heard') acceptor.heard = message.ballot;
    if (message.kind !== 'accepted') continue;
    raisePromise(acceptor, message.ballot, entry.atMs);
    for (const slot of message.slots) acceptor.accepted.set(slot, message.ballot);
  }
}

/**
 * Describes a message in this step that breaks a promise made in the same acceptor generation.
 * Returns null if there is none.
 */
export function describeBrokenPromise(
  commitments: Commitments,
  entry: ReplicaEntry,
): string | null {
  const promised = commitments.get(entry.replica)?.promised ?? null;
  const startsGeneration = entry.effects.some((effect: Effect) => effect.kind === 'live');
  if (promised === null || startsGeneration) return null;
  for (const message of sentPeerMessages(entry)) {
    if (message.kind !== 'promise' && message.kind !== 'accepted') continue;
    if (!isBelow(message.ballot, promised.ballot)) continue;
    const ballot = ballotName(message.ballot);
    const action =
      message.kind === 'promise'
        ? `promises ballot ${ballot}`
        : `accepts ${slotNames(message.slots)} in ballot ${ballot}`;
    const earlierPromise = `at ${String(promised.atMs)} ms it promised ${ballotName(promised.ballot)}`;
    const isSameRound = message.ballot.round === promised.ballot.round;
    return `${action}, although ${earlierPromise}${isSameRound ? ', which has the same round' : ''}`;
  }
  return null;
}

function highestBallot(records: Records): Ballot | null {
  let found: Ballot | null = null;
  for (const record of records) {
    if (record.kind === 'identity') continue;
    if (found === null || isBelow(found, record.ballot)) found = record.ballot;
  }
  return found;
}

/** Returns the slots whose latest acceptance is missing from the disk records. */
function missingSlots({ accepted }: AcceptorCommitments, records: Records): number[] {
  const ballotsOnDisk = new Map<number, Ballot>();
  let base = 0;
  for (const record of records) {
    if (record.kind === 'identity') base = record.base;
    else if (record.kind !== 'promise') ballotsOnDisk.set(record.slot, record.ballot);
  }
  return [...accepted].flatMap(([slot, ballot]) => {
    const ballotOnDisk = ballotsOnDisk.get(slot);
    return slot >= base && (ballotOnDisk === undefined || isBelow(ballotOnDisk, ballot))
      ? [slot]
      : [];
  });
}

/**
 * Describes the promises and acceptances that a replica sent but that are missing from its disk
 * after a restart. Returns null if nothing is missing, or if the disk is empty or belongs to
 * another acceptor generation.
 */
export function describeLostCommitments(
  commitments: Commitments,
  replica: number,
  records: Records,
  reads: string | undefined,
): string | null {
  const acceptor = commitments.get(replica);
  const life = records.findLast((record) => record.kind === 'identity')?.life;
  if (acceptor === undefined || life !== acceptor.life) return null;
  const highestOnDisk = highestBallot(records);
  const isMissing = (ballot: Ballot | undefined): ballot is Ballot => {
    return ballot !== undefined && (highestOnDisk === null || isBelow(highestOnDisk, ballot));
  };
  const promised = acceptor.promised?.ballot;
  const slots = missingSlots(acceptor, records).sort((left, right) => left - right);
  const parts = [
    ...(isMissing(promised) ? [`its promise of ${ballotName(promised)}`] : []),
    ...(slots.length > 0 ? [`its acceptance of ${slotNames(slots)}`] : []),
  ];
  if (parts.length > 0) return joinWithAnd(parts);
  const leaseBallot = acceptor.heard ?? undefined;
  // With lease reads enabled, acknowledging a heartbeat grants a lease.
  if (reads !== 'lease' || !isMissing(leaseBallot)) return null;
  return `ballot ${ballotName(leaseBallot)}, to which it granted a lease`;
}

// The Paxos acceptor, which tracks the promised ballot and the accepted proposals. Its handlers
// return records that the caller must make durable before sending the response.

import { assert } from '../../base/assert.ts';
import { deleteBelow } from '../../base/dense-map.ts';
import type { Ballot } from '../protocol/ballot.ts';
import { compareBallots, NO_BALLOT, sameBallot } from '../protocol/ballot.ts';
import type { Command } from '../protocol/command.ts';
import type { Slot } from '../protocol/ids.ts';
import { nextSlot, slotAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { Accepted, Entry, PeerMessage, AcceptanceReport } from '../protocol/message.ts';
import type { DurableRecord, RecoveredRecord } from '../protocol/record.ts';
import type { Rules } from './rules.ts';

export interface Acceptor {
  promised: Ballot;
  /**
   * Accepted proposals by slot. A command is null if its disk record was corrupted, so that only
   * the slot and ballot are known.
   */
  readonly accepted: Map<Slot, AcceptanceReport>;
  /** The number of entries in `accepted` whose command is null. */
  lost: number;
  /**
   * Acceptances below this slot were compacted, so the acceptor cannot make a promise that covers
   * them.
   */
  base: Slot;
  /** The first slot that this replica does not know to be decided. */
  openFrom: Slot;
  /** The total size of the accepted commands at or above `openFrom`, in UTF-16 code units. */
  openUnits: number;
  /**
   * Caches the gap-free range of slots accepted in the ballot of the latest accept message, to
   * avoid rescanning `accepted`. Null if the range is unknown.
   */
  contiguousRange: { readonly ballot: Ballot; readonly from: Slot; readonly end: Slot } | null;
  /**
   * Caches the slot up to which this replica has processed the decisions announced by the leader of
   * `ballot`. Without this cache, a lagging replica would rescan all its missing slots on every
   * message and be too busy to receive a snapshot.
   */
  learned?: { readonly ballot: Ballot; readonly upTo: Slot } | null;
}

/** The records to persist before responding, or `refused` if the acceptor rejects the ballot. */
export type AcceptorResult = readonly DurableRecord[] | 'refused';

function raisePromise(acceptor: Acceptor, ballot: Ballot): void {
  if (compareBallots(ballot, acceptor.promised) > 0) acceptor.promised = ballot;
}

/** Updates the counters for an acceptance that is added (`sign` 1) or removed (`sign` -1). */
function updateCounters(
  acceptor: Acceptor,
  { slot, command }: AcceptanceReport,
  sign: 1 | -1,
): void {
  if (command === null) acceptor.lost += sign;
  if (slot >= acceptor.openFrom) acceptor.openUnits += sign * commandUnits(command);
}

function storeAcceptance(acceptor: Acceptor, report: AcceptanceReport): void {
  const previous = acceptor.accepted.get(report.slot);
  if (previous !== undefined) updateCounters(acceptor, previous, -1);
  updateCounters(acceptor, report, 1);
  acceptor.accepted.set(report.slot, report);
  const { learned } = acceptor;
  if (learned && report.slot < learned.upTo)
    acceptor.learned = { ballot: learned.ballot, upTo: report.slot };
}

/**
 * A replica that lags by fewer slots than this rescans them all instead of using the `learned`
 * cache. The scan is cheap, and skipping it would change the number of rule calls that failure
 * explanations count.
 */
const LONG_GAP = 1024;

/**
 * Returns the slot at which to start scanning for new decisions when the leader of `ballot`
 * announces that all slots below `upTo` are decided. Records `upTo` as processed.
 */
export function firstToLearn(acceptor: Acceptor, ballot: Ballot, fromSlot: Slot, upTo: Slot): Slot {
  const { learned } = acceptor;
  const known = learned && sameBallot(learned.ballot, ballot) ? learned.upTo : fromSlot;
  acceptor.learned = { ballot, upTo: slotAt(Math.max(known, upTo)) };
  if (upTo - fromSlot < LONG_GAP) return fromSlot;
  const first = slotAt(Math.max(known, fromSlot));
  if (upTo - first <= acceptor.accepted.size) return first;
  // Only accepted slots can be learned. A restored log starts near slot 10^15, so a replica that
  // has no state could never scan its way up from slot 0.
  let lowest = upTo;
  for (const slot of acceptor.accepted.keys()) if (slot >= first && slot < lowest) lowest = slot;
  return lowest;
}

/**
 * Records that all slots below `slot` are decided, and subtracts their commands from `openUnits`.
 */
export function markDecidedBelow(acceptor: Acceptor, slot: Slot): void {
  const { accepted, openFrom } = acceptor;
  if (slot - openFrom <= accepted.size) {
    for (let at = openFrom; at < slot; at = nextSlot(at)) {
      acceptor.openUnits -= commandUnits(accepted.get(at)?.command ?? null);
    }
  } else {
    for (const report of accepted.values()) {
      const isClosed = report.slot >= openFrom && report.slot < slot;
      if (isClosed) acceptor.openUnits -= commandUnits(report.command);
    }
  }
  if (slot > openFrom) acceptor.openFrom = slot;
}

/**
 * Returns whether the total size of the commands accepted from `fromSlot` onward, decided or not,
 * exceeds `units`.
 */
export function acceptedSizeExceeds(acceptor: Acceptor, fromSlot: Slot, units: number): boolean {
  let sum = acceptor.openUnits;
  for (let at = fromSlot; at < acceptor.openFrom && sum <= units; at = nextSlot(at)) {
    sum += commandUnits(acceptor.accepted.get(at)?.command ?? null);
  }
  return sum > units;
}

/** Rebuilds the acceptor from its durable records. */
export function recoverAcceptor(records: readonly RecoveredRecord[]): Acceptor {
  const first = slotAt(0);
  const acceptor: Acceptor = {
    promised: NO_BALLOT,
    accepted: new Map(),
    lost: 0,
    base: first,
    openFrom: first,
    openUnits: 0,
    contiguousRange: null,
    learned: null,
  };
  for (const record of records) {
    if (record.kind === 'identity') {
      acceptor.base = record.base;
      continue;
    }
    raisePromise(acceptor, record.ballot);
    if (record.kind === 'promise') continue;
    const { slot, ballot } = record;
    const command = record.kind === 'acceptance' ? record.command : null;
    storeAcceptance(acceptor, { slot, ballot, command });
  }
  return acceptor;
}

/** Phase 1b: promises `ballot` if the rules allow it. */
export function handlePrepare(acceptor: Acceptor, rules: Rules, ballot: Ballot): AcceptorResult {
  if (!rules.mayPromise(acceptor.promised, ballot)) return 'refused';
  raisePromise(acceptor, ballot);
  return rules.promiseRecords(ballot);
}

/** Returns the acceptances at or above `fromSlot`, sorted by slot. */
export function acceptedFrom(acceptor: Acceptor, rules: Rules, fromSlot: Slot): AcceptanceReport[] {
  const reported: AcceptanceReport[] = [];
  for (const report of acceptor.accepted.values()) {
    const isRequested = report.slot >= fromSlot;
    if (report.command === null ? rules.reportsLost(isRequested) : isRequested)
      reported.push(report);
  }
  return reported.sort((left, right) => left.slot - right.slot);
}

function isAcceptedIn({ accepted }: Acceptor, slot: Slot, ballot: Ballot): boolean {
  const known = accepted.get(slot);
  return known !== undefined && sameBallot(known.ballot, ballot);
}

/** Returns whether a proposal of `ballot` may be accepted in the slot after `slot`. */
function mayFollow(acceptor: Acceptor, rules: Rules, slot: Slot, ballot: Ballot): boolean {
  return isAcceptedIn(acceptor, slot, ballot) || rules.mayAcceptBeyondGap(slot, acceptor.openFrom);
}

/**
 * Returns the entries that can be accepted without leaving a gap: every earlier slot must be
 * accepted in the same ballot or announced as decided. The leader retransmits the other entries.
 *
 * This ensures that when a slot is chosen, all earlier slots are chosen too. Otherwise a new leader
 * could inherit, below a chosen slot, a configuration that only a minority accepted. The quorums of
 * that configuration might not intersect the quorum that chose the later slot.
 */
export function contiguousEntries(
  acceptor: Acceptor,
  rules: Rules,
  { ballot, entries, decidedUpTo }: PeerMessage & { readonly kind: 'accept' },
): readonly Entry[] {
  const { contiguousRange } = acceptor;
  const isCached =
    contiguousRange !== null &&
    contiguousRange.from <= decidedUpTo &&
    contiguousRange.end > decidedUpTo &&
    sameBallot(contiguousRange.ballot, ballot);
  let end = isCached ? contiguousRange.end : decidedUpTo;
  const contiguous = entries.filter(({ slot }) => {
    while (end < slot && mayFollow(acceptor, rules, end, ballot)) end = nextSlot(end);
    if (slot === end) end = nextSlot(end);
    return slot < end;
  });
  acceptor.contiguousRange = { ballot, from: isCached ? contiguousRange.from : decidedUpTo, end };
  return contiguous;
}

/**
 * Phase 2b: accepts `entries` if the rules allow it. Entries already accepted in this ballot
 * produce no new record.
 */
export function handleAccept(
  acceptor: Acceptor,
  rules: Rules,
  ballot: Ballot,
  entries: readonly Entry[],
): AcceptorResult {
  if (!rules.mayAccept(acceptor.promised, ballot)) return 'refused';
  raisePromise(acceptor, ballot);
  const fresh: Accepted[] = [];
  let previous: AcceptanceReport | undefined;
  for (const { slot, command } of entries) {
    const known = acceptor.accepted.get(slot);
    const isKnown = known !== undefined && sameBallot(known.ballot, ballot);
    if (!isKnown || known.command === null) fresh.push({ slot, ballot, command });
    previous = known;
  }
  for (const accepted of fresh) storeAcceptance(acceptor, accepted);
  const last = entries.at(-1);
  if (last !== undefined) {
    truncate(acceptor, last.slot, rules.truncatesBeyond(last, ballot, previous));
  }
  assert(
    compareBallots(acceptor.promised, ballot) >= 0,
    'the accepted ballot must not exceed the promised ballot',
  );
  return rules.acceptanceRecords(fresh);
}

/**
 * Repairs a corrupted acceptance with the command decided for its slot. Returns null if the slot
 * needs no repair.
 *
 * Keeping the original ballot is safe. If that ballot proposed a different command, the decision
 * was made in a higher ballot, which every phase 1 quorum reports. If the original ballot is the
 * higher of the two, it proposed the decided command.
 */
export function repairAcceptance(
  acceptor: Acceptor,
  slot: Slot,
  command: Command,
): Accepted | null {
  const known = acceptor.accepted.get(slot);
  if (known === undefined || known.command !== null) return null;
  const repaired = { slot, ballot: known.ballot, command };
  storeAcceptance(acceptor, repaired);
  return repaired;
}

function discardWhere(
  acceptor: Acceptor,
  shouldDiscard: (report: AcceptanceReport) => boolean,
): void {
  acceptor.contiguousRange = null;
  // Most entries are removed, so reinserting the rest is faster than deleting entries individually.
  const all = [...acceptor.accepted.values()];
  acceptor.accepted.clear();
  for (const report of all) {
    if (shouldDiscard(report)) updateCounters(acceptor, report, -1);
    else acceptor.accepted.set(report.slot, report);
  }
}

/**
 * Discards the acceptances after slot `last` whose ballot is at most `upTo`. Does nothing if `upTo`
 * is null.
 */
function truncate(acceptor: Acceptor, last: Slot, upTo: Ballot | null): void {
  if (upTo === null) return;
  discardWhere(acceptor, ({ slot, ballot }) => slot > last && compareBallots(ballot, upTo) <= 0);
}

/** Discards the acceptances below `base`. Those slots must be decided and covered by a snapshot. */
export function discardAcceptedBelow(acceptor: Acceptor, base: Slot): void {
  // Only corrupted and undecided acceptances affect the counters. Skip the full scan when possible,
  // because visiting some 10,000 entries would delay every request.
  const affectsCounters = acceptor.lost > 0 || base > acceptor.openFrom;
  if (affectsCounters) discardWhere(acceptor, ({ slot }) => slot < base);
  else deleteBelow(acceptor.accepted, base);
  acceptor.contiguousRange = null;
  if (base > acceptor.base) acceptor.base = base;
}

/**
 * Returns the minimal records needed to rebuild the acceptor. The acceptor must have no corrupted
 * acceptances.
 */
export function liveRecords(acceptor: Acceptor): DurableRecord[] {
  const records: DurableRecord[] = [{ kind: 'promise', ballot: acceptor.promised }];
  for (const { slot, ballot, command } of acceptor.accepted.values()) {
    assert(command !== null, 'cannot rewrite a log that contains a corrupted acceptance');
    records.push({ kind: 'acceptance', slot, ballot, command });
  }
  return records;
}

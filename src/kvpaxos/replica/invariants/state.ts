// Checks that replicas apply slots in order, reach the same state and save correct snapshots.

import type { ReplicaId, Slot } from '../../protocol/ids.ts';
import type { Snapshot } from '../../protocol/snapshot.ts';
import { stateFromSnapshot } from '../snapshots.ts';
import type { InvariantResult, Invariants } from './tracking.ts';

/** Returns whether `digest` is the first of its slot, or differs only by an injected fault. */
function isExpected(
  { injectedDigest }: Invariants,
  expected: number | undefined,
  digest: number,
): boolean {
  if (expected === undefined || expected === digest) return true;
  return Math.abs((digest - expected) | 0) === Math.abs(injectedDigest);
}

export function onApply(
  invariants: Invariants,
  replica: ReplicaId,
  slot: Slot,
  digest: number,
): InvariantResult {
  const tracked = invariants.watched[replica];
  if (tracked === undefined) return null;
  if (slot !== tracked.nextToApply || slot >= tracked.firstUndecided) {
    const detail = `applies slot ${String(slot)} out of order (its first undecided slot is ${String(tracked.firstUndecided)})`;
    tracked.nextToApply = slot + 1;
    return { id: 'applied-past-decided', detail, subject: { slot } };
  }
  tracked.nextToApply = slot + 1;
  const before = invariants.digests[slot];
  if (before === undefined) invariants.digests[slot] = digest;
  if (isExpected(invariants, before, digest)) return null;
  const detail = `has a different state than other replicas after applying slot ${String(slot)}`;
  return { id: 'same-state', detail, subject: { slot } };
}

/**
 * Checks that an installed snapshot does not roll the replica back and matches the state of other
 * replicas at its slot.
 */
export function onInstall(
  invariants: Invariants,
  replica: ReplicaId,
  slot: Slot,
  digest: number,
): InvariantResult {
  const tracked = invariants.watched[replica];
  if (tracked === undefined) return null;
  const before = tracked.nextToApply;
  tracked.nextToApply = slot;
  tracked.firstUndecided = Math.max(tracked.firstUndecided, slot);
  while (tracked.decided[tracked.firstUndecided] === true) tracked.firstUndecided++;
  if (slot < before) {
    const detail = `installs a stale snapshot that rolls its state back from slot ${String(before)} to slot ${String(slot)}`;
    return { id: 'state-kept', detail, subject: { slot: before } };
  }
  const expectedDigest = slot === 0 ? digest : invariants.digests[slot - 1];
  if (isExpected(invariants, expectedDigest, digest)) return null;
  const detail = `installs a snapshot that differs from the state of other replicas before slot ${String(slot)}`;
  return { id: 'same-state', detail, subject: { slot } };
}

/**
 * How long a key may remain after it expires. The tolerance allows an implementation to delete
 * expired keys periodically.
 */
const EXPIRY_TOLERANCE_MS = 100;

/** Reports a key that is still in the snapshot although it has expired. */
function checkExpiredKeys({ header, chunks }: Snapshot): InvariantResult {
  for (const { ends = [] } of chunks) {
    for (const [key, atMs] of ends) {
      if (atMs + EXPIRY_TOLERANCE_MS >= header.timeMs) continue;
      const detail = `still stores key ${key} at log time ${String(header.timeMs)} ms, although the key expired at ${String(atMs)} ms`;
      return { id: 'ended-is-gone', detail };
    }
  }
  return null;
}

/**
 * Checks that a saved snapshot can be restored and matches the state that replicas had at its slot.
 */
export function onSnapshotSaved(invariants: Invariants, snapshot: Snapshot): InvariantResult {
  const { digests, earlyWarning } = invariants;
  const { slot, digest } = snapshot.header;
  if (earlyWarning === null) return null;
  const name = `a snapshot of the state before slot ${String(slot)}`;
  if (stateFromSnapshot(snapshot) === null) {
    return {
      id: 'snapshot-whole',
      detail: `saves ${name} that cannot be restored`,
      subject: { slot },
    };
  }
  const expectedDigest = slot === 0 ? digest : digests[slot - 1];
  if (isExpected(invariants, expectedDigest, digest)) return checkExpiredKeys(snapshot);
  return {
    id: 'snapshot-whole',
    detail: `saves ${name} that differs from the state that replicas actually had`,
    subject: { slot },
  };
}

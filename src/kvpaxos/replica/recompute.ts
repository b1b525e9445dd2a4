// Keeps a wrong state off the disk, and repairs it without a peer. The saved snapshot is confirmed
// and the log does not depend on the state, so executing the log again undoes any damage that does
// not recur.

import { nextSlot } from '../protocol/ids.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import { awaitsConfirmation, startComparison } from './compare-states.ts';
import { appliedDigest } from './digest.ts';
import { revokeConfirmation } from './evidence.ts';
import { executeCommand } from './execute.ts';
import type { Step } from './outbox.ts';
import { recordCoverage } from './outbox.ts';
import { storeBytes } from './quota.ts';
import type { Replica } from './replica.ts';
import { isContested, newReplica } from './replica.ts';
import { logUnitsMax, restoreSnapshot, saveSnapshot, takeSnapshot } from './snapshots.ts';

const BYTES_PER_DELAY_MS = 100_000;

/** Computes the current state from the saved snapshot, or returns null if it cannot. */
function replay({ replica, nowMs }: Step): Replica | null {
  const { id, rules, settings, requestedSettings, snapshot, log } = replica;
  // Before format 4, the log does not record the settings that its commands ran with.
  if (snapshot?.header.configuration.settings === undefined) return null;
  const scratch = newReplica(id, [], rules, { ...settings, ...requestedSettings });
  if (!restoreSnapshot(scratch, snapshot)) return null;
  const step: Step = { replica: scratch, nowMs, effects: [], toSelf: [] };
  adoptConfiguration(step, snapshot.header.configuration);
  for (let slot = snapshot.header.slot; slot < log.nextToApply; slot = nextSlot(slot)) {
    const command = log.decided.get(slot);
    if (command === undefined) return null;
    executeCommand(step, slot, command);
  }
  return scratch;
}

/** Replaces the state if the log leads to another one, and discards all that derives from it. */
function recompute(step: Step): void {
  const { replica } = step;
  const scratch = replay(step);
  if (scratch === null || appliedDigest(scratch) === appliedDigest(replica)) return;
  const { store, sessions, timeMs, logUnits } = scratch;
  const { log, changes, digests } = replica;
  Object.assign(replica, { store, sessions, timeMs, logUnits });
  replica.pendingSnapshot = replica.unsavedSnapshot = null;
  replica.recomputation.repairedSlot = log.nextToApply;
  if (changes !== null) Object.assign(changes, { from: changes.next, slots: [], units: 0 });
  for (const tally of digests.values()) tally.own = null;
  revokeConfirmation(replica);
  takeSnapshot(step);
  startComparison(step);
}

/**
 * Recomputes a contested state once. That is as expensive as installing a snapshot, so the other
 * voters first get time to confirm the state, in proportion to the size of the store.
 */
export function recomputeIfContested(step: Step): void {
  const { replica, nowMs } = step;
  if (!isContested(replica)) return;
  const { recomputation } = replica;
  recomputation.atMs ??= nowMs + Math.floor(storeBytes(replica.store) / BYTES_PER_DELAY_MS);
  if (nowMs < recomputation.atMs) return;
  recomputation.atMs = Infinity;
  recompute(step);
}

/**
 * Saves the complete snapshot once a majority has confirmed it. The replica checks the snapshot
 * itself if the log has no room to wait for that, or if it has just become the only voter.
 */
export function saveIfConfirmed(step: Step): void {
  const { replica } = step;
  const { unsavedSnapshot: snapshot, logUnits } = replica;
  if (snapshot === null) return;
  const isUnconfirmed = awaitsConfirmation(replica);
  if (isUnconfirmed && logUnits < logUnitsMax(replica) / 4) return;
  const { voters, number } = snapshot.header.configuration;
  const isNewlyAlone =
    voters.length === 1 && number !== replica.snapshot?.header.configuration.number;
  if (isUnconfirmed || isNewlyAlone) recompute(step);
  if (replica.unsavedSnapshot === null) return;
  replica.unsavedSnapshot = null;
  saveSnapshot(step, snapshot);
  recordCoverage(step, 'snapshot-taken');
  takeSnapshot(step);
}

// Breaks a tie without a third voter. Each side executes its retained commands again. A replica
// that arrives at its opponent's state has shown that its own is wrong.

import type { Slot } from '../protocol/ids.ts';
import { nextSlot } from '../protocol/ids.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import { retainedCommand } from './baseline.ts';
import { concede } from './compare-states.ts';
import { appliedDigest } from './digest.ts';
import { executeCommand } from './execute.ts';
import type { Step } from './outbox.ts';
import { storeBytes } from './quota.ts';
import type { DigestTally, Replica } from './replica.ts';
import { isContested, newReplica } from './replica.ts';
import { restoreSnapshot } from './snapshots.ts';

const BYTES_PER_DELAY_MS = 100_000;

/** Computes the digest at `end` from the oldest snapshot in memory, or returns null if it cannot. */
function recomputeDigest({ replica, nowMs }: Step, end: Slot): number | null {
  const snapshot = replica.baseline?.snapshot ?? replica.snapshot;
  if (snapshot === null) return null;
  const { slot: start, configuration } = snapshot.header;
  // Before format 4, the log does not record the settings that its commands ran with.
  if (start > end || configuration.settings === undefined) return null;
  const scratch = newReplica(replica.id, [], replica.rules);
  if (!restoreSnapshot(scratch, snapshot)) return null;
  const step: Step = { replica: scratch, nowMs, effects: [], toSelf: [] };
  adoptConfiguration(step, configuration);
  for (let slot = start; slot < end; slot = nextSlot(slot)) {
    const command = retainedCommand(replica, slot);
    if (command === undefined) return null;
    executeCommand(step, slot, command);
  }
  return appliedDigest(scratch);
}

/** Returns the digests that differ from this replica's, if either side awaits a decision. */
function opposingDigests({ isDiverged }: Replica, tally: DigestTally): number[] {
  const { own, peers, provenance } = tally;
  return [...peers]
    .filter(([peer]) => !isDiverged || provenance.get(peer)?.standing === 'contested')
    .map(([, digest]) => digest)
    .filter((digest) => own !== null && digest !== own);
}

/**
 * Checks the state at the latest mismatch. That is as expensive as installing a snapshot, so the
 * other voters first get time to decide, in proportion to the size of the store.
 */
export function recomputeIfTied(step: Step): void {
  const { replica, nowMs } = step;
  if (!isContested(replica)) return;
  const { digests, exchange, agreedUpTo, store } = replica;
  if (exchange.recomputedUpTo > agreedUpTo) return;
  const mismatch = [...digests].findLast(
    ([slot, tally]) => slot >= agreedUpTo && opposingDigests(replica, tally).length > 0,
  );
  if (mismatch === undefined) return;
  const [slot, tally] = mismatch;
  tally.recomputeAtMs ??= nowMs + Math.floor(storeBytes(store) / BYTES_PER_DELAY_MS);
  if (nowMs < tally.recomputeAtMs) return;
  tally.recomputeAtMs = Infinity;
  const digest = recomputeDigest(step, slot);
  if (digest === null) return;
  if (opposingDigests(replica, tally).includes(digest)) concede(step, { slot, digest });
  else exchange.recomputedUpTo = slot;
}

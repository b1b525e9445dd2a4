// Generates the identifiers that a live replica needs at startup. They must differ from those of
// every earlier start, even if the replica has lost its disk.

import { randomBytes } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import type { Recovery } from '../storage/disk.ts';

const YEAR_2020_MS = Date.UTC(2020, 0, 1);

/**
 * Thrown if the system clock is set before 2020. A replica with an empty disk derives its new
 * acceptor identity from the seconds since 2020.
 */
export class ClockError extends Error {
  override readonly name = 'ClockError';
}

function lastGeneration({ contents }: Recovery): number | null {
  let last: number | null = null;
  for (const record of contents.records) {
    if (record.kind === 'identity') last = Math.max(last ?? 0, record.life);
  }
  return last;
}

/**
 * Returns a new generation number, which distinguishes a replica that has lost data from the
 * acceptor it was before. The number exceeds every generation on disk. It is at least the number of
 * seconds since 2020, so it also exceeds any generation that was lost with the disk.
 *
 * If the disk records no generation, this function waits for the current second to end, so that the
 * next start with an empty disk gets a higher number. If the clock is set back, the replica cannot
 * rejoin until the clock is corrected, unless it starts in exactly the same second as the earlier
 * generation.
 */
export async function nextAcceptorGeneration(
  recovery: Recovery,
  nowMs: () => number = Date.now,
): Promise<number> {
  const atMs = nowMs() - YEAR_2020_MS;
  const second = Math.floor(atMs / 1000);
  const last = lastGeneration(recovery);
  if (last !== null) return Math.max(last + 1, second);
  if (second < 0) {
    const clock = new Date(nowMs()).toISOString();
    throw new ClockError(
      `the system clock reads ${clock}, which is before 2020; correct the clock, then restart the replica`,
    );
  }
  await setTimeout(1001 - (atMs % 1000));
  return second;
}

/**
 * Returns a random 52-bit base for the IDs of this process's requests to the leader and its
 * heartbeat rounds. If IDs were reused after a restart, a delayed response could cause a stale
 * read. Two starts that use a million IDs each overlap with a probability of one in two billion.
 */
export function randomRequestIdBase(): number {
  return Number(randomBytes(8).readBigUInt64LE() >> 12n);
}

// Tracks when keys with a TTL expire. Like sessions, keys expire by log time (the greatest
// timestamp of any executed command), so they expire at the same slot on every replica.

import { hashInt, mixString, mixWide, newHash } from '../../base/hash.ts';
import type { HeapEntry } from '../../base/heap.ts';
import { pop, push } from '../../base/heap.ts';

export interface ExpiryIndex {
  /**
   * The expiry time of each key, in milliseconds. It is compared with command timestamps, not with
   * the local clock.
   */
  readonly at: Map<string, number>;
  /**
   * A priority queue ordered by expiry time. Entries for keys that have since been rewritten are
   * skipped.
   */
  readonly queue: HeapEntry<string>[];
  /** An order-independent 32-bit digest of `at`. It is 0 if no key has a TTL. */
  sum: number;
}

/** The queue is rebuilt when it has at least this many entries and half of them are stale. */
const QUEUE_MIN = 2;

export function newExpiryIndex(): ExpiryIndex {
  return { at: new Map(), queue: [], sum: 0 };
}

/**
 * Rebuilds the queue without stale entries, so that repeatedly renewing a key does not leak memory.
 */
function rebuildQueue({ at, queue }: ExpiryIndex): void {
  queue.length = 0;
  for (const [key, atMs] of at) push(queue, { atMs, order: 0, event: key });
}

function expiryDigest(key: string, atMs: number): number {
  const hash = newHash();
  mixString(hash, key);
  mixWide(hash, atMs);
  return hashInt(hash);
}

/** Removes a key's expiry time, if it has one. */
export function clearExpiry(expiries: ExpiryIndex, key: string): void {
  const atMs = expiries.at.get(key);
  if (atMs === undefined) return;
  expiries.at.delete(key);
  expiries.sum = (expiries.sum - expiryDigest(key, atMs)) | 0;
}

export function setExpiry(expiries: ExpiryIndex, key: string, atMs: number): void {
  clearExpiry(expiries, key);
  expiries.at.set(key, atMs);
  expiries.sum = (expiries.sum + expiryDigest(key, atMs)) | 0;
  if (expiries.queue.length >= Math.max(QUEUE_MIN, 2 * expiries.at.size)) rebuildQueue(expiries);
  else push(expiries.queue, { atMs, order: 0, event: key });
}

/** Returns the next key to expire with its expiry time, or null if no key has a TTL. */
export function nextExpiry({
  at,
  queue,
}: ExpiryIndex): { readonly key: string; readonly atMs: number } | null {
  for (;;) {
    const [first] = queue;
    if (first === undefined) return null;
    if (at.get(first.event) === first.atMs) return { key: first.event, atMs: first.atMs };
    pop(queue);
  }
}

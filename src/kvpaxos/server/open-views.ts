// The open views of a replica. A view keeps overwritten and deleted entries in memory, so views are
// closed when they are unused, too many or too large.

import type { FrozenIndex, Retention } from '../kv/ordered-index.ts';
import { freezeIndex } from '../kv/ordered-index.ts';
import { CLIENT_SHARES } from '../protocol/client-memory.ts';
import { storeBytes } from '../replica/quota.ts';
import type { Replica } from '../replica/replica.ts';

const UNUSED_MS_MAX = 60_000;
const VIEWS_MAX = 1024;
const POINTER_BYTES = 8;

interface View {
  readonly index: FrozenIndex;
  /** The counter of the store that the view was taken from. Installing a snapshot replaces the store. */
  readonly retention: Retention;
  /** The version of the index, its `retention.bytes` and the store's size when the view was opened. */
  readonly opened: {
    readonly version: number;
    readonly retiredBytes: number;
    readonly storeBytes: number;
  };
  usedMs: number;
}

export class OpenViews {
  readonly #replica: Replica;
  /** The views by ID, least recently used first. */
  readonly #views = new Map<number, View>();
  /** The views fit in their memory until this counter exceeds `bytesMax`. Null if that is unknown. */
  #allowance: { readonly retention: Retention; readonly bytesMax: number } | null = null;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Opens a view of the current state. IDs must increase. */
  open(id: number, nowMs: number): void {
    const { store } = this.#replica;
    const index = freezeIndex(store.index);
    const { retention, version } = store.index;
    const opened = { version, retiredBytes: retention.bytes, storeBytes: storeBytes(store) };
    this.#views.set(id, { index, retention, opened, usedMs: nowMs });
    this.#allowance = null;
    this.enforceLimits(nowMs);
  }

  /** Returns the contents of a view, or undefined if it is closed. */
  use(id: number, nowMs: number): FrozenIndex | undefined {
    const view = this.#views.get(id);
    if (view === undefined) return undefined;
    view.usedMs = nowMs;
    this.#views.delete(id);
    this.#views.set(id, view);
    return view.index;
  }

  close(id: number): void {
    if (this.#views.delete(id)) this.#allowance = null;
  }

  /** Call it after every step of the replica. */
  enforceLimits(nowMs: number): void {
    if (this.#views.size === 0) return;
    const { settings, store } = this.#replica;
    const { retainedEntries = VIEWS_MAX } = settings;
    for (const [id, { usedMs }] of this.#views) {
      if (this.#views.size <= retainedEntries && nowMs - usedMs < UNUSED_MS_MAX) break;
      this.close(id);
    }
    const { retention } = store.index;
    if (this.#allowance?.retention !== retention || retention.bytes > this.#allowance.bytesMax)
      this.#keepNewest(retention);
  }

  /**
   * Keeps the newest views that fit. Together they retain no more than was retired since the oldest
   * of them was opened, and no more than the sum of their sizes.
   */
  #keepNewest(current: Retention): void {
    const limit = CLIENT_SHARES.views * this.#replica.capacity.clientBytes;
    let ownBytes = 0;
    let sharedBytes = 0;
    let room = limit;
    current.belowVersion = 0;
    for (const [id, { index, retention, opened }] of [...this.#views].sort(([a], [b]) => b - a)) {
      ownBytes += POINTER_BYTES * index.leaves.length;
      if (retention === current) {
        current.belowVersion = Math.max(current.belowVersion, opened.version);
        sharedBytes = Math.min(
          sharedBytes + opened.storeBytes,
          current.bytes - opened.retiredBytes,
        );
      } else ownBytes += opened.storeBytes;
      if (ownBytes + sharedBytes > limit) this.#views.delete(id);
      else room = limit - ownBytes - sharedBytes;
    }
    this.#allowance = { retention: current, bytesMax: current.bytes + room };
  }
}

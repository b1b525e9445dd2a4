// The change feed: the keys that recent slots wrote, in log order, for clients that watch the
// store. All replicas execute the same slots and so report the same changes. Hosts that do not
// support watches keep no feed.

import type { KvStore } from './apply.ts';
import { valueOf } from './apply.ts';
import type { ChangedEntries } from './commit.ts';

export interface SlotChanges {
  readonly slot: number;
  readonly changed: ChangedEntries;
}

/**
 * A compact form of `SlotChanges` for the common case of a slot that wrote one key. It avoids
 * allocating nested arrays.
 */
interface SingleChange {
  readonly slot: number;
  readonly key: string;
  readonly value: string | null;
}

type FeedEntry = SlotChanges | SingleChange;

export interface ChangeFeed {
  /** The feed holds all changes from this slot up to, but excluding, `next`. */
  from: number;
  next: number;
  /** One entry for each slot that wrote at least one key. */
  slots: FeedEntry[];
  /** The total size of all keys and values, in UTF-16 code units. */
  units: number;
  /** When the feed has more entries, its older half is discarded. */
  readonly slotsMax: number;
}

export function newChangeFeed(slotsMax = 1 << 16): ChangeFeed {
  return { from: 0, next: 0, slots: [], units: 0, slotsMax };
}

const unitsIn = (key: string, value: string | null): number => key.length + (value?.length ?? 0);

/** The overhead of each key in an entry with several keys, which `slotsMax` does not limit. */
const KEY_UNITS = 48;

const unitsOf = (entry: FeedEntry): number =>
  'key' in entry
    ? unitsIn(entry.key, entry.value)
    : entry.changed.reduce((sum, [key, value]) => sum + KEY_UNITS + unitsIn(key, value), 0);

const expandEntry = (entry: FeedEntry): SlotChanges =>
  'key' in entry ? { slot: entry.slot, changed: [[entry.key, entry.value]] } : entry;

/** Builds a feed entry from the current values of the keys in `written`, and empties `written`. */
function collectEntry(slot: number, store: KvStore, written: string[]): FeedEntry {
  const key = written.length === 1 ? written.pop() : undefined;
  if (key !== undefined) return { slot, key, value: valueOf(store, key) ?? null };
  const keys = [...new Set(written.splice(0))];
  return {
    slot,
    changed: keys.map((writtenKey) => [writtenKey, valueOf(store, writtenKey) ?? null]),
  };
}

function dropOlderHalf(changes: ChangeFeed): void {
  const dropped = changes.slots.splice(0, Math.ceil(changes.slots.length / 2));
  changes.from = (dropped.at(-1)?.slot ?? changes.next) + 1;
  changes.units = changes.slots.reduce((sum, entry) => sum + unitsOf(entry), 0);
}

/**
 * Records the changes made by the slot that was just executed. Discards the older half of the feed
 * if its keys and values exceed `unitsMax` code units.
 */
export function recordChanges(
  changes: ChangeFeed,
  slot: number,
  store: KvStore,
  unitsMax: number,
): void {
  // A gap means that a snapshot was installed, so the changes in the skipped slots are unknown.
  if (slot !== changes.next) Object.assign(changes, { from: slot, slots: [], units: 0 });
  changes.next = slot + 1;
  const { written } = store;
  if (written === null || written.length === 0) return;
  const entry = collectEntry(slot, store, written);
  changes.slots.push(entry);
  changes.units += unitsOf(entry);
  while (changes.slots.length > changes.slotsMax || changes.units > unitsMax)
    dropOlderHalf(changes);
}

/**
 * Returns the changes from `slot` onward. Returns null if they have been discarded or `slot` is
 * ahead of the feed.
 */
export function changesFrom(changes: ChangeFeed, slot: number): readonly SlotChanges[] | null {
  const { from, next, slots } = changes;
  if (slot < from || slot > next) return null;
  let low = 0;
  let high = slots.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((slots[middle]?.slot ?? slot) < slot) low = middle + 1;
    else high = middle;
  }
  return slots.slice(low).map(expandEntry);
}

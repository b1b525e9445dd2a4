// The store's entries in key order, as a list of sorted leaves. Leaves are copied on write, so a
// frozen version costs one pointer per leaf and stays unchanged while the store keeps changing.

interface Leaf {
  /** The index version that owns this leaf. A leaf of an earlier version may be shared. */
  readonly version: number;
  readonly keys: string[];
  readonly values: string[];
  /** The expiry time of each key, or null if the key has no TTL. */
  readonly expiries: (number | null)[];
  /** The index version in which each entry was written. */
  readonly versions: number[];
}

/** A version of the index that never changes. */
export interface FrozenIndex {
  /** The non-empty leaves, in key order. */
  readonly leaves: readonly Leaf[];
  readonly leafEntriesMax: number;
}

/** Counts the memory that the index no longer needs but that frozen versions may keep alive. */
export interface Retention {
  /** Only data from the versions below this one is counted. */
  belowVersion: number;
  /** The total so far. It never decreases. */
  bytes: number;
}

export interface OrderedIndex extends FrozenIndex {
  readonly leaves: Leaf[];
  version: number;
  readonly retention: Retention;
}

/** Consecutive entries of a frozen index. */
export interface IndexSlice {
  readonly entries: readonly (readonly [key: string, value: string])[];
  /** The expiry times of the keys that have a TTL. Omitted if no key has a TTL. */
  readonly ends?: readonly (readonly [key: string, atMs: number])[];
  /** The position of the next entry, or null if no entry follows. */
  readonly next: number | null;
}

export interface SliceOptions {
  readonly entriesMax: number;
  /** A slice ends when its keys and values reach this length, in UTF-16 code units. */
  readonly unitsMax: number;
  /** If false, every value is returned as an empty string. */
  readonly withValues: boolean;
  /** Returns whether a key is past the end of the requested range. Default: never. */
  readonly isPastEnd?: (key: string) => boolean;
}

export function newOrderedIndex(leafEntriesMax: number): OrderedIndex {
  return { leaves: [], leafEntriesMax, version: 0, retention: { belowVersion: 0, bytes: 0 } };
}

/** Returns the index of the last leaf that starts at or before `key`, or 0 if there is none. */
function findLeaf(leaves: readonly Leaf[], key: string): number {
  let low = 1;
  let high = leaves.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((leaves[middle]?.keys[0] ?? key) <= key) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/** Returns the number of keys that are less than `key`. */
function findOffset(keys: readonly string[], key: string): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keys[middle] ?? key) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The overheads of a leaf, of an entry in its columns, and of a key with its value. */
const LEAF_BYTES = 256;
const ROW_BYTES = 48;
const STRINGS_BYTES = 48;

/** Counts an entry that is about to be overwritten or removed. */
function retire(
  { retention }: OrderedIndex,
  { keys, values, versions }: Leaf,
  offset: number,
): void {
  if ((versions[offset] ?? 0) >= retention.belowVersion) return;
  retention.bytes +=
    STRINGS_BYTES + 2 * ((keys[offset]?.length ?? 0) + (values[offset]?.length ?? 0));
}

/** Returns a leaf that no frozen version shares. Creates the first leaf of an empty index. */
function ownLeaf({ leaves, version, retention }: OrderedIndex, leafIndex: number): Leaf {
  const leaf = leaves[leafIndex];
  if (leaf?.version === version) return leaf;
  const { keys = [], values = [], expiries = [], versions = [] } = leaf ?? {};
  if (leaf !== undefined && leaf.version < retention.belowVersion)
    retention.bytes += LEAF_BYTES + ROW_BYTES * keys.length;
  const copy = {
    version,
    keys: [...keys],
    values: [...values],
    expiries: [...expiries],
    versions: [...versions],
  };
  leaves[leafIndex] = copy;
  return copy;
}

export function putEntry(
  index: OrderedIndex,
  key: string,
  value: string,
  expiryMs: number | null,
): void {
  const leafIndex = findLeaf(index.leaves, key);
  const leaf = ownLeaf(index, leafIndex);
  const { version, keys, values, expiries, versions } = leaf;
  const offset = findOffset(keys, key);
  if (keys[offset] === key) {
    retire(index, leaf, offset);
    versions[offset] = version;
    values[offset] = value;
    expiries[offset] = expiryMs;
    return;
  }
  keys.splice(offset, 0, key);
  values.splice(offset, 0, value);
  expiries.splice(offset, 0, expiryMs);
  versions.splice(offset, 0, version);
  if (keys.length <= index.leafEntriesMax) return;
  const half = keys.length >> 1;
  index.leaves.splice(leafIndex + 1, 0, {
    version,
    keys: keys.splice(half),
    values: values.splice(half),
    expiries: expiries.splice(half),
    versions: versions.splice(half),
  });
}

/** Removes a key, which must be in the index. */
export function removeEntry(index: OrderedIndex, key: string): void {
  const leafIndex = findLeaf(index.leaves, key);
  const leaf = ownLeaf(index, leafIndex);
  const { keys, values, expiries, versions } = leaf;
  const offset = findOffset(keys, key);
  retire(index, leaf, offset);
  for (const column of [keys, values, expiries, versions]) column.splice(offset, 1);
  if (keys.length === 0) index.leaves.splice(leafIndex, 1);
}

export function freezeIndex(index: OrderedIndex): FrozenIndex {
  index.version++;
  return { leaves: [...index.leaves], leafEntriesMax: index.leafEntriesMax };
}

/**
 * Returns a number above every position. Positions increase in key order, but not consecutively.
 */
export const endPosition = ({ leaves, leafEntriesMax }: FrozenIndex): number =>
  leaves.length * leafEntriesMax;

/** Returns the position from which to read the keys that are not less than `key`. */
export function positionOf({ leaves, leafEntriesMax }: FrozenIndex, key: string): number {
  const leafIndex = findLeaf(leaves, key);
  return leafIndex * leafEntriesMax + findOffset(leaves[leafIndex]?.keys ?? [], key);
}

/** Reads entries in key order, starting at `position`. */
export function readSlice(
  { leaves, leafEntriesMax }: FrozenIndex,
  position: number,
  { entriesMax, unitsMax, withValues, isPastEnd }: SliceOptions,
): IndexSlice {
  const entries: [string, string][] = [];
  const ends: [string, number][] = [];
  const slice = (next: number | null): IndexSlice =>
    ends.length === 0 ? { entries, next } : { entries, ends, next };
  let leafIndex = Math.floor(position / leafEntriesMax);
  let offset = position % leafEntriesMax;
  let units = 0;
  for (let leaf = leaves[leafIndex]; leaf !== undefined; leaf = leaves[++leafIndex], offset = 0) {
    for (let key = leaf.keys[offset]; key !== undefined; key = leaf.keys[++offset]) {
      if (isPastEnd?.(key) === true) return slice(null);
      if (entries.length >= entriesMax || units >= unitsMax)
        return slice(leafIndex * leafEntriesMax + offset);
      const value = withValues ? (leaf.values[offset] ?? '') : '';
      const expiryMs = leaf.expiries[offset] ?? null;
      entries.push([key, value]);
      if (expiryMs !== null) ends.push([key, expiryMs]);
      units += key.length + value.length;
    }
  }
  return slice(null);
}

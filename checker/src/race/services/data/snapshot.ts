/** Holds the rows of a source in blocks. Snapshots share their unchanged blocks, which are never decoded. */

import type { Change, Row } from '../../engine/changes.ts';
import { subtract } from '../../engine/changes.ts';

/** A snapshot keeps a copy of its table in memory. */
export const TABLE_ROWS_MAX = 250_000;
const TABLE_MB_MAX = 200;

export interface Block {
  readonly rowCount: number;
  readonly byteCount: number;
  rows(): readonly Row[];
}

/** Maps the digest of each block to the block. */
export type Snapshot = ReadonlyMap<string, Block>;

export function createBlock(rowCount: number, byteCount: number, decode: Block['rows']): Block {
  let rows: readonly Row[] | undefined;
  return { rowCount, byteCount, rows: () => (rows ??= decode()) };
}

export const snapshotOf = (rows: readonly Row[]): Snapshot =>
  new Map([['', createBlock(rows.length, 0, () => rows)]]);

const total = (snapshot: Snapshot, field: 'rowCount' | 'byteCount'): number =>
  [...snapshot.values()].reduce((sum, block) => sum + block[field], 0);

export const countRows = (snapshot: Snapshot): number => total(snapshot, 'rowCount');

export function checkRowCount(count: number, max = TABLE_ROWS_MAX): void {
  if (count > max) throw new Error(`it has more than ${max} rows`);
}

export function checkSize(snapshot: Snapshot): void {
  checkRowCount(countRows(snapshot));
  if (total(snapshot, 'byteCount') > TABLE_MB_MAX * 1e6)
    throw new Error(`it is larger than ${TABLE_MB_MAX} MB`);
}

/** `revealed` lists further rows that existed at the time of `before`. */
export function diffSnapshots(
  before: Snapshot,
  after: Snapshot,
  revealed: readonly Row[] = [],
): Pick<Change, 'added' | 'removed' | 'rowCount'> {
  const ownRows = (own: Snapshot, other: Snapshot): Row[] =>
    [...own].flatMap(([digest, block]) => (other.get(digest) === block ? [] : block.rows()));
  const oldRows = [...ownRows(before, after), ...revealed];
  const newRows = ownRows(after, before);
  return {
    rowCount: countRows(after),
    added: subtract(newRows, oldRows),
    removed: subtract(oldRows, newRows),
  };
}

/** Keeps the blocks of the latest snapshot, and of the latest initial one, which `reset` tends to restore. */
export class BlockCache {
  #initial: Snapshot | undefined;
  #latest: Snapshot | undefined;

  get(digest: string): Block | undefined {
    return this.#initial?.get(digest) ?? this.#latest?.get(digest);
  }

  keep(snapshot: Snapshot, isInitial: boolean): Snapshot {
    if (isInitial) this.#initial = snapshot;
    return (this.#latest = snapshot);
  }
}

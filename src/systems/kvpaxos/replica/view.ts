// What a replica has executed, as of one slot, to be read at leisure while it goes on: its newest snapshot, which
// never changes, under what was executed since. Ranges, exports and backups are read from it.

import { valueOf } from '../kv/apply.ts';
import { keysWritten } from '../kv/commit.ts';
import { nextSlot } from '../protocol/ids.ts';
import { BATCH_UNITS } from '../protocol/limits.ts';
import type { Replica } from './replica.ts';

export type Entry = readonly [key: string, value: string];

/** Which keys are meant: all that begin with `prefix`, from `from` on and before `to`, in UTF-16 code units. */
export interface KeyRange {
  readonly prefix?: string;
  readonly from?: string;
  readonly to?: string;
}

export interface ViewPage {
  readonly entries: readonly Entry[];
  /** Which of them end, and when, in log-decided time; missing where none does. */
  readonly ends?: readonly (readonly [key: string, atMs: number])[];
  /** The part that comes next; null after the last one. */
  readonly next: number | null;
}

export interface View {
  /** Entries of the snapshot, and then those that changed since, each by itself. */
  readonly parts: readonly (readonly Entry[])[];
  /** Whatever the snapshot says of these keys is old. */
  readonly changed: ReadonlySet<string>;
  readonly snapshotParts: number;
  readonly ends: ReadonlyMap<string, number>;
}

/** What one page looks at: nobody else waits for longer than that takes. */
const ENTRIES_LOOKED_AT = 1 << 14;

/** The state as it is, without copying it. Null where the replica has none. */
export function viewOf({ snapshot, store, log }: Replica): View | null {
  if (snapshot === null) return null;
  const changes = new Map<string, string | undefined>();
  // Those may have ended since, by no command of their own.
  for (const [key] of snapshot.chunks.flatMap(({ ends = [] }) => ends)) {
    changes.set(key, valueOf(store, key));
  }
  for (let slot = snapshot.header.slot; slot < log.nextToApply; slot = nextSlot(slot)) {
    const command = log.decided.get(slot);
    // Nothing is forgotten above the newest snapshot; a question must end no replica, whatever it finds.
    if (command === undefined) return null;
    if (command.kind !== 'request') continue;
    for (const key of keysWritten(command.operation)) changes.set(key, valueOf(store, key));
  }
  const since = [...changes].flatMap(([key, value]): Entry[][] =>
    value === undefined ? [] : [[[key, value]]],
  );
  return {
    parts: [...snapshot.chunks.map(({ entries }) => entries), ...since],
    changed: new Set(changes.keys()),
    snapshotParts: snapshot.chunks.length,
    ends: new Map(store.ends.at),
  };
}

function isIn(key: string, { prefix = '', from = '', to }: KeyRange): boolean {
  return key.startsWith(prefix) && key >= from && (to === undefined || key < to);
}

/** Entries from a part on, as many as one answer holds. */
export function pageOf(view: View, part: number, range: KeyRange, withValues: boolean): ViewPage {
  const entries: Entry[] = [];
  const ends: [string, number][] = [];
  const ending = (): Pick<ViewPage, 'ends'> => (ends.length === 0 ? {} : { ends });
  let [units, lookedAt, next] = [0, 0, part];
  for (; next < view.parts.length; next++) {
    if (units >= BATCH_UNITS || lookedAt >= ENTRIES_LOOKED_AT)
      return { entries, ...ending(), next };
    const isOld = next < view.snapshotParts;
    for (const [key, value] of view.parts[next] ?? []) {
      lookedAt++;
      if ((isOld && view.changed.has(key)) || !isIn(key, range)) continue;
      entries.push([key, withValues ? value : '']);
      const atMs = view.ends.get(key);
      if (atMs !== undefined) ends.push([key, atMs]);
      units += key.length + (withValues ? value.length : 0);
    }
  }
  return { entries, ...ending(), next: null };
}

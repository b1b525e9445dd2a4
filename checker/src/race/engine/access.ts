/** Decides which requests conflict. The answer is an estimate, so no verdict may depend on it. */

import type { Access, PendingEvent } from './pending-event.ts';

/** The access of a request about which nothing is known. */
export const UNKNOWN_ACCESS: Access = { reads: [], writes: ['*'] };

/** The name of a lock starts with this text. A lock leaves no data behind. */
export const LOCK = '(lock)';

/** Stands for the data of all `slow` methods whose names say nothing about it. */
export const OTHER_DATA = '(other)';

export const changesData = ({ writes }: Access): boolean =>
  writes.some((name) => !name.startsWith(LOCK));

/**
 * Returns the access of each step, or null for a step that is no request. The end of a transaction
 * publishes its writes and releases its locks, so it carries them.
 */
export function accessesOf(trace: readonly { readonly turn: PendingEvent }[]): (Access | null)[] {
  const uncommitted = new Map<string, Access[]>();
  return trace.map(({ turn }) => {
    if (turn.kind !== 'question') return null;
    const access = { store: turn.of, ...(turn.access ?? UNKNOWN_ACCESS) };
    const session = `${turn.owner} ${turn.of}`;
    const parts = uncommitted.get(session) ?? [];
    if (access.writes.length > 0) parts.push(access);
    uncommitted.set(session, access.ends === true ? [] : parts);
    if (access.ends !== true) return access;
    const writes = [...new Set(parts.flatMap((part) => part.writes))];
    const updates = parts.flatMap(updatesOf);
    return { ...access, writes, inserts: writes.filter((name) => !updates.includes(name)) };
  });
}

/** Returns the writes that may depend on the existing data. */
export const updatesOf = ({ writes, inserts }: Access): readonly string[] =>
  inserts === undefined ? writes : writes.filter((name) => !inserts.includes(name));

const covers = (name: string, other: string): boolean => name === '*' && !other.startsWith(LOCK);

const intersects = (a: readonly string[], b: readonly string[]): boolean =>
  a.some((x) => b.some((y) => x === y || covers(x, y) || covers(y, x)));

/** Returns whether `writer` may change what `other` finds. */
export const affects = (writer: Access, other: Access): boolean =>
  writer.writes.length > 0 &&
  writer.store === other.store &&
  (intersects(writer.writes, other.reads) || intersects(writer.writes, updatesOf(other)));

/** Returns whether the order of two requests may matter. Two inserts, as into a log, do not conflict. */
export const conflicts = (a: Access | null, b: Access | null): boolean =>
  a !== null && b !== null && (affects(a, b) || affects(b, a));

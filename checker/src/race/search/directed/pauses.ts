/** Guesses where to pause a call, so that other calls can invalidate its reads. */

import { isDeepStrictEqual } from 'node:util';
import { affects } from '../../engine/access.ts';
import type { Path, Request } from './paths.ts';
import { conflictsWith, usesMemory } from './paths.ts';

export const responseTo = (request: string): string => request.replace(/\?(?=(\*\d+)?$)/, '=');

/** Returns the write that ends the widest window in which `other` can invalidate a read of `path`. */
export function findStaleWrite(path: Path, other: Path): Request | undefined {
  const read = path.requests.findIndex(
    ({ access }) =>
      access.writes.length === 0 && other.writes.some((write) => affects(write, access)),
  );
  const writes = path.requests.filter(
    ({ access }, at) => read >= 0 && at > read && access.writes.length > 0,
  );
  return writes.find(({ access }) => conflictsWith(access, other));
}

/** The event of a call that waits while other calls run. */
export type Pause = Omit<Request, 'access'>;

export const atResponse = ({ name }: Request): Pause => ({
  name: responseTo(name),
  previous: undefined,
});

/** Returns the pauses between two requests of `path` that conflict with `others`, the most promising first. */
export function findDataPauses(path: Path, others: readonly Path[]): Pause[] {
  const stale = others.flatMap((other) => findStaleWrite(path, other) ?? []);
  const contended = path.requests.filter(({ access }) =>
    others.some((other) => conflictsWith(access, other)),
  );
  return [...new Set([...stale, ...contended.slice(1).reverse()])];
}

/** A call can use memory whenever a response arrives. Of several similar requests in a row, only the last counts. */
export function findMemoryPauses(path: Path, others: readonly Path[]): Pause[] {
  if (![path, ...others].some(usesMemory)) return [];
  return path.requests
    .filter(
      ({ isJob, access }, at, all) => !isJob && !isDeepStrictEqual(access, all[at + 1]?.access),
    )
    .map(atResponse)
    .reverse();
}

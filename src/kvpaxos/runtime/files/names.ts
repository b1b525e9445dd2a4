// The names of the files that kvpaxos creates in a data directory or a backup. Any other entry, such
// as the `lost+found` of a new volume, belongs to someone else and is never read, counted or deleted.

import { readdirSync } from 'node:fs';

export const MANIFEST = 'manifest';
/**
 * Temporary file used to replace the manifest. If it exists without a manifest, formatting has not
 * finished.
 */
export const NEW_MANIFEST = 'manifest.new';
export const SPARE_FILE = 'segment.spare';
export const SPARSE_FILE = 'segment.hole';
/** The suffix of a segment that is kept for inspection after possible data loss. */
export const DOUBTFUL_SUFFIX = '.doubtful';
export const LOCK_FILE = 'lock';
export const HOLDER_SOCKET = /^holder-[0-9a-f]{8}\.socket$/;

const SEGMENT = /^segment-(\d{8})$/;
const SNAPSHOT = /^snapshot-(\d{8})$/;
/** The lock, and the temporary files through which a process acquires it. */
const LOCK = /^lock(\.\d+(\.stale)?)?$/;

const padId = (id: number): string => String(id).padStart(8, '0');
export const segmentName = (id: number): string => `segment-${padId(id)}`;
export const snapshotName = (id: number): string => `snapshot-${padId(id)}`;

/** Extracts the numeric IDs from the file names that match `pattern`. */
function idsOf(names: readonly string[], pattern: RegExp): number[] {
  return names.flatMap((name) => {
    const digits = pattern.exec(name)?.[1];
    return digits === undefined ? [] : [Number(digits)];
  });
}

export const segmentIds = (names: readonly string[]): number[] => idsOf(names, SEGMENT);
export const snapshotIds = (names: readonly string[]): number[] => idsOf(names, SNAPSHOT);

/** Returns whether the name is that of a manifest, a segment or a snapshot, finished or not. */
export function isDataFile(name: string): boolean {
  if (name.endsWith(DOUBTFUL_SUFFIX)) return SEGMENT.test(name.slice(0, -DOUBTFUL_SUFFIX.length));
  const fixedNames = [MANIFEST, NEW_MANIFEST, SPARE_FILE, SPARSE_FILE];
  return fixedNames.includes(name) || SEGMENT.test(name) || SNAPSHOT.test(name);
}

/** Returns whether the name is that of a data file or a part of the lock. */
export const isStoreFile = (name: string): boolean =>
  isDataFile(name) || LOCK.test(name) || HOLDER_SOCKET.test(name);

/**
 * Lists the store's files in a directory, which is unused if there are none. A missing or unreadable
 * directory has none, and the attempt to write to it reports any error.
 */
export function storeFilesIn(dir: string): string[] {
  try {
    return readdirSync(dir).filter(isStoreFile);
  } catch {
    return [];
  }
}

const LISTED_NAMES_MAX = 3;

/** Formats the first few names for a message. */
export function describeNames(names: readonly string[]): string {
  const listed = names.toSorted().slice(0, LISTED_NAMES_MAX).join(', ');
  const more = names.length - LISTED_NAMES_MAX;
  return more > 0 ? `${listed} and ${String(more)} more` : listed;
}

// The disk layout version, and the error for data that this version is too old to read. Such data
// is not damaged and must never be repaired.

/**
 * The layout version of the manifest, segments and snapshots. Records have their own format
 * versions.
 */
export const LAYOUT_VERSION = 1;

/**
 * Thrown when data has valid checksums but cannot be decoded, which means that a newer version
 * wrote it.
 */
export class NewerDiskError extends Error {
  override readonly name = 'NewerDiskError';
  readonly code = 'newer-disk';
}

/** Throws `NewerDiskError` unless the layout version is supported. */
export function expectVersion(version: number): void {
  if (version === LAYOUT_VERSION) return;
  const supported = `this version reads only layout ${String(LAYOUT_VERSION)}`;
  throw new NewerDiskError(
    `a different kvpaxos version wrote this data in layout ${String(version)}, but ${supported}`,
  );
}

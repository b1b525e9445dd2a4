// Writes a consistent view of the store to a backup directory for `kvpaxos restore`. The directory
// contains a snapshot and no Paxos promises. It is marked as a backup so that no replica can use it
// as a data directory.

import { expireAt, newKvStore, restoreEntry } from '../kv/apply.ts';
import { newSessionTable } from '../kv/sessions.ts';
import type { SnapshotChunk } from '../protocol/snapshot.ts';
import { appliedDigest } from '../replica/digest.ts';
import { formatFiles } from './files/files.ts';
import { BACKUP_REPLICA_ID } from './files/owner.ts';
import type { Page, StateView } from './client/view.ts';
import { COMMIT_FORMAT } from '../protocol/configuration.ts';

/** A small segment is enough, because a backup's log is always empty. */
const SEGMENT_BYTES = 1 << 12;

export interface BackupOptions {
  readonly cluster: string;
  /** The number in the names of the backup's segment and snapshot. */
  readonly fileId: number;
  readonly onPage: (page: Page) => void;
}

/** Writes the backup to `dir` and returns the number of keys in it. */
export async function writeBackup(
  dir: string,
  view: StateView,
  { cluster, fileId, onPage }: BackupOptions,
): Promise<number> {
  const store = newKvStore();
  const chunks: SnapshotChunk[] = [];
  for await (const page of view.pages) {
    for (const [key, value] of page.entries) restoreEntry(store, key, value);
    for (const [key, atMs] of page.ends) expireAt(store, key, atMs);
    const expiryFields = page.ends.length === 0 ? {} : { ends: page.ends };
    chunks.push({ entries: page.entries, ...expiryFields, sessions: [] });
    onPage(page);
  }
  const { slot, configuration, round, timeMs } = view;
  const digest = appliedDigest({ store, sessions: newSessionTable(), configuration, timeMs });
  const header = { slot, configuration, round, timeMs, chunks: chunks.length, digest };
  const owner = { cluster, replica: BACKUP_REPLICA_ID };
  const contents = { records: [], snapshot: { header, chunks } };
  // A backup needs expiry times but no settings, which a restored cluster takes from its files.
  const format = COMMIT_FORMAT;
  await formatFiles(dir, contents, { owner, format, fileId, segmentBytes: SEGMENT_BYTES });
  return store.values.size;
}

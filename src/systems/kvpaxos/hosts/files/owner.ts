// Whose disk a directory holds. Another replica's, or another cluster's, would be believed: nothing
// in the log itself says what it is missing.

import type { FolderRules, Owner } from '../../protocol/folder-rules.ts';
import type { ImageRecovery } from '../../storage/recover.ts';
import { FilesError } from './error.ts';

/** In the place of the replica's number where a folder is a backup: no replica has it. */
export const BACKUP = 0xffff;

/** Throws FilesError for a disk that says that it is somebody else's. */
export function refuseForeign(
  path: string,
  { manifest, contents }: ImageRecovery,
  own: Owner,
  rules: FolderRules,
): void {
  const { cluster, replica } = own;
  const owner = manifest?.owner ?? null;
  // Older software wrote down the replica alone.
  const identity = contents.records.find((record) => record.kind === 'identity');
  const whose = owner?.replica ?? identity?.replica ?? replica;
  const where = owner?.cluster ?? cluster;
  if (rules.isOwnFolder({ cluster: where, replica: whose }, own)) return;
  if (whose === BACKUP) {
    const text = `is a backup of cluster ${where}; kvpaxos restore begins a new cluster with it`;
    throw new FilesError('foreign', path, text);
  }
  const isElsewhere = where === cluster ? '' : ` of cluster ${where}`;
  const expected = `replica ${String(replica)} of cluster ${cluster}`;
  const advice = 'put its own folder back, or an empty one: it then has its data from the others';
  const text = `is the folder of replica ${String(whose)}${isElsewhere}, not of ${expected}; ${advice}`;
  throw new FilesError('foreign', path, text);
}

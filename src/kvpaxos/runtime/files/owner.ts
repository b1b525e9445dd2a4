// Checks that a data directory belongs to the replica that opens it. Without this check, a replica
// would trust the log of another replica or cluster, because a log does not reveal which records
// are missing.

import type { DirectoryRules, Owner } from '../../protocol/directory-rules.ts';
import type { ImageRecovery } from '../../storage/recover.ts';
import { FilesError } from './error.ts';

/** Reserved replica ID that marks a directory as a backup. */
export const BACKUP_REPLICA_ID = 0xffff;

/** Throws `FilesError` if the directory is a backup or belongs to another replica or cluster. */
export function checkDirectoryOwner(
  path: string,
  { manifest, contents }: ImageRecovery,
  expectedOwner: Owner,
  rules: DirectoryRules,
): void {
  const { cluster, replica } = expectedOwner;
  const owner = manifest?.owner ?? null;
  // Without an owner in the manifest, the log's identity record still gives the replica ID.
  const identity = contents.records.find((record) => record.kind === 'identity');
  const ownerReplica = owner?.replica ?? identity?.replica ?? replica;
  const ownerCluster = owner?.cluster ?? cluster;
  if (rules.isOwnFolder({ cluster: ownerCluster, replica: ownerReplica }, expectedOwner)) return;
  if (ownerReplica === BACKUP_REPLICA_ID) {
    const text = `is a backup of cluster ${ownerCluster}; run kvpaxos restore to start a new cluster from it`;
    throw new FilesError('foreign', path, text);
  }
  const clusterSuffix = ownerCluster === cluster ? '' : ` of cluster ${ownerCluster}`;
  const expected = `replica ${String(replica)} of cluster ${cluster}`;
  const advice =
    "use this replica's own directory, or an empty directory to copy the data from the other replicas";
  const text = `is the data directory of replica ${String(ownerReplica)}${clusterSuffix}, not of ${expected}; ${advice}`;
  throw new FilesError('foreign', path, text);
}

// Initializes a replica's data directory, and determines from an existing directory whether the
// replica is a voter.

import { firstConfiguration, NEWEST_FORMAT, voterOf } from '../protocol/configuration.ts';
import { replicaId } from '../protocol/ids.ts';
import type { DiskContents } from '../protocol/record.ts';
import { initialRecords, initialSnapshot } from '../replica/bootstrap.ts';
import type { FilesOptions } from './files/files.ts';
import { formatFiles } from './files/files.ts';
import type { ReplicaConfig } from './config.ts';
import { LIVE_SETTINGS } from './config.ts';

/** Whether the replica is a voter in the configuration of the stored snapshot. */
export function isVoterIn({ snapshot }: DiskContents, replica: number): boolean {
  return (
    snapshot !== null && voterOf(snapshot.header.configuration, replicaId(replica)) !== undefined
  );
}

/** Whether the directory has never received data of a cluster. A damaged one may have. */
export function isBlank({ snapshot, records, isDoubtful }: DiskContents): boolean {
  return snapshot === null && !isDoubtful && records.every(({ kind }) => kind === 'identity');
}

/**
 * Whether the directory is unused and lists this replica as the only voter, as it does after
 * `kvpaxos restore`.
 */
export function isNewSoleVoter(contents: DiskContents, replica: number): boolean {
  const isUnused = contents.records.every(({ kind }) => kind === 'identity');
  const isAlone = contents.snapshot?.header.configuration.voters.length === 1;
  return isUnused && isAlone && isVoterIn(contents, replica);
}

export const withOwner = (
  { cluster, replica }: ReplicaConfig,
  files?: FilesOptions,
): FilesOptions => ({
  ...files,
  owner: { cluster, replica },
});

/** Creates the data directory for one of a cluster's initial voters. */
export async function formatReplica(config: ReplicaConfig, files?: FilesOptions): Promise<void> {
  const voters = config.voters.map((id) => replicaId(id));
  // The voters' files may disagree, so all start with the defaults. The first leader changes them.
  const configuration = firstConfiguration(voters, config.quorums, NEWEST_FORMAT, LIVE_SETTINGS);
  const records = initialRecords(replicaId(config.replica));
  await formatFiles(
    config.dir,
    { records, snapshot: initialSnapshot(configuration) },
    withOwner(config, files),
  );
}

/**
 * Creates the data directory for a non-voting member, which replicates the log until it is promoted
 * to voter.
 */
export async function formatLearner(config: ReplicaConfig, files?: FilesOptions): Promise<void> {
  await formatFiles(config.dir, { records: [], snapshot: null }, withOwner(config, files));
}

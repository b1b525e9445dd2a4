// Injects operator mistakes into a live cluster: starting a process on the wrong data directory, or
// on a directory that is already in use.

import { copyFile, mkdir, readdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { DirectoryOwner } from '../faults.ts';
import { describeWrongDirectory, LOCK_STOLEN_DETAIL } from '../faults.ts';
import { LOCK_FILE } from '../../runtime/files/names.ts';
import { formatReplica } from '../../runtime/bootstrap.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import type { LabCluster } from './lab-cluster.ts';
import { LAB_FILE_OPTIONS } from './process-main.ts';

/** A cluster ID that linlab never generates. */
const OTHER_CLUSTER = 'f'.repeat(16);

const readConfig = async (cluster: LabCluster, id: number): Promise<ReplicaConfig> =>
  JSON.parse(await readFile(cluster.configFile(id), 'utf8')) as ReplicaConfig;

/**
 * Copies a data directory that is in use, as an operator might. Files that disappear during the
 * copy are skipped.
 */
async function copyDirectory(from: string, to: string): Promise<void> {
  await mkdir(to);
  for (const name of await readdir(from)) {
    if (!/^(manifest|(segment|snapshot)-\d+)$/.test(name)) continue;
    await copyFile(join(from, name), join(to, name)).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
  }
}

/**
 * Starts a stopped replica on the wrong data directory. If the replica rejects the directory, its
 * own directory is restored. Otherwise a violation is recorded.
 */
export async function startOnWrongDirectory(
  cluster: LabCluster,
  id: number,
  owner: DirectoryOwner,
): Promise<void> {
  if (owner === id) return;
  const config = await readConfig(cluster, id);
  const { dir } = config;
  const wrongDir = `${dir}.wrong`;
  const ownDir = `${dir}.own`;
  if (owner === 'another-cluster') {
    await formatReplica({ ...config, cluster: OTHER_CLUSTER, dir: wrongDir }, LAB_FILE_OPTIONS);
  } else await copyDirectory((await readConfig(cluster, owner)).dir, wrongDir);
  await rename(dir, ownDir);
  await rename(wrongDir, dir);
  if (
    (await cluster.replicas[id]?.canAnotherProcessOpen(/is the data directory of replica/)) === true
  ) {
    cluster.ownershipViolations.push({
      replica: id,
      atMs: performance.now(),
      detail: `opens ${describeWrongDirectory(owner)}`,
    });
    await rm(ownDir, { recursive: true });
    return;
  }
  await rm(dir, { recursive: true });
  await rename(ownDir, dir);
}

/**
 * Starts a second process on a running replica's data directory, and records a violation if the
 * process acquires the lock.
 */
export async function startSecondProcess(cluster: LabCluster, id: number): Promise<void> {
  const replica = cluster.replicas[id];
  if (replica?.pid === undefined) return;
  const lock = join((await readConfig(cluster, id)).dir, LOCK_FILE);
  const readLockFile = (): Promise<string | null> => readFile(lock, 'utf8').catch(() => null);
  const before = await readLockFile();
  const isOpened = await replica
    .canAnotherProcessOpen(/uses this directory/)
    .catch(async (error: unknown) => {
      // The second process may acquire the lock and then crash on the first process's writes. A
      // changed lock file reveals this.
      if ((await readLockFile()) === before) throw error;
      return true;
    });
  if (isOpened)
    cluster.ownershipViolations.push({
      replica: id,
      atMs: performance.now(),
      detail: LOCK_STOLEN_DETAIL,
    });
}

// Injects operator mistakes into a live cluster: starting a process on the wrong data directory, or
// on a directory that is already in use.

import { copyFile, mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Child } from '../../../platform/child.ts';
import { HOST } from '../../../platform/ports.ts';
import { formatReplica } from '../../runtime/bootstrap.ts';
import type { ReplicaConfig } from '../../runtime/config.ts';
import { LOCK_FILE } from '../../runtime/files/names.ts';
import type { DirectoryOwner } from '../faults.ts';
import { LISTENS } from './leaders.ts';
import { LAB_FILE_OPTIONS } from './process-main.ts';
import type { StoreCluster } from './store-cluster.ts';
import { READY_WITHIN_MS } from './store-cluster.ts';

/** A cluster ID that linlab never generates. */
const OTHER_CLUSTER = 'f'.repeat(16);

const ANY_PORT = `tcp://${HOST}:*`;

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
 * Starts a further process, and returns whether it has opened the directory. Rejects if it exits with
 * an error that does not match `refusal`.
 */
async function opens(
  store: StoreCluster,
  config: ReplicaConfig,
  refusal: RegExp,
): Promise<boolean> {
  const [file, ...args] = store.commandOf({
    ...config,
    listen: { peer: ANY_PORT, client: ANY_PORT },
  });
  const child: Child = new Child(file, args, {
    logsStdout: true,
    timeout: READY_WITHIN_MS,
    killSignal: 'SIGKILL',
    onOutput() {
      if (LISTENS.test(child.output)) void child.kill();
    },
  });
  await child.ended;
  if (LISTENS.test(child.output)) return true;
  if (refusal.test(child.output)) return false;
  throw new Error(
    `a further process of replica ${String(config.replica)} exited ${String(child.exit)}; ${child.lastLines()}`,
  );
}

/** Returns whether a replica, which must be stopped, accepts the data directory of another owner. */
export async function opensWrongDirectory(
  store: StoreCluster,
  id: number,
  owner: DirectoryOwner,
): Promise<boolean> {
  if (owner === id) return false;
  const own = store.configOf(id);
  const config = { ...own, dir: `${own.dir}.wrong` };
  try {
    if (owner === 'another-cluster')
      await formatReplica({ ...config, cluster: OTHER_CLUSTER }, LAB_FILE_OPTIONS);
    else await copyDirectory(store.configOf(owner).dir, config.dir);
    return await opens(store, config, /is the data directory of replica/);
  } finally {
    await rm(config.dir, { recursive: true, force: true });
  }
}

/** Returns whether a second process acquires the lock of a replica, which must be running. */
export async function stealsLock(store: StoreCluster, id: number): Promise<boolean> {
  const config = store.configOf(id);
  const readLockFile = (): Promise<string | null> =>
    readFile(join(config.dir, LOCK_FILE), 'utf8').catch(() => null);
  const before = await readLockFile();
  return opens(store, config, /uses this directory/).catch(async (error: unknown) => {
    // The second process may acquire the lock and then crash on the first process's writes. A
    // changed lock file reveals this.
    if ((await readLockFile()) === before) throw error;
    return true;
  });
}

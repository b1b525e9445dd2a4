// One node of `kvpaxos:deployed`: an application that embeds a replica through `linlab/replica`.
// Usage: replica-main CONFIG_JSON LEASE_FILE [--init | --replacement]
// The replica uses lease reads while LEASE_FILE exists, and restarts when that changes.

import { existsSync, watch, watchFile } from 'node:fs';
import { rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatReplica } from '../../kvpaxos/runtime/bootstrap.ts';
import { FilesError } from '../../kvpaxos/runtime/files/error.ts';
import { MANIFEST, storeFilesIn } from '../../kvpaxos/runtime/files/names.ts';
import type { ReplicaConfig, RunningReplica } from '../../kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../kvpaxos/runtime/start-replica.ts';

/** Every start scans the whole segment. A small one is quick to scan, and a long case fills it. */
const FIRST_SEGMENT_BYTES = 64 << 10;

/** The default lease ends before any election starts, so no voter would ever have to honor it. */
const LEASE_SETTINGS = { reads: 'lease', leaseMs: 900 } as const;

const POLL_MS = 50;
const BIND_ATTEMPTS = 100;

/**
 * Creates the directory of a cluster that has grown until all its replicas vote, unless a start that
 * crashed has already finished it.
 */
async function initialize(config: ReplicaConfig): Promise<void> {
  const voters = config.replicas.map(({ id }) => id);
  try {
    await formatReplica({ ...config, voters }, { segmentBytes: FIRST_SEGMENT_BYTES });
  } catch (error) {
    if (!(error instanceof FilesError) || error.code !== 'formatted') throw error;
  }
}

/** Does what `startReplica` advises after a crash has interrupted the formatting of a new disk. */
async function discardUnfinishedFiles({ dir }: ReplicaConfig): Promise<void> {
  const names = storeFilesIn(dir);
  if (!names.includes(MANIFEST)) for (const name of names) await rm(join(dir, name));
}

function start(config: ReplicaConfig, usesLeases: boolean): Promise<RunningReplica> {
  const settings = { ...config.settings, ...(usesLeases && LEASE_SETTINGS) };
  return startReplica(
    { ...config, settings },
    {
      logger: (text, level) => {
        if (level !== 'debug') process.stderr.write(`${text}\n`);
      },
    },
  );
}

/** ZeroMQ releases the ports of a stopped replica in the background. */
async function restart(config: ReplicaConfig, usesLeases: boolean): Promise<RunningReplica> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await start(config, usesLeases);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'EADDRINUSE' || attempt === BIND_ATTEMPTS) throw error;
    }
    await sleep(POLL_MS);
  }
}

/** Calls `onChange` whenever the file may have appeared or disappeared. */
function watchExistence(file: string, onChange: () => void): void {
  try {
    watch(dirname(file), { persistent: false }, onChange);
  } catch {
    // Other programs may have used up the user's inotify instances.
    watchFile(file, { persistent: false, interval: POLL_MS }, onChange);
  }
}

async function main([json = '', leaseFile = '', flag]: readonly string[]): Promise<void> {
  const config = JSON.parse(json) as ReplicaConfig;
  if (flag === '--init') await initialize(config);
  if (flag === '--replacement') await discardUnfinishedFiles(config);
  let usesLeases = existsSync(leaseFile);
  let replica = await start(config, usesLeases);
  let isTerminating = false as boolean;
  const stopIfNeeded = (): void => {
    if (isTerminating || usesLeases !== existsSync(leaseFile)) void replica.stop();
  };
  process.once('SIGTERM', () => {
    isTerminating = true;
    stopIfNeeded();
  });
  watchExistence(leaseFile, stopIfNeeded);
  for (;;) {
    stopIfNeeded();
    const failure = await replica.ended;
    // A replacement that restarts before it has reached all peers looks like an outdated copy to
    // them, and asks for another restart. On any other replica, this error reveals lost data.
    const asksForRestart = flag === '--replacement' && failure?.includes('outdated copy') === true;
    if (failure !== null && !asksForRestart) throw new Error(failure);
    if (failure !== null) process.stderr.write(`${failure}\n`);
    if (isTerminating) return;
    usesLeases = existsSync(leaseFile);
    replica = await restart(config, usesLeases);
  }
}

/** A replica relies on its supervisor after a disk error. Any other error remains an uncaught exception. */
function exitIfDiskFailed(error: unknown): never {
  const hasDiskFailed =
    error instanceof FilesError
      ? error.code === 'io' || error.code === 'no-space'
      : String(error).includes('stopped because its disk failed');
  if (!hasDiskFailed) throw error;
  process.stderr.write(`${String(error)}\n`);
  process.exit(1);
}

void main(process.argv.slice(2)).catch(exitIfDiskFailed);

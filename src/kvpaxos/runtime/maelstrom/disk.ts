// Storage for a Maelstrom node, either in memory or in a data directory that survives restarts.

import { join } from 'node:path';
import { firstConfiguration } from '../../protocol/configuration.ts';
import { replicaId } from '../../protocol/ids.ts';
import { initialRecords, initialSnapshot } from '../../replica/bootstrap.ts';
import type { Disk, DiskEvent, InitialDiskContents, Recovery } from '../../storage/disk.ts';
import {
  complete,
  formattedDisk,
  recover,
  submitWrite,
  useFormat,
} from '../../storage/simulated.ts';
import { formatFiles, openFiles } from '../files/files.ts';
import { storeFilesIn } from '../files/names.ts';
import { LIVE_SETTINGS } from '../config.ts';

interface OpenDisk {
  readonly disk: Disk;
  readonly recovery: Recovery;
  readonly close: () => Promise<void>;
}

type DiskListener = (event: DiskEvent) => void;

/** Small log segments suit tests, which write little data and need a fast start. */
const SMALL_SEGMENTS = { segmentBytes: 1 << 18 };

/** Returns the initial disk contents of a replica in a cluster where every node is a voter. */
function initialContents(replica: number, size: number): InitialDiskContents {
  const voters = Array.from({ length: size }, (_, id) => replicaId(id));
  return {
    records: initialRecords(replicaId(replica)),
    snapshot: initialSnapshot(firstConfiguration(voters, undefined, undefined, LIVE_SETTINGS)),
  };
}

function openMemory(contents: InitialDiskContents, report: DiskListener): OpenDisk {
  const memory = formattedDisk(contents);
  const recovery = recover(memory);
  const disk: Disk = {
    write(write) {
      const ticket = submitWrite(memory, write);
      // Report completion asynchronously, because the replica is still in the middle of a step.
      setImmediate(() => complete(memory, ticket).forEach(report));
    },
    useFormat: (format) => useFormat(memory, format),
  };
  return { disk, recovery, close: () => Promise.resolve() };
}

/** Opens a replica's disk in its own subdirectory of `dir`, or in memory if `dir` is null. */
export async function openDisk(
  dir: string | null,
  replica: number,
  size: number,
  report: DiskListener,
): Promise<OpenDisk> {
  const contents = initialContents(replica, size);
  if (dir === null) return openMemory(contents, report);
  const directory = join(dir, `n${String(replica)}`);
  if (storeFilesIn(directory).length === 0) await formatFiles(directory, contents, SMALL_SEGMENTS);
  return openFiles(directory, report, SMALL_SEGMENTS);
}

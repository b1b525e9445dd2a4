// Probes for linlab's basic requirements: the Node version, a writable directory, process signals,
// CPUs and virtual address space.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, open, rm, statfs } from 'node:fs/promises';
import { availableParallelism, totalmem } from 'node:os';
import { join } from 'node:path';
import { hasSignals } from '../platform/host.ts';
import type { Probe } from './probe.ts';
import { probeFailed, probePassed } from './probe.ts';

const GB = 1e9;
const formatGigabytes = (bytes: number): string => `${(bytes / GB).toFixed(1)} GB`;

const NODE_MIN = 20;

const node: Probe = {
  name: 'node',
  purpose: 'needed to run linlab',
  isRequired: true,
  advice: `install Node ${String(NODE_MIN)} or later`,
  run: async () => {
    const { node: version } = process.versions;
    return Number.parseInt(version, 10) >= NODE_MIN ? probePassed(version) : probeFailed(version);
  },
};

const cpus: Probe = {
  name: 'processors',
  purpose: 'multiple CPUs run simulated test cases in parallel',
  isRequired: false,
  advice: 'use linlab run --backend to distribute test cases to other machines',
  run: async () => {
    const count = availableParallelism();
    const text = `${String(count)}, with ${formatGigabytes(totalmem())} of memory`;
    return count > 1 ? probePassed(text) : probeFailed(text);
  },
};

/**
 * The virtual address space that Node's built-in HTTP client reserves for WebAssembly, plus
 * headroom for the rest of the process.
 */
const MIN_ADDRESS_SPACE_BYTES = 16 * GB;

interface Limits {
  /** Absent on Windows. */
  readonly userLimits?: Readonly<Record<string, { readonly soft: number | string }>>;
}

const addressSpace: Probe = {
  name: 'addresses',
  purpose: 'linlab serve reserves a large amount of virtual memory',
  isRequired: false,
  advice: 'remove the limit with ulimit -v unlimited',
  run: async () => {
    const { userLimits } = process.report.getReport() as unknown as Limits;
    const soft = userLimits?.['virtual_memory_kbytes']?.soft;
    if (typeof soft !== 'number') return probePassed('virtual memory is not limited');
    const text = `virtual memory is limited to ${formatGigabytes(soft * 1024)}`;
    return soft * 1024 < MIN_ADDRESS_SPACE_BYTES ? probeFailed(text) : probePassed(text);
  },
};

const SYNC_SAMPLES = 20;

/** Returns the median time, in milliseconds, to append 4 KiB to a file and sync it to disk. */
async function measureSyncMs(file: string): Promise<number> {
  const handle = await open(file, 'w');
  try {
    const times: number[] = [];
    for (let count = 0; count < SYNC_SAMPLES; count++) {
      const startMs = performance.now();
      await handle.write(Buffer.alloc(4096, 1));
      await handle.datasync();
      times.push(performance.now() - startMs);
    }
    return times.sort((left, right) => left - right)[SYNC_SAMPLES / 2] ?? 0;
  } finally {
    await handle.close();
  }
}

const directory: Probe = {
  name: 'folder',
  purpose: 'needed to store findings, reports and replica data',
  isRequired: true,
  advice: 'run linlab in a writable directory on a disk with free space',
  run: async (path) => {
    const tempDir = await mkdtemp(join(path, '.linlab-doctor-'));
    try {
      const latencyMs = await measureSyncMs(join(tempDir, 'synced'));
      const { bavail, bsize } = await statfs(path);
      return probePassed(
        `${formatGigabytes(bavail * bsize)} free, a sync takes ${latencyMs.toFixed(1)} ms`,
      );
    } finally {
      await rm(tempDir, { recursive: true, force: true });
    }
  },
};

const signals: Probe = {
  name: 'signals',
  purpose: 'needed to pause and kill processes under test',
  isRequired: hasSignals,
  advice: 'run linlab on Linux or macOS, or use WSL on Windows',
  run: async () => {
    if (!hasSignals) return probeFailed('Windows can kill a process, but not pause it');
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], {
      stdio: 'ignore',
    });
    const exit = once(child, 'exit');
    await once(child, 'spawn');
    const isPaused = child.kill('SIGSTOP') && child.kill('SIGCONT');
    child.kill('SIGKILL');
    const [, signal] = (await exit) as [number | null, string | null];
    const isKilled = signal === 'SIGKILL';
    return isPaused && isKilled
      ? probePassed('processes can be paused and killed')
      : probeFailed('could not pause or kill a child process');
  },
};

/** The basic probes, most important first. */
export const MACHINE_PROBES: readonly Probe[] = [node, directory, signals, cpus, addressSpace];

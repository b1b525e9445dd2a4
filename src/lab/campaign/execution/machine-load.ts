// Measures whether this machine and this process have room for a further cluster of real servers.

import { readFileSync } from 'node:fs';
import { availableParallelism, cpus, freemem } from 'node:os';
import { performance } from 'node:perf_hooks';

export type Load = 'low' | 'high' | 'excessive';

/** A measurement over this long hides the short peaks of a case. */
export const MEASURE_EVERY_MS = 1500;

/** A further cluster needs this many idle cores. With fewer than `excessive`, the clusters slow each other. */
const IDLE_CORES = { low: 0.4, excessive: 0.1 } as const;

/** The clients and proxies of all clusters share one event loop, which may be busy for this share of the time. */
const LOOP_SHARE = { low: 0.85, excessive: 0.95 } as const;

const FREE_BYTES_MIN = 2 * 2 ** 30;

function readCgroup(file: string): string {
  try {
    return readFileSync(`/sys/fs/cgroup/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** A container sees all cores of its machine, but may have a lower quota. */
function usableCores(): number {
  const limit =
    readCgroup('cpu.max') ||
    `${readCgroup('cpu/cpu.cfs_quota_us')} ${readCgroup('cpu/cpu.cfs_period_us')}`;
  const [quota = 0, period = 0] = limit.split(/\s+/).map(Number);
  return Math.min(availableParallelism(), quota > 0 && period > 0 ? quota / period : Infinity);
}

/** Some sandboxes report no CPU times, and therefore never seem idle. */
const idleMsOfMachine = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Node.js knows a container's memory limit from version 20.13. */
function freeBytes(): number {
  return 'availableMemory' in process ? process.availableMemory() : freemem();
}

/** Returns a function that rates the time since its previous call, given the number of running clusters. */
export function newLoadMeter(): (clusters: number) => Load {
  const foreignCores = Math.max(0, cpus().length - usableCores());
  let before = { idleMs: idleMsOfMachine(), loop: performance.eventLoopUtilization() };
  return (clusters) => {
    const now = { idleMs: idleMsOfMachine(), loop: performance.eventLoopUtilization() };
    const { active, idle, utilization } = performance.eventLoopUtilization(now.loop, before.loop);
    const idleCores = (now.idleMs - before.idleMs) / (active + idle) - foreignCores;
    before = now;
    if (idleCores < IDLE_CORES.excessive || utilization > LOOP_SHARE.excessive) return 'excessive';
    const hasRoom =
      idleCores >= IDLE_CORES.low &&
      (utilization * (clusters + 1)) / clusters <= LOOP_SHARE.low &&
      freeBytes() >= FREE_BYTES_MIN;
    return hasRoom ? 'low' : 'high';
  };
}

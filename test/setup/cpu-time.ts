// Measures the CPU time of each test, and of each file with its imports and hooks.

import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeEach } from 'vitest';

declare module 'vitest' {
  interface TaskMeta {
    cpuMs?: number;
  }
}

const PROCESS_STAT = '/proc/self/stat';
const CLOCK_TICK_MS = 10;

/** Returns the CPU time of this process. On Linux, it adds the child processes that have exited. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1000;
  if (!existsSync(PROCESS_STAT)) return ownMs;
  const stat = readFileSync(PROCESS_STAT, 'utf8');
  const [cutime, cstime] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(14);
  return ownMs + (Number(cutime) + Number(cstime)) * CLOCK_TICK_MS;
}

const fileStartMs = cpuMs();

beforeEach(({ task }) => {
  const startMs = cpuMs();
  return () => void (task.meta.cpuMs = cpuMs() - startMs);
});

// Vitest requires a pattern as the first parameter.
afterAll(({}, file) => {
  file.meta.cpuMs = cpuMs() - fileStartMs;
});

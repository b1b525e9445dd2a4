// Detects memory growth by comparing resident memory after warm-up and at the end of the soak test.

import type { Machine } from './machine.ts';

/**
 * Samples in this initial period are ignored, because caches and compiled code are still growing.
 */
const WARM_UP_MS = 120_000;

/** The tolerated growth factor. V8 allocates and releases memory in large, unpredictable steps. */
const GROWTH_MAX = 1.25;

interface Sample {
  readonly atMs: number;
  readonly mib: number;
}

interface Growth {
  readonly firstMib: number;
  readonly lastMib: number;
  readonly isFlat: boolean;
}

function median(samples: readonly Sample[]): number {
  const sorted = samples.map(({ mib }) => mib).toSorted((left, right) => left - right);
  return sorted[Math.floor(sorted.length / 2)] ?? 0;
}

/**
 * Compares the first and last quarters of the samples after warm-up. Returns null if there are too
 * few.
 */
export function growthOf(samples: readonly Sample[]): Growth | null {
  const begin = (samples[0]?.atMs ?? 0) + WARM_UP_MS;
  const warmSamples = samples.filter(({ atMs }) => atMs >= begin);
  const quarter = Math.floor(warmSamples.length / 4);
  if (quarter < WARM_UP_MS / 4000) return null;
  const [firstMib, lastMib] = [warmSamples.slice(0, quarter), warmSamples.slice(-quarter)].map(
    median,
  );
  if (firstMib === undefined || lastMib === undefined) return null;
  return { firstMib, lastMib, isFlat: lastMib <= firstMib * GROWTH_MAX };
}

/**
 * Returns the median of each tenth of the samples. A leak rises steadily, while garbage collection
 * fluctuates.
 */
export function memoryTrend(samples: readonly Sample[]): number[] {
  const size = Math.ceil(samples.length / 10);
  const trend: number[] = [];
  for (let offset = 0; offset < samples.length; offset += size)
    trend.push(median(samples.slice(offset, offset + size)));
  return trend;
}

/** Samples each replica's memory once per second until `stop()` is called. */
export function watchMemory(machines: readonly Machine[]): {
  readonly samples: readonly (readonly Sample[])[];
  readonly stop: () => void;
} {
  const samples = machines.map((): Sample[] => []);
  const timer = setInterval(() => {
    for (const [id, machine] of machines.entries()) {
      const mib = machine.memory();
      if (mib !== null) samples[id]?.push({ atMs: performance.now(), mib });
    }
  }, 1000);
  return { samples, stop: () => clearInterval(timer) };
}

// Whether memory grows: what is resident after the beginning, beside what is at the end. Called by the soak.

import type { Machine } from './machine.ts';

/** Caches and code grow at first, whatever comes later. */
const BEGINNING_MS = 120_000;

/** V8 takes and gives back memory in pieces, as it sees fit. */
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

/** The first and the last quarter after the beginning; null while there is not more than that. */
export function growthOf(samples: readonly Sample[]): Growth | null {
  const begin = (samples[0]?.atMs ?? 0) + BEGINNING_MS;
  const later = samples.filter(({ atMs }) => atMs >= begin);
  const quarter = Math.floor(later.length / 4);
  if (quarter < BEGINNING_MS / 4000) return null;
  const [firstMib, lastMib] = [later.slice(0, quarter), later.slice(-quarter)].map(median);
  if (firstMib === undefined || lastMib === undefined) return null;
  return { firstMib, lastMib, isFlat: lastMib <= firstMib * GROWTH_MAX };
}

/** The median of each tenth of the time: a leak rises through all of them, the collector goes up and down. */
export function courseOf(samples: readonly Sample[]): number[] {
  const size = Math.ceil(samples.length / 10);
  const course: number[] = [];
  for (let at = 0; at < samples.length; at += size)
    course.push(median(samples.slice(at, at + size)));
  return course;
}

/** Follows the memory of every replica until `stop`. */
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

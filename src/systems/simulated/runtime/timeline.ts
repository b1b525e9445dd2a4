// Gives each simulated process its own marks and measures of `performance`, in virtual time.

import type { PerformanceEntry } from 'node:perf_hooks';
import { performance as real } from 'node:perf_hooks';
import { patch } from './patch.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';
import { outside } from '../world.ts';

type Time = string | number | undefined;
type Span = Partial<Record<'start' | 'end' | 'duration', Time>>;

const timelines = new WeakMap<SimulatedProcess, Set<PerformanceEntry>>();

function add(owner: SimulatedProcess, entry: PerformanceEntry): PerformanceEntry {
  timelines.set(owner, (timelines.get(owner) ?? new Set<PerformanceEntry>()).add(entry));
  return entry;
}

function find(owner: SimulatedProcess, name?: string, type?: string): PerformanceEntry[] {
  if (type === 'resource') refuse('the resource timing of `performance`');
  return [...(timelines.get(owner) ?? [])]
    .filter(
      (entry) =>
        entry.name === (name ?? entry.name) && entry.entryType === (type ?? entry.entryType),
    )
    .sort((left, right) => left.startTime - right.startTime);
}

const clear =
  (type: string) =>
  (owner: SimulatedProcess, name?: string): void => {
    for (const entry of find(owner, name, type)) timelines.get(owner)?.delete(entry);
  };

function measure(
  owner: SimulatedProcess,
  name: string,
  from?: string | Span,
  to?: string,
): PerformanceEntry {
  const span: Span = { end: to, ...(typeof from === 'string' ? { start: from } : from) };
  if (span.duration === undefined) span.end ??= performance.now();
  for (const key of ['start', 'end'] as const) {
    const time = span[key];
    // Node.js throws for a name that remains.
    if (typeof time === 'string') span[key] = find(owner, time, 'mark').at(-1)?.startTime ?? time;
  }
  const entry = outside(() => real.measure(name, span as never));
  outside(() => real.clearMeasures(name));
  return add(owner, entry);
}

export function confineTimeline(): void {
  patch(Object.getPrototypeOf(real) as object, {
    mark: (owner, name: string, options?: { startTime?: number }) =>
      add(
        owner,
        Reflect.construct(PerformanceMark, [
          name,
          { ...options, startTime: options?.startTime ?? performance.now() },
        ]),
      ),
    measure,
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    getEntries: (owner) => find(owner),
    getEntriesByName: find,
    getEntriesByType: (owner, type: string) => find(owner, undefined, type),
    markResourceTiming: () => undefined,
  });
}

// Gives simulated processes constant heap statistics. The real ones differ in every run.

import v8 from 'node:v8';
import { outside } from '../world.ts';
import { forEachName, patch } from './patch.ts';

export const HEAP_BYTES = { used: 16 * 2 ** 20, total: 32 * 2 ** 20, limit: 2 ** 32 } as const;

/** Every other number is zero. */
const STATISTICS: Readonly<Record<string, number>> = {
  used_heap_size: HEAP_BYTES.used,
  total_heap_size: HEAP_BYTES.total,
  total_physical_size: HEAP_BYTES.total,
  total_available_size: HEAP_BYTES.limit - HEAP_BYTES.used,
  heap_size_limit: HEAP_BYTES.limit,
  number_of_native_contexts: 1,
};

function withConstantNumbers(statistics: unknown): unknown {
  return JSON.parse(JSON.stringify(statistics), (name, value: unknown) =>
    typeof value === 'number' ? (STATISTICS[name] ?? 0) : value,
  );
}

export function replaceHeapStatistics(): void {
  const names = 'getHeapStatistics getHeapSpaceStatistics getHeapCodeStatistics';
  patch(
    v8,
    forEachName(names, (name) => {
      const measure = Reflect.get(v8, name) as () => unknown;
      return () => outside(() => withConstantNumbers(measure()));
    }),
  );
}

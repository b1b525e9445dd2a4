// The workloads and result statistics of the store benchmark.

export type Load =
  /** Runs `clients` concurrent clients, each with one operation in flight. */
  | { readonly kind: 'put' | 'get'; readonly clients: number; readonly seconds: number }
  /** Kills process `pid` under write load and measures how long writes are unavailable. */
  | { readonly kind: 'outage'; readonly pid: number };

export interface LoadStatistics {
  /** Operations per second. */
  readonly rate: number;
  /** The median latency in milliseconds. */
  readonly p50: number;
  readonly p99: number;
}

export const VALUE = 'x'.repeat(100);
export const CONNECTIONS = 8;
export const KEYS = 200;
export const WARM_UP_MS = 700;

export const keyOf = (index: number): string => `key${String(index % KEYS).padStart(8, '0')}`;

/** Computes throughput and percentiles from the latencies collected over `ms` milliseconds. */
export function computeStatistics(latencies: readonly number[], ms: number): LoadStatistics {
  const sorted = latencies.toSorted((a, b) => a - b);
  const quantile = (fraction: number): number =>
    sorted[Math.floor(fraction * (sorted.length - 1))] ?? NaN;
  return { rate: (latencies.length * 1000) / ms, p50: quantile(0.5), p99: quantile(0.99) };
}

// Latency histograms with values rounded to two significant digits. Quantiles are accurate to 5%,
// histograms merge exactly in any order, and the serialized form is human-readable. HdrHistogram
// offers more digits, but its fixed-size arrays are not human-readable and it would add a second
// rounding rule.

import type { Counts } from './counts.ts';
import { totalOf } from './counts.ts';

/** The number of samples for each rounded latency in milliseconds. */
export type Histogram = Counts;

/** Latencies below this value are counted as zero. */
const RESOLUTION_MS = 0.1;

/** Returns the histogram key for a latency. */
export function bucketOf(ms: number): string {
  if (ms < RESOLUTION_MS) return '0';
  if (Number.isInteger(ms) && ms < 100) return String(ms);
  return String(Number(ms.toPrecision(2)));
}

/** Returns the latency at quantile `fraction` (0 to 1), or null if the histogram is empty. */
export function quantile(histogram: Histogram, fraction: number): number | null {
  const total = totalOf(histogram);
  if (total === 0) return null;
  const rank = Math.max(1, Math.ceil(fraction * total));
  const buckets = Object.keys(histogram)
    .map(Number)
    .sort((left, right) => left - right);
  let seen = 0;
  for (const ms of buckets) {
    seen += histogram[String(ms)] ?? 0;
    if (seen >= rank) return ms;
  }
  return buckets.at(-1) ?? null;
}

/**
 * Latency quantiles in milliseconds, rounded to two significant digits. All are null if there are
 * no samples.
 */
export interface Quantiles {
  readonly p50: number | null;
  readonly p90: number | null;
  readonly p99: number | null;
  readonly max: number | null;
}

export function quantilesOf(histogram: Histogram): Quantiles {
  return {
    p50: quantile(histogram, 0.5),
    p90: quantile(histogram, 0.9),
    p99: quantile(histogram, 0.99),
    max: quantile(histogram, 1),
  };
}

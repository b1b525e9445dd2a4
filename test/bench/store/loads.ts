// What `npm run bench -- store` does to a store, and what it measures of it.

export type Load =
  /** As many clients at once as it says, each of which does one operation after the other. */
  | { readonly kind: 'put' | 'get'; readonly clients: number; readonly seconds: number }
  /** Puts go on while a process is ended: for how long nobody's is acknowledged. */
  | { readonly kind: 'outage'; readonly pid: number };

export interface Figures {
  /** Operations a second. */
  readonly rate: number;
  /** Milliseconds. */
  readonly p50: number;
  readonly p99: number;
}

export const VALUE = 'x'.repeat(100);
export const CONNECTIONS = 8;
export const KEYS = 200;
export const WARM_MS = 700;

export const keyOf = (nth: number): string => `key${String(nth % KEYS).padStart(8, '0')}`;

/** Of latencies in milliseconds, measured for so long. */
export function figuresOf(latencies: readonly number[], ms: number): Figures {
  const sorted = latencies.toSorted((a, b) => a - b);
  const at = (share: number): number => sorted[Math.floor(share * (sorted.length - 1))] ?? NaN;
  return { rate: (latencies.length * 1000) / ms, p50: at(0.5), p99: at(0.99) };
}

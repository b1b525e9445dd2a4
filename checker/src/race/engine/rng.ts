/** A seeded pseudorandom number generator for cases and schedules. */

import { first } from './pending-event.ts';

export interface Rng {
  /** Returns the next random number in [0, 1). */
  (): number;
}

export function createRng(seed: number): Rng {
  let index = 0;
  return () => randomAt(seed, index++);
}

export const pick = <T>(random: Rng, items: readonly T[]): T =>
  items[Math.floor(random() * items.length)] ?? first(items);

/**
 * Returns the pseudorandom number in [0, 1) at `index` in the sequence for `seed`. The constants
 * come from SplitMix's mixing function.
 */
export function randomAt(seed: number, index: number): number {
  let mixed = (Math.imul(seed | 0, 0x9e3779b1) ^ Math.imul(index + 1, 0x85ebca6b)) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return ((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32;
}

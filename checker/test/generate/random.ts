/**
 * A seeded random number generator. A seed must produce the same history on every platform and in
 * every version.
 *
 * Source: Steele, Lea & Flood, "Fast splittable pseudorandom number generators" (2014), reduced to
 * 32 bits of state.
 */

/** Returns a random integer in `[0, bound)`. `bound` must be at most 2^32. */
export type RandomInt = (bound: number) => number;

export function createRandomInt(seed: number): RandomInt {
  let state = seed >>> 0;
  return (bound) => {
    state = (state + 0x9e3779b9) >>> 0;
    let z = state;
    z = Math.imul(z ^ (z >>> 16), 0x85ebca6b);
    z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
    return Math.floor((((z ^ (z >>> 16)) >>> 0) / 0x100000000) * bound);
  };
}

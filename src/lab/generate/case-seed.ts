// This is apart from the generator, so that a report can show a seed without loading fast-check.

import { hashNumber, mix, mixWide, newHash } from '../../base/hash.ts';

/** Returns the seed that fast-check receives for one case of a campaign. */
export function caseSeed(seed: number, index: number): number {
  const hash = newHash();
  mixWide(hash, seed);
  mix(hash, index);
  return hashNumber(hash) | 0;
}

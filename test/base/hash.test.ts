// Snapshots store these hashes, so batched hashing must give the same results as hashing one string
// at a time.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { hashHex, mixString, mixStrings, newHash } from '../../src/base/hash.ts';
import { HASH_LANES } from '../../src/base/simd-hash.ts';

function hashSingle(text: string): string {
  const hash = newHash();
  mixString(hash, text);
  return hashHex(hash);
}

function hashBatch(texts: readonly string[]): string[] {
  const hashes = texts.map(newHash);
  mixStrings(hashes, texts);
  return hashes.map(hashHex);
}

const LENGTHS = [1, 3, 4, 5, 16_383, 16_384, 16_385, 40_001];

const asciiString = fc
  .tuple(fc.string({ unit: 'grapheme-ascii', minLength: 1 }), fc.constantFrom(...LENGTHS))
  .map(([part, length]) => part.repeat(length).slice(0, length));

it('mixStrings matches mixString for ASCII strings of various lengths', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(fc.array(asciiString, { maxLength: HASH_LANES }), (texts) => {
      expect(hashBatch(texts)).toEqual(texts.map(hashSingle));
    }),
  );
});

it('mixStrings matches mixString when one string contains a non-ASCII character', () => {
  const ascii = 'abcdefg'.repeat(10_000);
  for (const index of [0, 20_000, 69_999]) {
    const texts = [ascii, `${ascii.slice(0, index)}ä${ascii.slice(index + 1)}`, ascii];
    expect(hashBatch(texts)).toEqual(texts.map(hashSingle));
  }
});

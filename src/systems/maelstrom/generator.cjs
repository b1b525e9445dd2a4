// The seeded generator of a Node.js node. Saved findings depend on its exact sequence. The generator
// of `race` has only 32 bits of state, which would make the random IDs of different nodes collide.
'use strict';

/**
 * Creates an sfc32 generator (Doty-Humphrey, public domain). It calls `getSeed` when it needs its
 * first number, and again after each `reset`.
 * @param {() => number} getSeed
 * @returns {{ draw(): number, drawByte(): number, reset(): void }}
 */
module.exports = function createGenerator(getSeed) {
  let state = null;
  const next = () => {
    if (state === null) {
      const seed = getSeed();
      state = [seed | 0, Math.floor(seed / 2 ** 32) | 0, 0x9e3779b9, 1];
      for (let round = 0; round < 15; round++) next();
    }
    const [a, b, c, count] = state;
    const sum = (a + b + count) | 0;
    state = [
      b ^ (b >>> 9),
      (c + (c << 3)) | 0,
      (((c << 21) | (c >>> 11)) + sum) | 0,
      (count + 1) | 0,
    ];
    return sum >>> 0;
  };
  return {
    draw: () => (next() * 2 ** 21 + (next() >>> 11)) / 2 ** 53,
    drawByte: () => next() & 0xff,
    reset: () => void (state = null),
  };
};

// Replaces the random number sources of a Node.js node with a seeded generator, so that runs are
// reproducible.
'use strict';

/**
 * Installs the sfc32 generator (Doty-Humphrey, public domain). `getSeed` is called when the first
 * number is needed. Returns a function that resets the generator, so that it reads the seed again.
 */
module.exports = function installSeededRandom(getSeed) {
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
  Math.random = () => (next() * 2 ** 21 + (next() >>> 11)) / 2 ** 53;

  const crypto = require('node:crypto');
  const fill = (target, from = 0, size = target.byteLength - from) => {
    const bytes = new Uint8Array(target.buffer ?? target, (target.byteOffset ?? 0) + from, size);
    for (let at = 0; at < size; at++) bytes[at] = next();
    return target;
  };
  const randomUUID = () => {
    const bytes = fill(Buffer.alloc(16));
    bytes[6] = (bytes[6] & 0x0f) | 0x40;
    bytes[8] = (bytes[8] & 0x3f) | 0x80;
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };
  const getRandomValues = (target) => fill(target);
  /** Passes `value` to the callback asynchronously, or returns `value` if there is no callback. */
  const deliver = (callback, value) => {
    if (typeof callback !== 'function') return value;
    process.nextTick(callback, null, value);
  };
  Object.assign(crypto, {
    randomUUID,
    randomFillSync: fill,
    randomBytes: (size, callback) => deliver(callback, fill(Buffer.alloc(size))),
    randomFill: (target, ...rest) => deliver(rest.pop(), fill(target, ...rest)),
    randomInt(...args) {
      const callback = typeof args.at(-1) === 'function' ? args.pop() : undefined;
      const [min, limit] = args.length === 1 ? [0, args[0]] : args;
      return deliver(callback, min + Math.floor(Math.random() * (limit - min)));
    },
  });
  const reset = () => void (state = null);
  // Patch Web Crypto lazily, because it is slow to load and few programs use it.
  const web = Object.getOwnPropertyDescriptor(globalThis, 'crypto');
  if (web?.get === undefined) return reset;
  Object.defineProperty(globalThis, 'crypto', {
    ...web,
    get: () => Object.assign(web.get.call(globalThis), { randomUUID, getRandomValues }),
  });
  return reset;
};

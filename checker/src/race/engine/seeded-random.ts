/**
 * Replaces `Math.random` and the random functions of `crypto` for code under test, so that every
 * run with the same seed gets the same values.
 */

import crypto from 'node:crypto';
import type { Replacements } from './replacements.ts';

const BYTE = 256;

type WebCrypto = typeof globalThis.crypto;

export interface Generator {
  /** Returns the next number in [0, 1). */
  draw(): number;
  /** Default: the byte is derived from `draw`. */
  drawByte?(): number;
}

/** Tells which generator serves the calling code. Code without one gets real random values. */
export interface RandomSource {
  forMath(): Generator | undefined;
  forCrypto(): Generator | undefined;
  /** Whether the simulator runs `crypto`'s callbacks as jobs, which call the synchronous functions. */
  hasThreadPool(): boolean;
}

function fill(generator: Generator, bytes: Uint8Array): void {
  for (let index = 0; index < bytes.length; index++)
    bytes[index] = generator.drawByte?.() ?? Math.floor(generator.draw() * BYTE);
}

function uuid(generator: Generator): `${string}-${string}-${string}-${string}-${string}` {
  const bytes = Buffer.alloc(16);
  fill(generator, bytes);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40; // version 4
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80; // RFC 9562, section 4.1
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

const viewOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

function replaceWebCrypto(replacements: Replacements, source: RandomSource): void {
  // A Maelstrom node may run on a version of Node.js without the global.
  const prototype = Object.getPrototypeOf(globalThis.crypto ?? crypto.webcrypto) as WebCrypto;
  replacements.replace(
    prototype,
    'randomUUID',
    (original) =>
      function randomUUID(this: WebCrypto) {
        const generator = source.forCrypto();
        return generator === undefined ? original.call(this) : uuid(generator);
      },
  );
  replacements.replace(
    prototype,
    'getRandomValues',
    (original) =>
      function getRandomValues<T>(this: WebCrypto, target: T): T {
        const generator = source.forCrypto();
        if (generator === undefined) return original.call(this, target as never) as T;
        fill(generator, viewOf(target as ArrayBufferView));
        return target;
      } as typeof original,
  );
}

type Fillable = ArrayBufferView | ArrayBufferLike;

function fillRange(generator: Generator, target: Fillable, range: readonly unknown[]): Fillable {
  // For a typed array, the offset and size count elements rather than bytes.
  const elementBytes = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1;
  const [offset = 0, size = Infinity] = range as readonly number[];
  const bytes = ArrayBuffer.isView(target) ? viewOf(target) : new Uint8Array(target);
  fill(generator, bytes.subarray(offset * elementBytes, (offset + size) * elementBytes));
  return target;
}

function replaceFills(replacements: Replacements, source: RandomSource): void {
  replacements.replace(
    crypto,
    'randomFillSync',
    (original) =>
      ((target: Fillable, ...range: number[]) => {
        const generator = source.forCrypto();
        if (generator === undefined)
          return Reflect.apply(original as never, crypto, [target, ...range]);
        return fillRange(generator, target, range);
      }) as typeof original,
  );
  replacements.replace(
    crypto,
    'randomFill',
    (original) =>
      ((target: Fillable, ...rest: unknown[]): void => {
        const generator = source.hasThreadPool() ? undefined : source.forCrypto();
        const done = rest.at(-1);
        if (generator === undefined || typeof done !== 'function')
          return Reflect.apply(original as never, crypto, [target, ...rest]);
        fillRange(generator, target, rest.slice(0, -1));
        setImmediate(() => (done as (...args: unknown[]) => void)(null, target));
      }) as typeof original,
  );
}

export function replaceRandomness(replacements: Replacements, source: RandomSource): void {
  replacements.replace(Math, 'random', (original) => () => source.forMath()?.draw() ?? original());
  replaceWebCrypto(replacements, source);
  replaceFills(replacements, source);
  replacements.replace(crypto, 'randomUUID', (original) => (options) => {
    const generator = source.forCrypto();
    return generator === undefined ? original(options) : uuid(generator);
  });
  for (const name of ['randomBytes', 'pseudoRandomBytes'])
    replacements.replace(
      crypto,
      name as 'randomBytes',
      (original) =>
        ((size: number, done?: (...args: unknown[]) => void) => {
          const generator = source.forCrypto();
          const isJob = done !== undefined && source.hasThreadPool() && name === 'randomBytes';
          if (generator === undefined || isJob)
            return Reflect.apply(original as never, crypto, [size, done]);
          const bytes = Buffer.alloc(size);
          fill(generator, bytes);
          if (done === undefined) return bytes;
          setImmediate(() => done(null, bytes));
          return undefined;
        }) as typeof original,
    );
  replacements.replace(
    crypto,
    'randomInt',
    (original) =>
      ((...args: unknown[]) => {
        const generator = source.forCrypto();
        const bounds = args.filter((argument): argument is number => typeof argument === 'number');
        if (generator === undefined) return Reflect.apply(original as never, crypto, args);
        const [min, max] =
          bounds.length === 1 ? [0, bounds[0] ?? 0] : [bounds[0] ?? 0, bounds[1] ?? 0];
        const value = min + Math.floor(generator.draw() * (max - min));
        const done = args.at(-1);
        if (typeof done !== 'function') return value;
        setImmediate(() => (done as (...args: unknown[]) => void)(null, value));
        return undefined;
      }) as typeof original,
  );
}

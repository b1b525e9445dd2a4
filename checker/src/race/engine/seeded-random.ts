/**
 * Replaces `Math.random` and the random functions of `crypto` for code under test, so that every
 * run with the same seed gets the same values.
 */

import crypto from 'node:crypto';
import { external } from './external.ts';
import type { Replacements } from './replacements.ts';
import { currentWorld } from './world.ts';

const BYTE = 256;

type WebCrypto = typeof globalThis.crypto;

interface Generator {
  draw(): number;
}

function externalGenerator(): Generator | undefined {
  const draw = external.source?.random();
  return draw === undefined ? undefined : { draw };
}

/** A service keeps data between runs, so repeated UUIDs and tokens would collide there. */
function seededWorld(): Generator | undefined {
  if (external.source !== null) return externalGenerator();
  const world = currentWorld();
  return world?.services === null ? world : undefined;
}

function fill(world: Generator, bytes: Uint8Array): void {
  for (let index = 0; index < bytes.length; index++) bytes[index] = Math.floor(world.draw() * BYTE);
}

function uuid(world: Generator): `${string}-${string}-${string}-${string}-${string}` {
  const bytes = Buffer.alloc(16);
  fill(world, bytes);
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40; // version 4
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80; // RFC 9562, section 4.1
  const hex = bytes.toString('hex');
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}

const viewOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

function replaceWebCrypto(replacements: Replacements): void {
  const prototype = Object.getPrototypeOf(globalThis.crypto) as WebCrypto;
  replacements.replace(
    prototype,
    'randomUUID',
    (original) =>
      function randomUUID(this: WebCrypto) {
        const world = seededWorld();
        return world === undefined ? original.call(this) : uuid(world);
      },
  );
  replacements.replace(
    prototype,
    'getRandomValues',
    (original) =>
      function getRandomValues<T>(this: WebCrypto, target: T): T {
        const world = seededWorld();
        if (world === undefined) return original.call(this, target as never) as T;
        fill(world, viewOf(target as ArrayBufferView));
        return target;
      } as typeof original,
  );
}

export function replaceRandomness(replacements: Replacements): void {
  replacements.replace(
    Math,
    'random',
    (original) => () => (externalGenerator() ?? currentWorld())?.draw() ?? original(),
  );
  replaceWebCrypto(replacements);
  replacements.replace(crypto, 'randomUUID', (original) => (options) => {
    const world = seededWorld();
    return world === undefined ? original(options) : uuid(world);
  });
  for (const name of ['randomBytes', 'pseudoRandomBytes'])
    replacements.replace(
      crypto,
      name as 'randomBytes',
      (original) =>
        ((size: number, done?: (...args: unknown[]) => void) => {
          const world = seededWorld();
          // An external simulation has a thread pool, whose job calls this again without `done`.
          const isJob = done !== undefined && external.source !== null && name === 'randomBytes';
          if (world === undefined || isJob)
            return Reflect.apply(original as never, crypto, [size, done]);
          const bytes = Buffer.alloc(size);
          fill(world, bytes);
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
        const world = seededWorld();
        const bounds = args.filter((argument): argument is number => typeof argument === 'number');
        if (world === undefined) return Reflect.apply(original as never, crypto, args);
        const [min, max] =
          bounds.length === 1 ? [0, bounds[0] ?? 0] : [bounds[0] ?? 0, bounds[1] ?? 0];
        const value = min + Math.floor(world.draw() * (max - min));
        const done = args.at(-1);
        if (typeof done !== 'function') return value;
        setImmediate(() => (done as (...args: unknown[]) => void)(null, value));
        return undefined;
      }) as typeof original,
  );
  replacements.replace(
    crypto,
    'randomFillSync',
    (original) =>
      ((target: ArrayBufferView | ArrayBufferLike, ...range: number[]) => {
        const world = seededWorld();
        if (world === undefined)
          return Reflect.apply(original as never, crypto, [target, ...range]);
        // For a typed array, the offset and size count elements rather than bytes.
        const elementBytes = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1;
        const [offset = 0, size = Infinity] = range;
        const bytes = ArrayBuffer.isView(target) ? viewOf(target) : new Uint8Array(target);
        fill(world, bytes.subarray(offset * elementBytes, (offset + size) * elementBytes));
        return target;
      }) as typeof original,
  );
}

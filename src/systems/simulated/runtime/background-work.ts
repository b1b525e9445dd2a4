// Gives the work of Node's thread pool a fixed place in virtual time.

import crypto from 'node:crypto';
import { allowLongComputation } from '../../object/watchdog.ts';
import { replaceCompression } from './internals.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';
import { afterPoolJob } from './thread-pool.ts';
import type { SimulatedProcess } from '../process.ts';
import { refuse } from '../process.ts';

/** The time that a job of the thread pool takes. */
const JOB_MS = 0.2;

/** These functions are synchronous without their callback. The others have a `Sync` form. */
const OPTIONAL_CALLBACK = /^(?:sign|verify|diffieHellman|encapsulate|decapsulate|randomBytes)$/;

/** These functions can draw from OpenSSL's random generator, which cannot be seeded. */
const UNSEEDED =
  /^(?:generate|encapsulate|sign$|createSign|createECDH|\w+DiffieHellman|publicEncrypt|encrypt|wrapKey)/;

/** V8 compiles on threads of its own, which a busy pool does not delay. */
const later = <T>(process: SimulatedProcess, compute: () => T | Promise<T>): Promise<T> =>
  new Promise<void>((done) => process.after(JOB_MS, done)).then(compute);

/** Every function that is given a callback runs its synchronous form in a later event, or is refused. */
function replaceCrypto(): void {
  const names = Object.keys(crypto).filter((name) => /^[a-z]/.test(name));
  patch(
    crypto,
    forEachName(names.join(' '), (name) => (process, ...args: unknown[]) => {
      process.world.hasUnseededBytes ||= UNSEEDED.test(name);
      if (typeof args.at(-1) !== 'function') return ORIGINAL;
      const compute: unknown = Reflect.get(
        crypto,
        OPTIONAL_CALLBACK.test(name) ? name : `${name}Sync`,
      );
      if (typeof compute !== 'function') refuse(`crypto.${name} with a callback`);
      const done = args.pop() as (error: unknown, ...results: unknown[]) => void;
      return afterPoolJob(process, JOB_MS, () => {
        let result: unknown;
        try {
          result = Reflect.apply(compute, crypto, args);
        } catch (error) {
          return done(error);
        }
        done(null, ...(name === 'generateKeyPair' ? Object.values(result as object) : [result]));
      });
    }),
  );
}

/** WebCrypto reads its arguments at once, so a program may reuse its buffers after the call. */
function copyOf(value: unknown): unknown {
  if (value instanceof ArrayBuffer) return value.slice(0);
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength).slice();
  return value?.constructor === Object
    ? Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)]))
    : value;
}

/** WebCrypto has no synchronous form, so the simulation pauses until the real call has finished. */
function replaceWebCrypto(): void {
  const prototype = Object.getPrototypeOf(crypto.subtle) as Record<
    string,
    (...args: unknown[]) => Promise<unknown>
  >;
  for (const [name, original] of Object.entries(prototype)) {
    // These two start no job.
    if (name === 'importKey' || name === 'exportKey') continue;
    patch(prototype, {
      [name](this: unknown, process: SimulatedProcess, ...args: unknown[]) {
        process.world.hasUnseededBytes ||= UNSEEDED.test(name);
        const copies = args.map(copyOf);
        let result: Promise<unknown> | undefined;
        process.world.realJobs.push(() => (result = original.apply(this, copies)));
        return new Promise<void>((done) => afterPoolJob(process, JOB_MS, done)).then(() => result);
      },
    });
  }
}

function replaceWebAssembly(): void {
  const wasm = Reflect.get(globalThis, 'WebAssembly') as Record<
    'Module' | 'Instance',
    new (...args: unknown[]) => object
  >;
  // V8 reuses the machine code of equal bytes as long as one module for them is alive.
  const alive = new Map<number, object>();
  const compile = (process: SimulatedProcess, bytes: ArrayBuffer): object => {
    process.usesWebAssembly = true;
    allowLongComputation(true);
    const module = new wasm.Module(bytes);
    alive.set(bytes.byteLength, module);
    return module;
  };
  patch(wasm, {
    ...forEachName(
      'compileStreaming instantiateStreaming',
      (name) => () => refuse(`WebAssembly.${name}`),
    ),
    compile: (process, bytes: ArrayBuffer) => later(process, () => compile(process, bytes)),
    instantiate: (process, source: object, imports: unknown) =>
      later(process, () => {
        if (source instanceof wasm.Module) return new wasm.Instance(source, imports);
        const module = compile(process, source as ArrayBuffer);
        return { module, instance: new wasm.Instance(module, imports) };
      }),
  });
}

export function replaceBackgroundWork(): void {
  replaceCompression(JOB_MS);
  replaceCrypto();
  replaceWebCrypto();
  replaceWebAssembly();
}

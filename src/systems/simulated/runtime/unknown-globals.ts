// Refuses the globals of Node.js that are not listed here. All processes share one realm, so a global that
// a later version adds could read the real clock, or carry state from one node to another.

import { execFileSync } from 'node:child_process';
import process from 'node:process';
import { tryOr } from '../fs/disk.ts';
import { CLIENT_MACHINE, currentProcess, refuse } from '../process.ts';

const namesIn = (text: string): Set<string> => new Set(text.split(/\s+/));

/** These only compute, or other parts of the simulator replace them. */
const KNOWN_GLOBALS = namesIn(`AbortController AbortSignal AggregateError Array ArrayBuffer
  AsyncDisposableStack Atomics BigInt BigInt64Array BigUint64Array Blob Boolean BroadcastChannel Buffer
  ByteLengthQueuingStrategy CloseEvent CompressionStream CountQueuingStrategy Crypto CryptoKey CustomEvent
  DOMException DataView Date DecompressionStream DisposableStack Error ErrorEvent EvalError Event
  EventSource EventTarget File FinalizationRegistry Float16Array Float32Array Float64Array FormData Function
  Headers Infinity Int16Array Int32Array Int8Array Intl Iterator JSON Map Math MessageChannel MessageEvent
  MessagePort NaN Navigator Number Object Performance PerformanceEntry PerformanceMark PerformanceMeasure
  PerformanceObserver PerformanceObserverEntryList PerformanceResourceTiming Promise Proxy
  QuotaExceededError RangeError ReadableByteStreamController ReadableStream ReadableStreamBYOBReader
  ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError
  Reflect RegExp Request Response Set SharedArrayBuffer Storage String SubtleCrypto SuppressedError Symbol
  SyntaxError Temporal TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
  TransformStreamDefaultController TypeError URIError URL URLPattern URLSearchParams Uint16Array Uint32Array
  Uint8Array Uint8ClampedArray WeakMap WeakRef WeakSet WebAssembly WebSocket WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter atob btoa clearImmediate clearInterval
  clearTimeout console crypto decodeURI decodeURIComponent encodeURI encodeURIComponent escape eval fetch
  global globalThis isFinite isNaN navigator parseFloat parseInt performance process queueMicrotask
  setImmediate setInterval setTimeout structuredClone undefined unescape`);

const SHARED_STORAGE = namesIn('localStorage sessionStorage');

/** The known members of the global objects that describe the process or measure its time. */
const KNOWN_MEMBERS = {
  navigator: namesIn('constructor hardwareConcurrency language languages locks platform userAgent'),
  performance:
    namesIn(`clearMarks clearMeasures clearResourceTimings constructor eventLoopUtilization
    getEntries getEntriesByName getEntriesByType mark markResourceTiming measure nodeTiming now
    onresourcetimingbufferfull setResourceTimingBufferSize timeOrigin timerify toJSON`),
};

/** A library may test for the value, so only a call or an access to one of its members is refused. */
function refusing(what: string, real: unknown): unknown {
  if (real === undefined) return undefined;
  const onUse = (): never => refuse(what);
  if (Object(real) !== real) return onUse();
  const traps = { apply: onUse, construct: onUse, get: onUse, set: onUse, ownKeys: onUse };
  return new Proxy(typeof real === 'function' ? function refused(): void {} : {}, traps);
}

/** A node that assigns a polyfill to the property gets that instead. */
function guard(owner: object, name: string, what: string): void {
  const property = Object.getOwnPropertyDescriptor(owner, name);
  if (property?.configurable !== true) return;
  const polyfills = new WeakMap<object, unknown>();
  let read = (self: unknown): unknown => (property.get ? property.get.call(self) : property.value);
  const nodeOf = (): object | null => {
    const current = currentProcess();
    return current?.machine.id === CLIENT_MACHINE ? null : current;
  };
  const guarded: PropertyDescriptor = {
    configurable: true,
    enumerable: property.enumerable === true,
    get(this: unknown): unknown {
      const real = read(this);
      // The first read of a lazy global replaces its property.
      if (Object.getOwnPropertyDescriptor(owner, name)?.get !== guarded.get) {
        read = () => real;
        Object.defineProperty(owner, name, guarded);
      }
      const node = nodeOf();
      if (node === null) return real;
      return polyfills.has(node) ? polyfills.get(node) : refusing(what, real);
    },
    set(value: unknown): void {
      const node = nodeOf();
      if (node === null) read = () => value;
      else polyfills.set(node, value);
    },
  };
  Object.defineProperty(owner, name, guarded);
}

/** Only a new process can tell the globals of Node.js from those that linlab's caller has added. */
function builtInAmong(names: readonly string[]): readonly string[] {
  if (names.length === 0) return names;
  return tryOr(names, () => {
    const listed = execFileSync(process.execPath, ['--input-type=module'], {
      input: "console.log(Object.getOwnPropertyNames(globalThis).join(' '))",
      env: { ...process.env, NODE_OPTIONS: '' },
      encoding: 'utf8',
    });
    return names.filter((name) => namesIn(listed).has(name));
  });
}

export function refuseUnknownGlobals(): void {
  const unknown = Object.getOwnPropertyNames(globalThis).filter(
    (name) => !KNOWN_GLOBALS.has(name) && !SHARED_STORAGE.has(name) && !name.startsWith('_'),
  );
  for (const name of [...SHARED_STORAGE, ...builtInAmong(unknown)])
    guard(globalThis, name, `the global ${name}`);
  for (const [global, known] of Object.entries(KNOWN_MEMBERS)) {
    if (!(global in globalThis)) continue;
    const prototype = Object.getPrototypeOf(Reflect.get(globalThis, global)) as object;
    if (prototype === Object.prototype) continue;
    for (const name of Object.getOwnPropertyNames(prototype))
      if (!known.has(name)) guard(prototype, name, `${global}.${name}`);
  }
}

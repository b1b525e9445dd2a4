/**
 * Tracks real work that the scheduler waits for but does not reorder: password hashing, compression,
 * name resolution, and the immediates of libraries.
 */

import { AsyncResource, createHook, executionAsyncId } from 'node:async_hooks';
import { subtle } from 'node:crypto';
import timers from 'node:timers';
import type { Replacements } from '../engine/replacements.ts';
import type { Method } from '../engine/values.ts';
import type { World } from '../engine/world.ts';
import { SETUP_OWNER, currentWorld } from '../engine/world.ts';
import { isCompiling, usesRealTimers } from './callers.ts';
import type { Host } from './host.ts';
import { refusal } from './host.ts';

interface NativeTimeout extends NodeJS.Timeout {
  readonly _destroyed: boolean;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  readonly _timerArgs?: unknown[];
}

const { clearTimeout: clearRealTimeout } = timers;

/** The `async_hooks` types that call back exactly once. Only native addons use lower-case names. */
const ONE_SHOT =
  /^(GETADDRINFOREQWRAP|QUERYWRAP|FILEHANDLECLOSEREQ)$|^(?!TickObject|Microtask).*[a-z]/;

const UNSUPPORTED: Readonly<Record<string, string>> = {
  PROCESSWRAP: 'starts a child process',
  WORKER: 'starts a worker thread',
  HTTP2SESSION: 'uses HTTP/2',
};

/** A library that polls with `setImmediate` may be waiting for the scheduler. */
const IMMEDIATES_MAX = 1_000;

export class Background {
  readonly #host: Host;
  /** For each operation, a function that returns whether it is still in progress. */
  readonly #tasks = new Map<unknown, { readonly type: string; isRunning(): boolean }>();
  #immediateCount = 0;
  #streams: object[] = [];
  /** The real timers that drivers set in this run, with their due times in virtual time. */
  readonly #driverTimers = new Map<NativeTimeout, number>();

  constructor(host: Host) {
    this.#host = host;
  }

  install(replacements: Replacements): void {
    const hook = createHook({
      init: (id, type, _trigger, resource) => {
        if (type === 'PROMISE') return;
        // Newer Node versions call a native addon's callback without the context of its caller.
        const world =
          currentWorld() ?? (this.#tasks.has(executionAsyncId()) ? this.#host.world : null);
        if (world !== null) this.#add(world, id, type, resource);
      },
      after: (id) => {
        if (this.#tasks.delete(id)) this.#host.wake();
      },
    }).enable();
    replacements.onUndo(() => hook.disable());
    // `fetch` and Prisma compile WebAssembly when they are first used.
    const webAssembly = Reflect.get(globalThis, 'WebAssembly') as object;
    this.#trackPromises(replacements, 'WebAssembly', webAssembly, ['compile', 'instantiate']);
    // In newer Node versions, a WebCrypto job has no callback, and so looks like a synchronous one.
    const webCrypto = Object.getPrototypeOf(subtle) as object;
    this.#trackPromises(replacements, 'WebCrypto', webCrypto, Object.keys(webCrypto));
  }

  #trackPromises(
    replacements: Replacements,
    type: string,
    target: object,
    names: readonly string[],
  ): void {
    const tasks = this.#tasks;
    for (const name of names)
      replacements.replace(
        target as Record<string, Method>,
        name,
        (native) =>
          function (this: unknown, ...args) {
            const result = Reflect.apply(native, this, args) as Promise<unknown>;
            tasks.set(result, { type, isRunning: () => true });
            return result.finally(() => tasks.delete(result));
          },
      );
  }

  #add(world: World, id: number, type: string, resource: object): void {
    const track = (isRunning: () => boolean): void => void this.#tasks.set(id, { type, isRunning });
    if (type === 'Timeout') {
      const timer = resource as NativeTimeout;
      if (world.faults.size > 0 && timer._repeat === null && usesRealTimers(false))
        this.#driverTimers.set(timer, world.nowMs + timer._idleTimeout);
    } else if (type === 'Immediate') {
      if (this.#immediateCount++ >= IMMEDIATES_MAX) world.limitsReached.add('real-work');
      else if (usesRealTimers(true)) track(() => Reflect.get(resource, '_destroyed') !== true);
    } else if (type === 'ZLIB') this.#streams.push(resource);
    // The synchronous variant of a crypto job has no callback.
    else if (type.endsWith('REQUEST'))
      track(() => typeof Reflect.get(resource, 'ondone') === 'function');
    else if (ONE_SHOT.test(type) && !(resource instanceof AsyncResource)) track(() => true);
    else if (type in UNSUPPORTED && world.owner !== SETUP_OWNER && !isCompiling())
      this.#host.fail(
        refusal(
          String(UNSUPPORTED[type]),
          'Wrap the function that does so in `slow(fn, { real: true })`.',
        ),
      );
  }

  /** Returns the type of an operation that is in progress, or null. */
  runningType(): string | null {
    for (const [id, { type, isRunning }] of this.#tasks) {
      if (isRunning()) return type;
      this.#tasks.delete(id);
    }
    return this.#streams.some((stream) => Reflect.get(stream, 'buffer')) ? 'ZLIB' : null;
  }

  beginStep(): void {
    this.#immediateCount = 0;
  }

  /**
   * Fires the next timer of a driver early, such as its query timeout or its delay before it
   * reconnects. Returns false if no such timer is due by `limitMs` in virtual time.
   */
  fireDriverTimer(limitMs: number): boolean {
    const [next] = [...this.#driverTimers]
      .filter(([timer, dueMs]) => !timer._destroyed && dueMs <= limitMs)
      .sort(([, a], [, b]) => a - b);
    const { world } = this.#host;
    if (next === undefined || world === null) return false;
    const [timer, dueMs] = next;
    const { _onTimeout: callback, _timerArgs: args = [] } = timer;
    clearRealTimeout(timer);
    world.nowMs = Math.max(world.nowMs, dueMs);
    try {
      this.#host.captureOrigin().run(() => Reflect.apply(callback, timer, args));
    } catch (error) {
      world.loose.push(error);
    }
    return true;
  }

  finishRun(): void {
    this.#streams = [];
    this.#driverTimers.clear();
  }
}

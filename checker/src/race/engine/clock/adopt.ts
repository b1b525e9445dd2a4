/**
 * Moves real timers onto a virtual clock. A module that saved `setTimeout` or `promisify(setTimeout)`
 * when it was loaded bypasses the replaced functions, but `async_hooks` still reports its timers. This
 * relies on fields of Node's `lib/internal/timers.js`. A timer without those fields is left alone.
 */

import { createHook } from 'node:async_hooks';
import timers from 'node:timers';
import { INFRASTRUCTURE_FRAME } from '../../libraries/packages.ts';
import type { CurrentClock, VirtualClock } from './clock.ts';
import type { Callback } from './handles.ts';
import { Immediate, Timeout } from './handles.ts';

const { clearImmediate: clearNativeImmediate } = timers;

interface Link {
  _idlePrev: Link | null;
  _idleNext: Link | null;
}

interface NativeTimeout extends Link {
  readonly _onTimeout: Callback;
  readonly _timerArgs: unknown[] | undefined;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  unref(): unknown;
}

interface NativeImmediate extends NodeJS.Immediate {
  readonly _argv: unknown[] | undefined;
  readonly _destroyed: boolean;
}

export const TIMER_FRAME = /^node:(timers|internal\/(timers|async_hooks|abort_controller))/;

/** Enough to reach past Node's timer frames. */
const FRAMES_MAX = 16;

/** Returns the files on the stack below `top`, innermost first. */
export function callerFiles(top: (...args: never[]) => void): string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES_MAX;
  Error.prepareStackTrace = (_, frames) => frames.flatMap((frame) => frame.getFileName() ?? []);
  const holder: { stack?: unknown } = {};
  Error.captureStackTrace(holder, top);
  const { stack } = holder;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return Array.isArray(stack) ? stack : [];
}

/** Node enqueues a timer after it has reported it, so the removal has to wait for a microtask. */
const afterEnqueue = (remove: () => void): void => void Promise.resolve().then(remove);

function adoptTimeout(clock: VirtualClock, native: NativeTimeout): void {
  const kind = native._repeat === null ? 'timeout' : 'interval';
  const callback = native._onTimeout.bind(native);
  const virtual = new Timeout(clock, kind, callback, native._idleTimeout, native._timerArgs);
  native.unref();
  for (const name of ['ref', 'unref', 'hasRef', 'refresh'] as const) {
    const value = (): unknown => {
      const result = virtual[name]();
      return result === virtual ? native : result;
    };
    Object.defineProperty(native, name, { value });
  }
  Object.defineProperty(native, '_onTimeout', {
    get: () => virtual._onTimeout,
    set: (value: Callback | null) => (virtual._onTimeout = value),
  });
  afterEnqueue(() => {
    const { _idlePrev: previous, _idleNext: next } = native;
    if (previous) previous._idleNext = next;
    if (next) next._idlePrev = previous;
    native._idlePrev = native._idleNext = null;
  });
}

/** `hasHandle` is false for the promise API, whose caller cannot call `clearImmediate`. */
function adoptImmediate(clock: VirtualClock, native: NativeImmediate, hasHandle: boolean): void {
  const virtual = new Immediate(clock, native._onImmediate.bind(native), native._argv);
  afterEnqueue(() => {
    if (native._destroyed) virtual.close();
    clearNativeImmediate(native);
    if (!hasHandle) return;
    native._onImmediate = virtual._onImmediate;
    Object.defineProperty(native, '_destroyed', { get: () => virtual._destroyed });
  });
}

/** Adopts the real timers that code on a virtual clock creates. Returns a function that stops it. */
export function adoptNativeTimers(current: CurrentClock): () => void {
  function init(_id: number, type: string, _trigger: number, resource: object): void {
    if (type !== 'Timeout' && type !== 'Immediate') return;
    const clock = current(type === 'Immediate');
    if (clock === undefined || typeof Reflect.get(resource, `_on${type}`) !== 'function') return;
    // `refresh()` reports an expired timer again. That timer belongs to code in real time.
    if (typeof Reflect.get(resource, '_idleStart') === 'number') return;
    const files = callerFiles(init);
    if (INFRASTRUCTURE_FRAME.test(files.find((file) => !TIMER_FRAME.test(file)) ?? '')) return;
    if (type === 'Timeout') adoptTimeout(clock, resource as NativeTimeout);
    else
      adoptImmediate(clock, resource as NativeImmediate, !files.includes('node:timers/promises'));
  }
  // Versions of Node that know `trackPromises` skip the cost of reporting every promise.
  const options = { init, trackPromises: false };
  const hook = createHook(options).enable();
  return () => void hook.disable();
}

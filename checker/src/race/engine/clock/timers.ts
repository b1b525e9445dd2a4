/** The timer functions of the global scope, `node:timers` and `node:timers/promises` on a virtual clock. */

import timers from 'node:timers';
import promises from 'node:timers/promises';
import type { Replacements } from '../replacements.ts';
import type { CurrentClock, VirtualClock } from './clock.ts';
import type { Callback } from './handles.ts';
import { Immediate, Timeout } from './handles.ts';
import type { Route } from './route.ts';
import { NATIVE, createRoute } from './route.ts';

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

class AbortError extends Error {
  readonly code = 'ABORT_ERR';
  override readonly name = 'AbortError';

  constructor(signal: AbortSignal | undefined) {
    super('The operation was aborted', { cause: signal?.reason });
  }
}

function routeCallbacks(route: Route, owner: object): void {
  const start =
    (kind: 'timeout' | 'interval') =>
    (clock: VirtualClock, callback: Callback, delay: unknown, ...args: unknown[]) =>
      typeof callback === 'function' ? new Timeout(clock, kind, callback, delay, args) : NATIVE;
  const clear = (clock: VirtualClock, handle: unknown): unknown => {
    const isId = typeof handle === 'number' || typeof handle === 'string';
    const timer = isId ? clock.timersById.get(String(handle)) : handle;
    return timer instanceof Timeout ? void timer.close() : NATIVE;
  };
  const isNative = (handle: unknown): boolean =>
    !handle || (typeof handle === 'object' && !(handle instanceof Timeout));
  route(owner, 'setTimeout', start('timeout'));
  route(owner, 'setInterval', start('interval'));
  route(owner, 'clearTimeout', clear, isNative);
  route(owner, 'clearInterval', clear, isNative);
  route(owner, 'setImmediate', (clock, callback: Callback, ...args: unknown[]) =>
    typeof callback === 'function' ? new Immediate(clock, callback, args) : NATIVE,
  );
  route(owner, 'clearImmediate', (_, handle: unknown) =>
    handle instanceof Immediate ? void handle.close() : NATIVE,
  );
}

/** False if Node rejects the call without starting a timer. */
function startsTimer(delay: unknown, options: Options = {}): boolean {
  if (delay !== undefined && typeof delay !== 'number') return false;
  if (typeof options !== 'object' || options === null) return false;
  const { signal, ref = true } = options;
  return typeof ref === 'boolean' && (signal === undefined || signal?.aborted === false);
}

function abortable(
  start: (done: Callback) => Timeout | Immediate,
  { signal }: Options = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      handle.close();
      reject(new AbortError(signal));
    };
    const handle = start((value) => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    signal?.addEventListener('abort', abort, { once: true });
  });
}

const sleep = (clock: VirtualClock, delay: unknown, value: unknown, options?: Options): unknown =>
  startsTimer(delay, options)
    ? abortable((done) => new Timeout(clock, 'timeout', done, delay, [value]), options)
    : NATIVE;

const immediate = (clock: VirtualClock, value?: unknown, options?: Options): unknown =>
  startsTimer(0, options)
    ? abortable((done) => new Immediate(clock, done, [value]), options)
    : NATIVE;

/** The interval keeps running while the consumer is busy, and missed ticks are delivered afterwards. */
async function* ticks(
  clock: VirtualClock,
  delay: unknown,
  value: unknown,
  { signal }: Options = {},
): AsyncGenerator {
  let backlog = 0;
  let wake: (() => void) | undefined;
  const tick = (): void => {
    backlog++;
    wake?.();
  };
  const interval = new Timeout(clock, 'interval', tick, delay);
  const abort = (): void => {
    interval.close();
    wake?.();
  };
  signal?.addEventListener('abort', abort, { once: true });
  try {
    while (signal?.aborted !== true) {
      if (backlog === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; backlog > 0; backlog--) yield value;
    }
    throw new AbortError(signal);
  } finally {
    interval.close();
    signal?.removeEventListener('abort', abort);
  }
}

/** The stack would show only the clock's own frames, and collecting it costs more than the abort. */
function timeoutReason(): DOMException {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  Error.stackTraceLimit = stackTraceLimit;
  return reason;
}

function timeoutSignal(clock: VirtualClock, delay: number): unknown {
  if (typeof delay !== 'number' || delay !== delay >>> 0) return NATIVE;
  const controller = new AbortController();
  new Timeout(clock, 'signal', () => controller.abort(timeoutReason()), delay).unref();
  return controller.signal;
}

export function replaceTimers(replacements: Replacements, current: CurrentClock): void {
  const route = createRoute(replacements, current);
  routeCallbacks(route, globalThis);
  routeCallbacks(route, timers);
  route(promises, 'setTimeout', sleep);
  route(promises, 'setImmediate', immediate);
  route(promises, 'setInterval', (clock, delay: unknown, value: unknown, options?: Options) =>
    startsTimer(delay, options) ? ticks(clock, delay, value, options) : NATIVE,
  );
  route(promises.scheduler, 'wait', (clock, delay: unknown, options?: Options) =>
    sleep(clock, delay, undefined, options),
  );
  route(promises.scheduler, 'yield', (clock) => immediate(clock));
  route(AbortSignal, 'timeout', timeoutSignal);
}

/**
 * Virtual counterparts of Node's `Timeout` and `Immediate`. The members that start with an underscore
 * are the ones that Node's own `clearTimeout` and `clearImmediate` use, so references to those functions
 * that were saved before the simulation began still cancel a virtual timer.
 */

import { AsyncResource } from 'node:async_hooks';
import type { VirtualClock } from './clock.ts';

export type Callback = (...args: unknown[]) => unknown;

const DELAY_MS_MAX = 2 ** 31 - 1;

/** Virtual timer IDs start far above those of real timers, because `clearTimeout` accepts both. */
const FIRST_ID = 2 ** 40;

/** Node replaces a delay that is out of range, or not a number, with 1. */
function normalizeDelay(delay: unknown): number {
  const ms = Math.trunc((delay as number) * 1);
  return ms >= 1 && ms <= DELAY_MS_MAX ? ms : 1;
}

/** Unlike a private field, this lets `ref` and `unref` accept any receiver, as in Node.js. */
const HAS_REF = Symbol('hasRef');

abstract class Handle {
  /** Carries `AsyncLocalStorage` stores from the creator to the callback. */
  readonly #context = new AsyncResource('AsyncTimerResource');
  [HAS_REF] = true;

  abstract close(): this;

  protected invoke(callback: Callback, args: readonly unknown[]): void {
    this.#context.runInAsyncScope(callback, this, ...args);
  }

  hasRef(): boolean {
    return this[HAS_REF];
  }

  ref(): this {
    this[HAS_REF] = true;
    return this;
  }

  /** The timer still fires, as it does in a process that has other work. */
  unref(): this {
    this[HAS_REF] = false;
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export class Timeout extends Handle {
  _destroyed = false;
  /** Node's `timers.unenroll` stops an interval by setting this to -1. */
  _idleTimeout: number;
  /** The delay after which the timer fires again, or null. */
  _repeat: number | null;
  readonly #clock: VirtualClock;
  readonly #kind: 'timeout' | 'interval' | 'signal';
  readonly #args: readonly unknown[];
  #callback: Callback | null;
  #cancel: (() => void) | undefined;
  #id: number | undefined;

  constructor(
    clock: VirtualClock,
    kind: 'timeout' | 'interval' | 'signal',
    callback: Callback,
    delay: unknown,
    args: readonly unknown[] = [],
  ) {
    super();
    this._idleTimeout = normalizeDelay(delay);
    this._repeat = kind === 'interval' ? this._idleTimeout : null;
    this.#clock = clock;
    this.#kind = kind;
    this.#callback = callback;
    this.#args = args;
    this.refresh();
  }

  get _onTimeout(): Callback | null {
    return this.#callback;
  }

  set _onTimeout(callback: Callback | null) {
    if (callback) this.#callback = callback;
    else this.close();
  }

  refresh(): this {
    this.#arm(this.#clock.now());
    return this;
  }

  close(): this {
    this.#cancel?.();
    this.#cancel = undefined;
    this.#callback = null;
    this._destroyed = true;
    return this;
  }

  [Symbol.toPrimitive](): number {
    const { timersById } = this.#clock;
    this.#id ??= FIRST_ID + timersById.size;
    timersById.set(String(this.#id), this);
    return this.#id;
  }

  #arm(startMs: number): void {
    if (this.#callback === null) return;
    this.#cancel?.();
    this._destroyed = false;
    this.#cancel = this.#clock.schedule({
      kind: this.#kind === 'signal' ? 'timeout' : this.#kind,
      isSignal: this.#kind === 'signal',
      delayMs: this._idleTimeout,
      dueMs: startMs + this._idleTimeout,
      fire: () => this.#fire(),
      hasRef: () => this.hasRef(),
    });
  }

  #fire(): void {
    const startMs = this.#clock.now();
    this.#cancel = undefined;
    try {
      if (this.#callback !== null) this.invoke(this.#callback, this.#args);
    } finally {
      if (this._repeat && this._idleTimeout !== -1) {
        this._idleTimeout = this._repeat;
        this.#arm(startMs);
      }
      this._destroyed = this.#cancel === undefined;
    }
  }
}

export class Immediate extends Handle {
  readonly _onImmediate: Callback;
  #cancel: (() => void) | undefined;

  constructor(clock: VirtualClock, callback: Callback, args: readonly unknown[] = []) {
    super();
    this._onImmediate = callback;
    const fire = (): void => {
      this.#cancel = undefined;
      this.invoke(callback, args);
    };
    this.#cancel = clock.schedule({
      kind: 'immediate',
      delayMs: 0,
      dueMs: clock.now(),
      fire,
      hasRef: () => this.hasRef(),
    });
  }

  /**
   * Node's `clearImmediate` reads this. Given false, it would decrement its count of real
   * immediates and stall the event loop, so the read itself has to cancel.
   */
  get _destroyed(): boolean {
    this.close();
    return true;
  }

  override hasRef(): boolean {
    return this.#cancel !== undefined && super.hasRef();
  }

  close(): this {
    this.#cancel?.();
    this.#cancel = undefined;
    return this;
  }
}

/**
 * Functions passed to a dependency. A callback that is part of a call, such as the body of a
 * transaction, runs at once. Any other invocation is a notification, which the scheduler delivers.
 */

import { types } from 'node:util';
import type { Channel } from './channel.ts';
import { trackChanges } from './copy.ts';
import { formatValue } from './format-value.ts';
import type { Discoveries } from './discoveries.ts';
import type { RealCall } from './real-calls.ts';
import type { Transfer } from './transfer.ts';
import type { Method } from './values.ts';
import { isThenable, sourceOf, proxyTargets, unwrap } from './values.ts';
import type { World } from './world.ts';

/** Whether a method name suggests that it adds or removes an event listener. */
export const isSubscription = (path: string): boolean =>
  /(^|\.)(on([A-Z]\w*)?|once|off|add|push|register)$/.test(path) ||
  /(listen|subscri|watch|observe|consume|notif|handler|callback)\w*$/i.test(path);

/** Methods that may install a function whose result the dependency needs, such as a serializer. */
const HOOK_SETTER =
  /\.(set(?!On[A-Z])|use|define|with|configure|function|map|filter|sort|where)\w*$/;

/** Classes and the dependency's own functions are not callbacks. */
export const isCallback = (value: unknown): value is Method =>
  typeof value === 'function' &&
  !proxyTargets.has(value) &&
  !/^class\b|^function [A-Z]\w*\(\) \{ \[native/.test(sourceOf(value));

export interface Callback {
  readonly proxy: Method;
  /** The number of calls in progress that received this callback. */
  openCalls: number;
  invocations: number;
  /** The latest call that received this callback. Set only for a dependency that does real I/O. */
  realCall: RealCall | undefined;
  /** Runs on each notification. */
  onNotify?: () => void;
}

export class Callbacks {
  /** The number of calls to the dependency that are currently on the call stack. */
  depth = 0;
  /** Maps each proxy to the client's function. */
  readonly originals = new Map<object, Method>();
  readonly #callbacks = new Map<Method, Callback>();
  readonly #world: World;
  readonly #channel: Channel;
  readonly #transfer: Transfer;
  readonly #discoveries: Discoveries;

  constructor(world: World, channel: Channel, transfer: Transfer, discoveries: Discoveries) {
    this.#world = world;
    this.#channel = channel;
    this.#transfer = transfer;
    this.#discoveries = discoveries;
  }

  /**
   * Registers a callback for a call. The same function gets the same proxy, so that `off(listener)`
   * finds the listener that `on(listener)` added.
   */
  open(fn: Method, path: string, realCall: RealCall | undefined): Callback {
    let callback = this.#callbacks.get(fn);
    // Concurrent real transactions that share a body each need to know their own call.
    const isInUse = realCall !== undefined && callback?.openCalls !== 0 && !isSubscription(path);
    if (callback === undefined || isInUse) callback = this.#create(fn, path);
    callback.openCalls++;
    callback.realCall = realCall;
    return callback;
  }

  #create(fn: Method, path: string): Callback {
    const apply = (_: Method, self: unknown, args: unknown[]): unknown => {
      const { realCall, openCalls } = callback;
      callback.invocations++;
      const invoke = (): unknown =>
        openCalls > 0 || this.#discoveries.has('hook', path)
          ? this.#invoke(fn, self, args, realCall)
          : this.#notify(fn, self, args, path);
      callback.onNotify?.();
      return realCall === undefined ? invoke() : this.#world.inside(realCall.owner, invoke);
    };
    const callback: Callback = {
      proxy: new Proxy(fn, { apply }),
      openCalls: 0,
      invocations: 0,
      realCall: undefined,
    };
    this.#callbacks.set(fn, callback);
    this.originals.set(callback.proxy, fn);
    return callback;
  }

  #bind(fn: Method, self: unknown, args: unknown[], copies?: Map<object, object>): () => unknown {
    const received = args.map((argument) => this.#transfer.toClient(argument, 'tx', copies));
    // Arrow functions ignore their receiver, which is often the dependency's list of listeners.
    const usesReceiver = /\bthis\b/.test(sourceOf(fn));
    const receiver = usesReceiver ? this.#transfer.toClient(self, 'tx', copies) : undefined;
    return () => Reflect.apply(fn, receiver, received);
  }

  #invoke(fn: Method, self: unknown, args: unknown[], realCall: RealCall | undefined): unknown {
    const copies = new Map<object, object>();
    const run = this.#bind(fn, self, args, copies);
    const writeBack = trackChanges(copies, (value) => this.#transfer.toDependency(value));
    const result = run();
    if (types.isPromise(result)) {
      realCall?.suspendUntil(result);
      return copies.size === 0 ? result : result.finally(writeBack);
    }
    writeBack();
    // A query builder that the dependency awaits runs as a part of the enclosing call.
    return Array.isArray(result) ? result.map(unwrap) : unwrap(result);
  }

  /** Returns a promise of the callback's result, for a dependency that awaits its listeners. */
  #notify(fn: Method, self: unknown, args: unknown[], path: string): unknown {
    const run = this.#bind(fn, self, args);
    const mayBeHook = this.depth > 0 && HOOK_SETTER.test(path) && !isSubscription(path);
    this.#world.realCalls.wake();
    if (this.#world.direct) return run();
    return new Promise((resolve) => {
      this.#channel.send({
        kind: 'push',
        of: this.#channel.name,
        label: `${path}>`,
        tell: () => `${path} ⇒ ${args.map(formatValue).join(', ')}`,
        fire: () => {
          const result = run();
          if (mayBeHook && result !== undefined && !isThenable(result))
            this.#discoveries.add('hook', path);
          // Resolving with a query builder would execute it.
          resolve(isThenable(result) && !types.isPromise(result) ? undefined : result);
        },
      });
    });
  }
}

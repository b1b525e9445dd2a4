/** Creates proxies for a dependency and for the handles that it returns, such as connections. */

import { types } from 'node:util';
import type { Callback } from './callbacks.ts';
import { Callbacks, isCallback, isSubscription } from './callbacks.ts';
import type { Channel, Request } from './channel.ts';
import { formatValue } from './format-value.ts';
import type { Discoveries } from './discoveries.ts';
import { methodAccess } from './method-access.ts';
import type { RealCall } from './real-calls.ts';
import { formatQuery } from '../../wire/text.ts';
import type { Handles } from './transfer.ts';
import { Transfer, handleName } from './transfer.ts';
import type { RequestFault } from './pending-event.ts';
import type { Method } from './values.ts';
import { isHandle, isReference, isThenable, proxyTargets, thenableKind, unwrap } from './values.ts';
import type { World } from './world.ts';
import { SETUP_OWNER } from './world.ts';

interface Settings {
  readonly faults: readonly RequestFault[];
  readonly isReal: boolean;
  readonly timeoutMs: number | undefined;
}

const UNWRAPPED_KEYS = new Set<PropertyKey>(['constructor', 'prototype', Symbol.hasInstance]);
const FUNCTION_KEYS = new Set<PropertyKey>(['call', 'apply', 'bind']);
const PROMISE_KEYS = new Set<PropertyKey>(['then', 'catch', 'finally']);

/**
 * The proxy target for functions. A bound copy can be called and constructed, and has no
 * non-configurable property that would restrict the proxy.
 */
function callable(): void {}

export class Dependency implements Handles {
  readonly #world: World;
  readonly #channel: Channel;
  readonly #discoveries: Discoveries;
  readonly #settings: Settings;
  readonly #transfer: Transfer;
  readonly #callbacks: Callbacks;
  readonly #proxies = new Map<object, object>();
  /** For each thenable, the call that returned it. */
  readonly #origins = new Map<unknown, Pick<Request, 'path' | 'describe'>>();

  constructor(world: World, channel: Channel, discoveries: Discoveries, settings: Settings) {
    this.#world = world;
    this.#channel = channel;
    this.#discoveries = discoveries;
    this.#settings = settings;
    this.#transfer = new Transfer(this, discoveries, settings.isReal);
    this.#callbacks = new Callbacks(world, channel, this.#transfer, discoveries);
  }

  known(target: object): object | undefined {
    return this.#proxies.get(target) ?? this.#callbacks.originals.get(target);
  }

  wrap(target: object, path: string): object {
    const proxy = this.known(target) ?? this.#createProxy(target, path);
    this.#proxies.set(target, proxy);
    return proxy;
  }

  /** `holder` is the object from which a method was read. */
  #createProxy(target: object, path: string, holder?: object): object {
    // Instances share their methods, so each instance needs its own method proxies.
    const methods = new Map<unknown, object>();
    // A proxy of a frozen object must return its exact members, so the proxy gets an empty target.
    const proxy = new Proxy<object>(typeof target === 'function' ? callable.bind(null) : {}, {
      get: (_, key) => this.#read(target, key, path, methods),
      set: (_, key, value) => {
        this.#transfer.noteWrite(target);
        // The client's own promise keeps its identity when it is read back.
        if (types.isPromise(value)) methods.set(value, value);
        return Reflect.set(target, key, value);
      },
      has: (_, key) => Reflect.has(target, key),
      defineProperty: (_, key, descriptor) => Reflect.defineProperty(target, key, descriptor),
      deleteProperty: (_, key) => Reflect.deleteProperty(target, key),
      ownKeys: () => Reflect.ownKeys(target),
      getOwnPropertyDescriptor: (_, key) => {
        const descriptor = Reflect.getOwnPropertyDescriptor(target, key);
        return descriptor === undefined ? undefined : { ...descriptor, configurable: true };
      },
      getPrototypeOf: () => Reflect.getPrototypeOf(target),
      apply: (_, receiver: unknown, args: unknown[]) => {
        const self = unwrap(receiver);
        return this.#call(
          target as Method,
          self === receiver ? (holder ?? self) : self,
          path,
          args,
        );
      },
      construct: (_, args: unknown[], newTarget) => {
        const create: Method = (...constructorArgs) =>
          Reflect.construct(target as Method, constructorArgs, unwrap(newTarget) as Method);
        return this.#call(create, undefined, path, args) as object;
      },
    });
    proxyTargets.set(proxy, target);
    return proxy;
  }

  #read(
    target: object,
    key: string | symbol,
    path: string,
    methods: Map<unknown, object>,
  ): unknown {
    const value: unknown = Reflect.get(target, key, target);
    if (!isReference(value) || UNWRAPPED_KEYS.has(key)) return value;
    const known = methods.get(value) ?? this.known(value);
    if (known !== undefined) return known;
    const name = typeof key === 'string' ? key : (key.description ?? '').replace('Symbol.', '');
    const memberPath = `${path}.${name.replaceAll(/\s+/g, '-')}`;
    if (types.isPromise(value) && thenableKind(value) === 'promise') {
      const converted = value.then((result) => this.#transfer.toClient(result, memberPath));
      // Reading a property must not cause an unhandled rejection.
      converted.catch(() => undefined);
      methods.set(value, converted);
      return converted;
    }
    // RxJS installs the client's operators with `lift`, and needs them to run synchronously.
    if (key === 'lift' && 'subscribe' in target) return value;
    if (typeof value !== 'function')
      return typeof key === 'string' && isHandle(value) ? this.wrap(value, memberPath) : value;
    if (typeof target === 'function' && FUNCTION_KEYS.has(key) && !Object.hasOwn(target, key))
      return value;
    if (PROMISE_KEYS.has(key) && isThenable(target)) {
      return (...handlers: unknown[]): unknown => {
        const result = this.#await(target, path);
        return Reflect.apply(Reflect.get(result, key) as Method, result, handlers);
      };
    }
    const method = this.#createProxy(value, memberPath, target);
    methods.set(value, method);
    return method;
  }

  /** Sends the request of a thenable, such as a query builder, when the client awaits it. */
  #await(thenable: PromiseLike<unknown>, name: string): Promise<unknown> {
    const { path = name, describe = () => name } = this.#origins.get(thenable) ?? {};
    const realCall = this.#createRealCall(path);
    const start = (): Promise<unknown> =>
      new Promise((resolve, reject) => void thenable.then(resolve, reject));
    const execute = (): unknown => this.#execute(start, realCall);
    const receive = (result: unknown): unknown => this.#transfer.toClient(result, path);
    if (this.#world.direct) return Promise.resolve(execute()).then(receive);
    // A non-lazy thenable has already started, so the only possible fault is a lost response.
    const isLazy = thenableKind(thenable) === 'lazy';
    const faults = this.#settings.faults.filter((fault) => isLazy || fault === 'lost');
    return this.#channel.request({
      path,
      faults,
      access: () => methodAccess('then', []),
      describe,
      execute,
      receive,
    });
  }

  #call(method: Method, self: unknown, path: string, args: readonly unknown[]): unknown {
    const realCall = this.#createRealCall(path);
    const callbacks: Callback[] = [];
    const request = this.#prepare(method, self, path, args, callbacks, realCall);
    const close = (): void => {
      for (const callback of callbacks) callback.openCalls--;
    };
    // Many methods return a promise only if they are given no callback.
    const fact = callbacks.length === 0 ? 'async' : 'async with callback';
    const isAsync =
      method.constructor?.name === 'AsyncFunction' || this.#discoveries.has(fact, path);
    if (realCall !== undefined && isSubscription(path)) this.#world.realCalls.hasListeners = true;
    if (isAsync && !this.#world.direct) {
      const response = this.#channel.request(request);
      return callbacks.length === 0 ? response : response.finally(close);
    }
    const last = isCallback(args.at(-1)) ? callbacks.at(-1) : undefined;
    const invocations = last?.invocations;
    let result: unknown;
    try {
      result = request.execute();
    } catch (error) {
      close();
      throw error;
    }
    if (isThenable(result) && thenableKind(result) === 'promise') {
      if (!isAsync) this.#discoveries.add(fact, path);
      if (!isAsync && isReference(self)) this.#discoveries.add('service', handleName(self, ''));
      return Promise.resolve(result).then(request.receive).finally(close);
    }
    if (isSubscription(path) || !isDeferred(result)) close();
    if (isThenable(result)) return this.#wrapThenable(result, request);
    const isPending =
      last?.invocations === invocations && (result === undefined || result === self);
    if (realCall !== undefined && last !== undefined)
      this.#expectCallback(last, realCall, isPending);
    return request.receive(result);
  }

  /** Copies the arguments now, and adds the callbacks among them to `callbacks`. */
  #prepare(
    method: Method,
    self: unknown,
    path: string,
    args: readonly unknown[],
    callbacks: Callback[],
    realCall: RealCall | undefined,
  ): Request {
    const copies = new Map<object, object>();
    const sentArgs = args.map((argument) => {
      if (this.#transfer.savesSharedRow(argument, path)) this.#world.sharedRow = path;
      if (!isCallback(argument)) return this.#transfer.toDependency(argument, copies);
      const callback = this.#callbacks.open(argument, path, realCall);
      callbacks.push(callback);
      return callback.proxy;
    });
    const chain = this.#origins.get(self);
    const { faults } = this.#settings;
    let isVoid = false;
    let writeBack: (() => void) | undefined;
    return {
      path,
      access: () => ({ ...methodAccess(path, sentArgs, isVoid), args: sentArgs }),
      // Advancing an iterator twice would drop an item instead of duplicating a request.
      faults:
        path.endsWith('.next') && isDeferred(self)
          ? faults.filter((fault) => fault !== 'twice')
          : faults,
      describe: () => {
        const callee =
          chain === undefined ? path : chain.describe() + path.slice(path.lastIndexOf('.'));
        const query = this.#world.services && formatQuery(sentArgs);
        return `${callee}(${query ?? sentArgs.map(formatValue).join(', ')})`;
      },
      execute: () => {
        const delivery = this.#transfer.deliver(sentArgs, copies, path);
        writeBack ??= delivery.writeBack;
        return this.#execute(() => Reflect.apply(method, self, delivery.args), realCall);
      },
      receive: (result) => {
        isVoid = result === undefined;
        writeBack?.();
        return this.#transfer.toClient(result, path);
      },
    };
  }

  #wrapThenable(thenable: PromiseLike<unknown>, origin: Request): object {
    // The client's handlers are attached only when the request is delivered.
    if (thenableKind(thenable) === 'decorated') thenable.then(undefined, () => undefined);
    this.#origins.set(thenable, origin);
    return this.wrap(thenable, handleName(thenable, origin.path));
  }

  /** Makes the scheduler wait for a Node-style callback, or for events. */
  #expectCallback(callback: Callback, call: RealCall, isPending: boolean): void {
    const { realCalls } = this.#world;
    if (isPending && !isSubscription(call.path) && call.owner !== SETUP_OWNER)
      realCalls.track(call, new Promise<void>((resolve) => (callback.onNotify = resolve)));
    else if (callback.invocations === 0) realCalls.hasListeners = true;
  }

  #createRealCall(path: string): RealCall | undefined {
    const { isReal, timeoutMs } = this.#settings;
    return isReal ? this.#world.realCalls.create(path, this.#world.owner, timeoutMs) : undefined;
  }

  #execute(work: () => unknown, realCall: RealCall | undefined): unknown {
    this.#callbacks.depth++;
    try {
      return realCall === undefined ? work() : this.#world.outside(work, realCall);
    } finally {
      this.#callbacks.depth--;
    }
  }
}

/** Query builders, wrapper functions and iterators run their callbacks when they are used. */
const isDeferred = (result: unknown): boolean =>
  typeof result === 'function' ||
  isThenable(result) ||
  (isReference(result) && typeof Reflect.get(result, 'next') === 'function');

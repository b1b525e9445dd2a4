// Confines hooks and observers to the process that installed them, and to its run.

import asyncHooks from 'node:async_hooks';
import diagnostics from 'node:diagnostics_channel';
import perfHooks from 'node:perf_hooks';
import { ORIGINAL, patch } from './patch.ts';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess, refuse } from '../process.ts';
import { outside } from '../world.ts';
import { confineTimeline } from './timeline.ts';

type Listener = (...args: never[]) => unknown;

const onlyIn =
  (owner: SimulatedProcess, listener: Listener) =>
  (...args: unknown[]): unknown =>
    currentProcess() === owner ? listener(...(args as never[])) : undefined;

function confineAsyncHooks(): void {
  const storages = new WeakSet<object>();
  function disableAfterRun(
    this: asyncHooks.AsyncLocalStorage<unknown>,
    { world }: SimulatedProcess,
  ): symbol {
    if (!storages.has(this))
      world.cleanups.push(
        () => storages.delete(this),
        () => this.disable(),
      );
    storages.add(this);
    return ORIGINAL;
  }
  patch(asyncHooks.AsyncLocalStorage.prototype, {
    run: disableAfterRun,
    enterWith: disableAfterRun,
  });
  patch(asyncHooks, {
    createHook(owner, callbacks: asyncHooks.HookCallbacks) {
      // `destroy` is left out, because it depends on the garbage collector.
      const confined = (['init', 'before', 'after', 'promiseResolve'] as const).map((name) => [
        name,
        callbacks[name] && onlyIn(owner, callbacks[name]),
      ]);
      const hook = outside(() => asyncHooks.createHook(Object.fromEntries(confined)));
      owner.world.cleanups.push(() => hook.disable());
      return hook;
    },
  });
}

function confineDiagnostics(): void {
  const confined = new WeakMap<Listener, diagnostics.ChannelListener>();
  /** The process of each subscriber and store of a channel. */
  const owners = new WeakMap<object, Map<object, SimulatedProcess>>();
  const register = (channel: object, key: object, owner: SimulatedProcess): void => {
    owners.set(channel, (owners.get(channel) ?? new Map()).set(key, owner));
    owner.world.cleanups.push(() => owners.delete(channel));
  };
  const replacements = {
    subscribe(this: diagnostics.Channel, owner: SimulatedProcess, listener: Listener) {
      const own = confined.get(listener) ?? onlyIn(owner, listener);
      confined.set(listener, own);
      register(this, listener, owner);
      outside(() => this.subscribe(own));
      owner.world.cleanups.push(
        () => confined.delete(listener),
        () => this.unsubscribe(own),
      );
    },
    unsubscribe(this: diagnostics.Channel, _: SimulatedProcess, listener: Listener) {
      const own = confined.get(listener);
      owners.get(this)?.delete(listener);
      return own !== undefined && outside(() => this.unsubscribe(own));
    },
    bindStore(
      this: diagnostics.Channel,
      owner: SimulatedProcess,
      store: asyncHooks.AsyncLocalStorage<unknown>,
      transform: Listener = (data) => data,
    ) {
      register(this, store, owner);
      outside(() => this.bindStore(store, onlyIn(owner, transform)));
      owner.world.cleanups.push(() => this.unbindStore(store));
    },
  };
  // A channel changes its prototype when it gets a subscriber.
  const channel = diagnostics.channel(Symbol('linlab'));
  patch(Object.getPrototypeOf(channel) as object, replacements);
  channel.subscribe(() => undefined);
  patch(Object.getPrototypeOf(channel) as object, replacements);
  Object.defineProperty(Object.getPrototypeOf(channel), 'hasSubscribers', {
    get(this: object): boolean {
      const caller = currentProcess();
      return caller === null || [...(owners.get(this)?.values() ?? [])].includes(caller);
    },
  });
}

/** A simulated process never collects garbage, and its event loop is never late. */
function silenceRuntime(): void {
  patch(FinalizationRegistry.prototype, { register: () => undefined });
  patch(globalThis, {
    WeakRef({ world }, target: object) {
      world.cleanups.push(() => target);
      return ORIGINAL;
    },
  });
  const eventLoopUtilization = (owner: SimulatedProcess): object => ({
    idle: owner.now(),
    active: 0,
    utilization: 0,
  });
  patch(perfHooks.performance, { eventLoopUtilization });
  patch(perfHooks, {
    eventLoopUtilization,
    monitorEventLoopDelay(_, { resolution = 10 }: perfHooks.EventLoopMonitorOptions = {}) {
      const histogram = perfHooks.createHistogram();
      histogram.record(resolution * 1e6);
      return Object.assign(histogram, {
        enable: () => true,
        disable: () => true,
        reset: () => undefined,
      });
    },
  });
  patch(perfHooks.PerformanceObserver.prototype, {
    observe(_, { type, entryTypes = [type] }: { type: string; entryTypes?: string[] }) {
      for (const name of entryTypes)
        if (name !== 'gc') refuse(`a PerformanceObserver for '${name}'`);
    },
  });
}

export function confineObservers(): void {
  confineAsyncHooks();
  confineDiagnostics();
  confineTimeline();
  silenceRuntime();
}

/** Tells whose code is running, which decides what the scheduler may do with its requests. */

import {
  AsyncLocalStorage,
  AsyncResource,
  createHook,
  executionAsyncResource,
} from 'node:async_hooks';
import { currentInstance, instanceStorage } from '../engine/instance.ts';
import type { Replacements } from '../engine/replacements.ts';
import { SETUP_OWNER, currentWorld, outsideSimulation } from '../engine/world.ts';
import type { Host, Origin } from './host.ts';
import type { Party } from '../../wire/sender.ts';
import { isTest } from '../../wire/sender.ts';

/** These operations continue the code that started them. A timer starts independent work. */
const CONTINUATION = /^(Immediate|TCPCONNECTWRAP|GETADDRINFOREQWRAP)$/;

const resetStorage = new AsyncLocalStorage<object | undefined>();

/** Returns whether the event loop calls a resource, which is then a timer, an immediate or native I/O. */
const isMacrotask = (resource: object): boolean =>
  !(resource instanceof Promise) &&
  ('_onTimeout' in resource || '_onImmediate' in resource || 'getAsyncId' in resource);

export class Parties {
  readonly #host: Host;
  /** Identifies the `reset` in progress. A worker that an earlier one started is other code. */
  #reset: object | null = null;
  /** The latest step before the current macrotask. */
  #earlierStep: unknown;
  #continuesReaction = false;
  #hasResumedReaction = false;
  /** The latest immediate that a reaction has set. Some drivers write their requests from one. */
  #immediate: { readonly _destroyed?: boolean } | null = null;

  constructor(host: Host) {
    this.#host = host;
  }

  install(replacements: Replacements): void {
    const continuations = new WeakSet<object>();
    const hook = createHook({
      init: (_id, type, _trigger, resource) => {
        if (type === 'PROMISE' || !CONTINUATION.test(type) || !this.#isReacting) return;
        continuations.add(resource);
        // An immediate that another one has set may be part of an endless loop.
        if (type === 'Immediate' && this.#isReactingDirectly) this.#immediate = resource;
      },
      before: () => {
        const resource = executionAsyncResource();
        if (!isMacrotask(resource)) return;
        this.#earlierStep = this.#host.world?.trace.at(-1);
        this.#continuesReaction = continuations.has(resource);
        this.#hasResumedReaction = false;
      },
    }).enable();
    replacements.onUndo(() => hook.disable());
  }

  get #isReactingDirectly(): boolean {
    return this.#hasResumedReaction || this.#host.world?.trace.at(-1) !== this.#earlierStep;
  }

  get #isReacting(): boolean {
    return (
      Boolean(this.#host.world?.trace.length) &&
      (this.#continuesReaction || this.#isReactingDirectly)
    );
  }

  get hasPendingReaction(): boolean {
    return this.#immediate?._destroyed === false;
  }

  captureOrigin(places: Origin['places'], hasBegunCalls: boolean): Origin {
    const { world } = this.#host;
    const sender = this.#current();
    const instance = isTest({ party: sender }) ? currentInstance() : undefined;
    // The workers of an instance take part like its calls.
    const party = instance !== undefined && hasBegunCalls ? 'call' : sender;
    const owner =
      (party === 'call' ? world?.owner : party === 'reaction' ? world?.stepOwner : null) ??
      SETUP_OWNER;
    const context = new AsyncResource('AsyncContext');
    const enter = <T>(work: () => T): T =>
      this.#host.world === null
        ? outsideSimulation(work)
        : this.#host.world.inside(this.#host.world === world ? owner : SETUP_OWNER, () =>
            instance === currentInstance() ? work() : instanceStorage.run(instance, work),
          );
    const run = <T>(work: () => T): T => context.runInAsyncScope(() => enter(work));
    const resume = <T>(work: () => T): T =>
      isTest({ party })
        ? run(work)
        : context.runInAsyncScope(() => this.#resumeOutside(party, work));
    return { owner, party, instance, places, enter, run, resume };
  }

  #current(): Party {
    const { world } = this.#host;
    if (currentWorld() === world) return world.owner === SETUP_OWNER ? 'setup' : 'call';
    if (resetStorage.getStore() === this.#reset) return 'setup';
    return this.#isReacting ? 'reaction' : 'other';
  }

  async runReset(reset: () => unknown): Promise<void> {
    try {
      // A query builder sends its statement only when it is awaited.
      await resetStorage.run((this.#reset = {}), async () => await reset());
    } finally {
      this.#reset = null;
      // An enabled storage slows down every promise.
      resetStorage.disable();
    }
  }

  /** Continues code that is not part of the test. Its timers must outlive the run. */
  #resumeOutside<T>(party: Party, work: () => T): T {
    if (party === 'reaction') this.#hasResumedReaction = true;
    return outsideSimulation(work);
  }
}

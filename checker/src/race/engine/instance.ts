/**
 * One process of the application, from its start until it crashes or the run ends. Code in this process
 * cannot be killed, and stopping it would leak pooled connections. After a crash it therefore keeps
 * running, but is fenced: all its requests fail without reaching a server, and its errors are ignored.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import type { RequestFault, TurnKind } from './pending-event.ts';

/** Fenced code with more timers and requests is retrying forever. */
const RETRIES_MAX = 12;

/** The type avoids Node's own, because the public declarations must compile without them. */
export const instanceStorage: {
  run<T>(instance: Instance | undefined, work: () => T): T;
  getStore(): Instance | undefined;
  disable(): void;
} = new AsyncLocalStorage<Instance | undefined>();

export const currentInstance = (): Instance | undefined => instanceStorage.getStore();

/** Ends the calls of an instance that crashed. */
export class CrashError extends Error {}

export class Instance {
  readonly index: number;
  /** The length of the trace when the instance crashed. */
  crashStep = Infinity;
  isFenced = false;
  readonly #onCrash: ((error: Error) => void)[] = [];
  readonly #postponed: (() => void)[] = [];
  #retryCount = 0;

  constructor(index: number) {
    this.index = index;
  }

  get hasCrashed(): boolean {
    return this.crashStep !== Infinity;
  }

  /** Runs a call in this instance. The result rejects as soon as the instance crashes. */
  call<T>(work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#onCrash.push(reject);
      instanceStorage.run(this, work).then(resolve, reject);
    });
  }

  crash(step: number): void {
    this.crashStep = step;
    this.isFenced = true;
    for (const reject of this.#onCrash) reject(new CrashError('the instance crashed'));
  }

  /** Fires an event of fenced code. */
  fireFenced(kind: TurnKind, fire: (fault: RequestFault | null) => void): void {
    const attempt = (): void => {
      try {
        fire(kind === 'question' ? 'refused' : null);
      } catch {
        // A process that has ended has no uncaught errors.
      }
    };
    if (kind !== 'timer' || !this.postpones(attempt)) attempt();
  }

  /** Counts a timer or request of fenced code. Returns true if `resume` is postponed until `release`. */
  postpones(resume: () => void): boolean {
    const isPostponed = this.isFenced && ++this.#retryCount > RETRIES_MAX;
    if (isPostponed) this.#postponed.push(resume);
    return isPostponed;
  }

  /** Lets the remaining code finish, once the run has been checked. */
  release(): void {
    this.isFenced = false;
    for (const fire of this.#postponed.splice(0)) fire();
  }
}

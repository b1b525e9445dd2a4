/** The simulated connection to one dependency. The scheduler decides when each message is delivered. */

import { AsyncResource } from 'node:async_hooks';
import { formatValue } from './format-value.ts';
import type { RequestFault } from './pending-event.ts';
import type { EventSpec, World } from './world.ts';

export interface Request {
  readonly path: string;
  readonly faults: readonly RequestFault[];
  readonly access?: EventSpec['access'];
  describe(): string;
  execute(): unknown;
  /** Converts the result for the client. */
  receive(result: unknown): unknown;
}

// A run's trace keeps all its events. The following functions are outside the class, so that the
// closures of a delivered event share no scope with the promise and the result, which may be large.

/** Returns a function that forgets `action` after calling it. */
function once(action: EventSpec['fire'] | null): EventSpec['fire'] {
  return (fault) => {
    const run = action;
    action = null;
    run?.(fault);
  };
}

type Outcome =
  | { readonly text: string }
  | { readonly result: unknown }
  | { readonly error: unknown };

/** Most descriptions are never read, so only those that cost little are formatted at once. */
function outcomeOf(result: unknown): Outcome {
  if (result === undefined) return { text: 'done' };
  const isCheap = typeof result === 'string' || ArrayBuffer.isView(result);
  return isCheap ? { text: formatValue(result) } : { result };
}

function formatOutcome(outcome: Outcome): string {
  if ('text' in outcome) return outcome.text;
  return 'error' in outcome ? String(outcome.error) : formatValue(outcome.result);
}

const describeAnswer = (describe: () => string, outcome: Outcome) => (): string =>
  `${describe()} ⇒ ${formatOutcome(outcome)}`;

export class Channel {
  readonly name: string;
  readonly #world: World;
  readonly #isOrdered: boolean;
  readonly #onFault: () => void;
  readonly #queues = new Map<string, (() => void)[]>();

  constructor(world: World, name: string, isOrdered: boolean, onFault: () => void) {
    this.#world = world;
    this.name = name;
    this.#isOrdered = isOrdered;
    this.#onFault = onFault;
  }

  /** Schedules a request and, once it has executed, its response. */
  request({ path, faults, access, describe, execute, receive }: Request): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const respond = (outcome: Outcome, fire: () => void): void =>
        this.send({
          kind: 'answer',
          of: this.name,
          label: `${path}=`,
          tell: describeAnswer(describe, outcome),
          fire: once(fire),
        });
      const serve = async (fault: RequestFault | null): Promise<void> => {
        if (fault !== null) this.#onFault();
        try {
          if (fault === 'refused') throw networkError(`${path} was refused`, 'ECONNREFUSED');
          const value = await execute();
          if (fault === 'twice') await execute();
          if (fault === 'lost') throw networkError(`${path} timed out`, 'ETIMEDOUT');
          const result = receive(value);
          respond(outcomeOf(result), () => resolve(result));
        } catch (error) {
          respond({ error }, () => reject(error));
        }
      };
      this.send({
        kind: 'question',
        of: this.name,
        label: `${path}?`,
        mishaps: faults,
        access,
        tell: describe,
        fire: once((fault) => void serve(fault)),
      });
    });
  }

  /**
   * Schedules a message. Notifications are always delivered in order, but requests and responses
   * only on an ordered channel.
   */
  send(message: EventSpec): void {
    if (!this.#isOrdered && message.kind !== 'push') {
      this.#world.add(message);
      return;
    }
    const queue = this.#queues.get(message.kind) ?? [];
    this.#queues.set(message.kind, queue);
    const fire: EventSpec['fire'] = (fault) => {
      queue.shift();
      queue[0]?.();
      message.fire(fault);
    };
    const sender = new AsyncResource('AsyncContext');
    queue.push(() => sender.runInAsyncScope(() => this.#world.add({ ...message, fire })));
    if (queue.length === 1) queue[0]?.();
  }
}

/** The code under test receives these errors, so changing a message changes linlab's trace hashes. */
const networkError = (message: string, code: string): Error =>
  Object.assign(new Error(message), { code });

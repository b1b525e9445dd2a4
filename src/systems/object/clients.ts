// Runs the clients of a scenario against an in-process object and records the history.

import type { PendingEvent, World } from 'linlab/porcupine/internal/race';
import type { Operation } from '../../lab/run/operations.ts';
import type { PlannedOperation } from '../../lab/scenario/scenario.ts';
import { isRefusal } from '../definition.ts';
import type { Caller } from './latency.ts';
import type { Call, CallOutcome } from '../shared/clients.ts';
import { ClientDriver, toJsonValue } from '../shared/clients.ts';
import type { Triggers } from '../shared/triggers.ts';
import { TRIGGER_TIMEOUT_MS } from '../shared/triggers.ts';
import type { ExpiredWait } from '../../lab/run/observations.ts';

export type Perform = (operation: Operation) => unknown;

export class Clients {
  readonly driver: ClientDriver;
  /** Maps the `owner` of a scheduled event to the client operation that caused it. */
  readonly callers = new Map<string, Caller>();
  readonly expiredWaits: ExpiredWait[] = [];
  /** The first error thrown by an operation. */
  error: unknown = null;
  readonly #world: World;
  readonly #perform: Perform;
  readonly #triggers: Triggers;
  readonly #operationsByLabel = new Map<string, PlannedOperation>();
  /** Numbers the operations of each client, and the repetitions of identical operations. */
  readonly #counts = new Map<string, number>();

  constructor(world: World, perform: Perform, triggers: Triggers) {
    this.#world = world;
    this.#perform = perform;
    this.#triggers = triggers;
    this.driver = new ClientDriver({
      nowMs: () => world.nowMs,
      // Saved trace hashes depend on the one microtask between a response and the next call.
      schedule: (call, start) =>
        call.isFirst
          ? this.#schedule(call, start)
          : void Promise.resolve().then(() => this.#schedule(call, start)),
      perform: ({ operation }, complete) => void this.#invoke(operation, complete),
    });
  }

  /** Returns the virtual time at which a scheduled operation starts. */
  readonly startOf = ({ name, sinceMs }: PendingEvent): number => {
    const { after, afterMs = 0 } = this.#operationsByLabel.get(name) ?? {};
    if (after === undefined) return sinceMs + afterMs;
    const triggerMs = this.#triggers.timeOf(after);
    const latestMs = sinceMs + TRIGGER_TIMEOUT_MS;
    return Math.max(sinceMs, Math.min(triggerMs ?? latestMs, latestMs)) + afterMs;
  };

  #count(name: string): string {
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    return String(count);
  }

  #schedule({ lane, process, planned, operation }: Call, start: () => void): void {
    const party = `c${String(process)}`;
    const nth = this.#count(String(lane.client));
    const label = `${party}/${nth}`;
    // Identify the operation by its content, because its index changes when shrinking removes others.
    const content = `${String(lane.client)} ${JSON.stringify(operation)}`;
    const identity = `${content} ${this.#count(content)}`;
    this.callers.set(label, { party, about: label, identity });
    this.#operationsByLabel.set(label, planned);
    const atMs = this.#world.nowMs + TRIGGER_TIMEOUT_MS;
    const fire = (): void => {
      if (planned.after && (this.#triggers.timeOf(planned.after) ?? Infinity) > atMs) {
        const place = { client: lane.client, operation: Number(nth) - 1 };
        this.expiredWaits.push({ ...place, atMs, waitedMs: TRIGGER_TIMEOUT_MS });
      }
      start();
    };
    this.#world.inside(label, () =>
      this.#world.add({ kind: 'call', label, tell: () => JSON.stringify(operation), fire }),
    );
  }

  async #invoke(operation: Operation, complete: (outcome: CallOutcome) => void): Promise<void> {
    let outcome: CallOutcome;
    try {
      const output = toJsonValue(await this.#perform(toJsonValue(operation) as Operation));
      outcome = { type: 'ok', output };
    } catch (error) {
      this.error ??= error;
      outcome = { type: isRefusal(error) ? 'fail' : 'info', note: String(error) };
    }
    this.#triggers.record({ event: 'answers' }, this.#world.nowMs);
    complete(outcome);
  }
}

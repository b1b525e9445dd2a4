/**
 * Enumerates all interleavings of a small case, one event per step, by depth-first search with
 * sleep sets (Godefroid, "Partial-Order Methods for the Verification of Concurrent Systems", 1996).
 * Delivering a request runs only the dependency's code, so it commutes with the starts and
 * responses of other calls.
 */

import type { Schedule, PendingEvent } from '../engine/pending-event.ts';
import { first } from '../engine/pending-event.ts';

interface Node {
  readonly ready: readonly PendingEvent[];
  readonly done: Set<string>;
  /**
   * Events that were already explored and commute with every event chosen since. Choosing one would
   * repeat an equivalent interleaving.
   */
  readonly sleepSet: Map<string, PendingEvent>;
  chosen: PendingEvent;
}

const isRequest = ({ kind }: PendingEvent): boolean => kind === 'question';

const commute = (a: PendingEvent, b: PendingEvent): boolean =>
  a.owner !== b.owner && a.kind !== 'timer' && b.kind !== 'timer' && isRequest(a) !== isRequest(b);

/**
 * Provides a schedule that follows a different interleaving in each run, until all have been
 * explored.
 */
export class ExhaustiveScheduler {
  readonly #path: Node[] = [];
  #depth = 0;
  /** Whether the current run is equivalent to an interleaving that was already explored. */
  isRepeated = false;
  /** Whether a run lacked an event that the same choices produced in an earlier run. */
  hasDiverged = false;

  readonly schedule: Schedule = {
    next: (ready) => ({ turn: this.#next(ready) }),
    joins: () => null,
  };

  /** Moves to the next interleaving after a run. Returns false if all have been explored. */
  advance(): boolean {
    this.#depth = 0;
    this.isRepeated = false;
    for (let node = this.#path.at(-1); node !== undefined; node = this.#path.at(-1)) {
      const { chosen, done, sleepSet, ready } = node;
      done.add(chosen.name);
      sleepSet.set(chosen.name, chosen);
      const next = ready.find(({ name }) => !done.has(name) && !sleepSet.has(name));
      if (next !== undefined) {
        node.chosen = next;
        return true;
      }
      this.#path.pop();
    }
    return false;
  }

  #next(ready: readonly PendingEvent[]): PendingEvent {
    if (this.isRepeated) return first(ready);
    const node = this.#path[this.#depth] ?? this.#extendPath(ready);
    if (node === null) {
      this.isRepeated = true;
      return first(ready);
    }
    this.#depth++;
    const chosen = ready.find(({ name }) => name === node.chosen.name);
    this.hasDiverged ||= chosen === undefined;
    return chosen ?? first(ready);
  }

  #extendPath(ready: readonly PendingEvent[]): Node | null {
    const parent = this.#path.at(-1);
    const sleepSet = new Map(
      [...(parent?.sleepSet ?? [])].filter(
        ([, turn]) => parent !== undefined && commute(turn, parent.chosen),
      ),
    );
    const chosen = ready.find(({ name }) => !sleepSet.has(name));
    if (chosen === undefined) return null;
    const node = { ready, done: new Set<string>(), sleepSet, chosen };
    this.#path.push(node);
    return node;
  }
}

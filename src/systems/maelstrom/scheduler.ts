// The event queue of a run, ordered by virtual time. Events due at the same time run in the order
// they were added.

import type { HeapEntry } from '../../base/heap.ts';
import { push, pop } from '../../base/heap.ts';

export type Action = () => unknown;

export class Scheduler {
  nowMs = 0;
  readonly #events: HeapEntry<Action>[] = [];
  #order = 0;

  /** The virtual time of the next event, or Infinity if the queue is empty. */
  get nextMs(): number {
    return this.#events[0]?.atMs ?? Infinity;
  }

  add(afterMs: number, action: Action): void {
    push(this.#events, { atMs: this.nowMs + afterMs, order: this.#order++, event: action });
  }

  /** Removes the next event and returns its action. */
  take(): Action | undefined {
    return pop(this.#events)?.event;
  }
}

// The event queue of a run, ordered by virtual time. Events due at the same time run in the order
// they were added.

export type Action = () => unknown;

export class Scheduler {
  nowMs = 0;
  /** The times at which events are due, latest first. */
  readonly #times: number[] = [];
  readonly #queues = new Map<number, { readonly actions: Action[]; taken: number }>();

  /** The virtual time of the next event, or Infinity if the queue is empty. */
  get nextMs(): number {
    return this.#times.at(-1) ?? Infinity;
  }

  add(afterMs: number, action: Action): void {
    const atMs = this.nowMs + afterMs;
    if (this.#queues.get(atMs)?.actions.push(action) !== undefined) return;
    this.#queues.set(atMs, { actions: [action], taken: 0 });
    this.#times.splice(this.#times.findLastIndex((ms) => ms > atMs) + 1, 0, atMs);
  }

  /** Removes the next event and returns its action. */
  take(): Action | undefined {
    const queue = this.#queues.get(this.nextMs);
    if (queue === undefined) return undefined;
    const action = queue.actions[queue.taken++];
    if (queue.taken === queue.actions.length) this.#queues.delete(this.#times.pop() ?? 0);
    return action;
  }
}

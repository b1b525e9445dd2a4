// Remembers which PostgreSQL sessions wait for which others. Only one session runs at a time, so a wait
// lasts until one of its blockers has run, and the server need not be asked before then.

import type { LockInspector } from '#wire';

/** The blocker's ID if a prepared transaction holds the lock. Any session can end that transaction. */
const PREPARED = 0;

export class LockWaits {
  readonly #inspector: LockInspector;
  /** An empty list means that the session waits for no lock, or has been granted it. */
  readonly #blockers = new Map<number, readonly number[]>();

  constructor(inspector: LockInspector) {
    this.#inspector = inspector;
  }

  /** Asks the server. Its answer also covers all other sessions that wait for a lock. */
  async inspect(id: number): Promise<readonly number[]> {
    const states = await this.#inspector.inspect([id], 0);
    this.#blockers.delete(id);
    for (const [each, state] of states)
      this.#blockers.set(each, state === 'running' ? [] : state.toSorted((a, b) => a - b));
    return this.#blockers.get(id) ?? [];
  }

  /** Returns undefined if the server must be asked. */
  blockersOf(id: number): readonly number[] | undefined {
    return this.#blockers.get(id);
  }

  /** Must be called when a session runs or ends, because it may release locks. */
  forget(id: number): void {
    this.#blockers.delete(id);
    for (const [waiter, blockers] of this.#blockers)
      if (blockers.includes(id) || blockers.includes(PREPARED)) this.#blockers.delete(waiter);
  }

  /** Must be called when a session may look for a deadlock, because that can reorder the queue of any lock. */
  forgetAll(): void {
    this.#blockers.clear();
  }
}

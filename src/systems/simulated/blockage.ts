// Blocks a simulated process in its synchronous calls to a slow disk. A callback cannot be suspended, so
// it runs ahead to its end, with a clock that includes the delays. Its effects outside the process wait
// for the calls that precede them. If the process dies first, they never occur, and its disk returns to
// the state after the last call that has completed.

import { AsyncResource } from 'node:async_hooks';
import type { InodeTree } from '../server/disk/tree.ts';
import type { SlowDisk } from './fs/slow-disk.ts';
import type { Actor, Event, World } from './world.ts';

interface BlockingCall {
  /** The latest time that the program has seen before its next blocking call. */
  clockMs: number;
  /** The effects between this call and the next. */
  readonly effects: (() => void)[];
}

export interface BlockageParts {
  readonly world: World;
  /** The thread whose callback is running. */
  readonly thread: Actor;
  readonly tree: InodeTree;
  readonly slowDisk: SlowDisk;
  /** Restores the disk as it was before the first call. */
  readonly restore: () => void;
  readonly onEnd: () => void;
}

export class Blockage {
  /** The events of the process that have come due meanwhile, in order. */
  readonly events: Event[] = [];
  readonly #parts: BlockageParts;
  /** The calls that have not returned yet, oldest first. */
  readonly #calls: BlockingCall[] = [];
  #restore: () => void;
  #keepsChanges = false;
  #isReleasing = false;
  #hasEnded = false;

  constructor(parts: BlockageParts) {
    this.#parts = parts;
    this.#restore = parts.restore;
  }

  /** The time that the program sees, which is ahead of the world's. */
  get clockMs(): number {
    return Math.max(this.#parts.world.nowMs, this.#calls.at(-1)?.clockMs ?? 0);
  }

  /** False while the held effects take place. */
  get holdsEffects(): boolean {
    return !this.#isReleasing;
  }

  addCall(): void {
    this.#calls.push({ clockMs: this.#parts.slowDisk.plannedReturnMs(this.clockMs), effects: [] });
    if (this.#calls.length === 1) this.#awaitDisk();
  }

  /** Lets time pass for the callback that runs ahead. */
  spend(ms: number): void {
    const call = this.#calls.at(-1);
    if (call !== undefined) call.clockMs += ms;
  }

  /** The effect keeps its asynchronous context, from which a recording takes the program's location. */
  hold(effect: () => void): void {
    const context = new AsyncResource('SimulatedEvent');
    this.#calls.at(-1)?.effects.push(() => context.runInAsyncScope(effect));
  }

  /** Makes the disk's current state survive a crash, once the latest call has returned. */
  noteChange(): void {
    if (this.#keepsChanges) return;
    const restore = this.#parts.tree.checkpoint();
    this.hold(() => void (this.#restore = restore));
  }

  /** Leaves the disk as it is at a crash, because a change that cannot be undone may depend on it. */
  keepChanges(): void {
    this.#keepsChanges = true;
  }

  /** Ends the blockage, because its thread has died. */
  abort(): void {
    if (this.#hasEnded) return;
    if (!this.#keepsChanges) this.#restore();
    this.#end();
  }

  #end(): void {
    this.#hasEnded = true;
    this.#parts.onEnd();
    this.#parts.world.requeue(this.events);
  }

  #awaitDisk(): void {
    const { world, slowDisk } = this.#parts;
    slowDisk.delay(
      (ms, run) => world.schedule(world.nowMs + ms, null, run),
      () => world.schedule(this.#calls[0]?.clockMs ?? 0, null, () => this.#awaitResume()),
    );
  }

  /** The call of a paused process returns only after the pause. */
  #awaitResume(): void {
    const { world, thread } = this.#parts;
    if (this.#hasEnded) return;
    if (thread.deferred === null) return world.handOver(thread, () => this.#release());
    thread.deferred.push({
      atMs: world.nowMs,
      order: -1,
      actor: null,
      run: () => this.#awaitResume(),
    });
  }

  #release(): void {
    const { thread } = this.#parts;
    this.#isReleasing = true;
    for (const effect of this.#calls.shift()?.effects ?? []) if (!thread.isDead) effect();
    this.#isReleasing = false;
    if (thread.isDead) this.abort();
    else if (this.#calls.length > 0) this.#awaitDisk();
    else this.#end();
  }
}

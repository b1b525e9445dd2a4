// Makes the calls of one simulated node wait for its disk.

import { Delays } from '../../server/disk/delays.ts';
import type { DiskDelay } from '../../server/disks.ts';
import { sleep } from '../../server/timeouts.ts';
import type { Event, World } from '../world.ts';

interface ActiveFault {
  readonly diskMs: number;
  readonly plannedEndMs: number;
}

interface WaitingCall {
  readonly startMs: number;
  event: Event;
}

/** The part of a `Blockage` that does not depend on its process. */
interface BlockedCalls {
  readonly clockMs: number;
  keepChanges(): void;
}

export class SlowDisk {
  /** Null unless the node's process is blocked in a synchronous call. */
  blockage: BlockedCalls | null = null;
  readonly #world: World;
  readonly #faults = new Set<ActiveFault>();
  readonly #delays = new Delays<ActiveFault>();
  readonly #waiting = new Set<WaitingCall>();

  constructor(world: World) {
    this.#world = world;
  }

  get isActive(): boolean {
    return this.#faults.size > 0;
  }

  /** Starts a fault. The returned function ends it, and resolves to whether it has delayed a call. */
  begin({ diskMs, forMs }: DiskDelay): () => Promise<boolean> {
    const fault = { diskMs, plannedEndMs: this.#world.nowMs + forMs };
    this.#faults.add(fault);
    this.#delays.begin(fault, diskMs);
    this.#reschedule();
    return () => this.#end(fault);
  }

  /** A blocked process has already read its clock, so it cannot continue before the time that it saw. */
  async #end(fault: ActiveFault): Promise<boolean> {
    const hasDelayed = this.#delays.end(fault);
    this.#faults.delete(fault);
    this.#reschedule();
    const leftMs = Math.min(this.blockage?.clockMs ?? 0, fault.plannedEndMs) - this.#world.nowMs;
    if (leftMs > 0) await sleep(Math.ceil(leftMs));
    return hasDelayed;
  }

  /** Returns when a call that starts at `startMs` returns, if every fault ends as planned. */
  plannedReturnMs(startMs: number): number {
    const times = [...this.#faults].map(({ diskMs, plannedEndMs }) =>
      Math.min(startMs + diskMs, plannedEndMs),
    );
    return Math.max(startMs, ...times);
  }

  /** Calls `action` after the disk's delay, in the event that `schedule` creates. */
  delay(schedule: (ms: number, run: () => void) => Event, action: () => void): void {
    const event = schedule(this.#delays.ms, () => {
      this.#waiting.delete(call);
      action();
    });
    const call: WaitingCall = { startMs: this.#world.nowMs, event };
    this.#waiting.add(call);
    this.#delays.noteCall();
  }

  #reschedule(): void {
    for (const call of this.#waiting) {
      const { startMs, event } = call;
      if (event.actor?.isDead === true) {
        this.#waiting.delete(call);
        continue;
      }
      call.event = this.#world.schedule(startMs + this.#delays.ms, event.actor, event.run);
      event.run = null;
      this.#delays.noteCall();
    }
  }
}

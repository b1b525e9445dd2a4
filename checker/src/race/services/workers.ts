/** Follows the work that `object` started in one run, such as queue workers and pollers. */

import type { World } from '../engine/world.ts';
import { SETUP_OWNER } from '../engine/world.ts';
import { BACKGROUND_MS } from './shared-clock.ts';

/** A shorter timer only yields to the event loop. */
const PERIOD_MS_MIN = 5;

export class Workers {
  /** Whether a worker has received a message since the calls began. */
  isActive = false;
  /** Whether the workers could notice an abandoned job in the time that a run waits. */
  readonly canRecover: boolean;
  readonly #world: World;
  readonly #hasTimers: boolean;
  readonly #instanceCount: number;
  readonly #responses = new Set<string>();
  /** For each step, whether it belongs to a call or delivered a response that differs from all earlier ones. */
  readonly #isProgress: boolean[] = [];
  #recoveryEndMs = 0;

  /** The instances must have started. */
  constructor(world: World, instanceCount: number) {
    const periods = world.pending
      .map(({ dueMs, sinceMs }) => (dueMs ?? 0) - sinceMs)
      .filter((ms) => ms >= PERIOD_MS_MIN);
    this.#world = world;
    this.#instanceCount = instanceCount;
    this.#hasTimers = periods.length > 0;
    this.canRecover = !this.#hasTimers || periods.some((ms) => ms <= BACKGROUND_MS / 2);
  }

  /** The lease on an abandoned job expires by the server's clock, so the run continues in real time. */
  noteCrash(): void {
    if (!this.isActive || !this.#hasTimers) return;
    this.#world.isRealTime = true;
    this.#recoveryEndMs = this.#world.nowMs + BACKGROUND_MS;
  }

  /** Returns whether nothing is left but workers that keep getting the same responses. */
  areIdle(): boolean {
    const { trace, pending, setupSteps, stepLimits, nowMs } = this.#world;
    const isProgress = this.#isProgress;
    if (pending.length === 0 || nowMs < this.#recoveryEndMs) return false;
    if (pending.some(({ owner, dueMs }) => owner !== SETUP_OWNER || dueMs === null)) return false;
    for (const { turn } of trace.slice(isProgress.length)) {
      const { size } = this.#responses;
      if (turn.kind === 'answer' || turn.kind === 'push')
        this.#responses.add(turn.label + turn.tell());
      isProgress.push(turn.owner !== SETUP_OWNER || this.#responses.size > size);
    }
    // A job may be sleeping.
    if (pending.some(({ since }) => since > setupSteps && isProgress[since - 1])) return false;
    return trace.length - isProgress.lastIndexOf(true) > stepLimits.idle * this.#instanceCount;
  }
}

// Shortens the faults with `untilFailover` once the cluster has reacted to them.

import type { Fault } from '../../lab/faults/fault.ts';
import { endsOnFailover } from '../../lab/faults/fault.ts';
import type { FaultPeriod } from '../../lab/run/outcome.ts';
import type { Sequencer } from './sequencer.ts';

/** The operations that were planned during the fault still run before its end, within this time. */
const REMAINDER_MS = 500;

export class FailoverWatch {
  readonly #faults: readonly Fault[];
  readonly #periods: readonly FaultPeriod[];
  readonly #sequencer: Sequencer;
  #leader: number | null = null;
  #askedMs = 0;

  /** `periods` grows during the run. */
  constructor(faults: readonly Fault[], periods: readonly FaultPeriod[], sequencer: Sequencer) {
    this.#faults = faults;
    this.#periods = periods;
    this.#sequencer = sequencer;
  }

  readonly onLeader = (leader: number | null, askedMs: number): void => {
    this.#leader = leader;
    this.#askedMs = askedMs;
  };

  /** A response alone shows no failover, because a follower or another shard may have sent it. */
  onSuccess(node: number): void {
    if (this.#leader === null || !this.#sequencer.isPaced) return;
    for (const { fault: index, replica, fromMs, toMs } of this.#periods) {
      const fault = this.#faults[index];
      if (!fault || !endsOnFailover(fault) || toMs !== null || this.#askedMs < fromMs) continue;
      if (replica !== this.#leader && replica !== node)
        this.#sequencer.hurry(REMAINDER_MS, fault.atMs + fault.forMs);
    }
  }
}

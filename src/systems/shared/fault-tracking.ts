// The bookkeeping of hosts that inject faults into nodes.

import type { FaultPeriod } from '../../lab/run/outcome.ts';

/** The leaders that faults have found, for a host that does not observe elections. */
export class SeenLeaders {
  #latest: number | null = null;
  #previous: number | null = null;
  readonly #fallback: (leader: number) => number;

  /** `fallback` chooses the old leader before any change. Saved scenarios depend on each host's choice. */
  constructor(fallback: (leader: number) => number) {
    this.#fallback = fallback;
  }

  see(leader: number): void {
    if (leader !== this.#latest) {
      this.#previous = this.#latest;
      this.#latest = leader;
    }
  }

  leader(): number {
    return this.#latest ?? 0;
  }

  oldLeader(): number {
    return this.#previous ?? this.#fallback(this.leader());
  }
}

/** Counts the faults of one kind on each node, which recovers only when the last of them ends. */
export class Overlaps {
  readonly #counts: number[] = [];

  /** Returns whether this is the node's only fault. */
  begin(node: number): boolean {
    return (this.#counts[node] = (this.#counts[node] ?? 0) + 1) === 1;
  }

  /** Returns whether the node recovers. */
  end(node: number): boolean {
    return (this.#counts[node] = (this.#counts[node] ?? 1) - 1) === 0;
  }

  has(node: number): boolean {
    return (this.#counts[node] ?? 0) > 0;
  }
}

/** Records that a fault starts now, and returns a function that records its end. */
export function beginPeriod(
  periods: FaultPeriod[],
  fault: number,
  replica: number | null,
  nowMs: () => number,
): () => void {
  const period = { fault, fromMs: nowMs(), toMs: null as number | null, replica };
  periods.push(period);
  return () => void (period.toMs = nowMs());
}

// Decides whether the traffic of a run is a message storm. Volume alone proves nothing: heartbeats,
// polling, retransmissions and bulk transfers can all be heavy. A storm feeds itself, so its traffic
// grows exponentially, and the clients' operations do not account for the growth.

import { formatDecimal } from '../../base/numbers.ts';
import type { CustomViolation } from './custom-violation.ts';

/** The anomaly and the signature of a storm. */
export const MESSAGE_STORM = 'message-storm';

/** Traffic must at least double between this many consecutive periods of equal length. */
const PERIODS = 5;
const GROWTH_MIN = 2;

/** The largest ratio between the growth factors of two periods. A sudden burst exceeds it. */
const GROWTH_SPREAD_MAX = 2;

/** The run's messages per operation must have grown by this factor since the first period. */
const COST_GROWTH_MIN = 4;

/** The speed of a storm is unknown, so periods of many lengths are tried. */
const PERIOD_MS = { min: 0.25, factor: 2 ** 0.25 } as const;

/** The traffic is examined whenever its total has grown by this factor. */
const CHECK_FACTOR = 1.05;

/** The number of messages in one period that is never a storm. */
export interface Allowance {
  readonly base: number;
  readonly perOperation: number;
}

/** Allows every operation so far to travel between all pairs of nodes in the same period. */
export const clusterAllowance = (nodes: number): Allowance => ({
  base: 5000,
  perOperation: Math.max(50, nodes ** 2),
});

/** Applies if the host records only exact repetitions of earlier requests, which are stronger evidence. */
export const REPETITION_ALLOWANCE: Allowance = { base: 200, perOperation: 20 };

/** The totals of a run up to and including a time. */
interface Totals {
  readonly atMs: number;
  messages: number;
  readonly operations: number;
}

function isExponential(counts: readonly number[]): boolean {
  if (counts.includes(0)) return false;
  const factors = counts.slice(1).map((count, index) => count / (counts[index] as number));
  const least = Math.min(...factors);
  return least >= GROWTH_MIN && Math.max(...factors) <= GROWTH_SPREAD_MAX * least;
}

const costOf = ({ messages, operations }: Totals): number => messages / Math.max(1, operations);

export class StormDetector {
  /** Once this is set, the host ends the run and reports it as the outcome's `complaint`. */
  violation: CustomViolation | null = null;
  readonly #allowance: Allowance;
  #latest: Totals = { atMs: -Infinity, messages: 0, operations: 0 };
  readonly #totals: Totals[] = [this.#latest];
  /** The number of messages of each description since the last check. */
  readonly #recent = new Map<string, number>();
  #nextCheck: number;

  constructor(allowance: Allowance) {
    this.#allowance = allowance;
    this.#nextCheck = allowance.base;
  }

  /** Counts a message. `operations` is the number of operations that clients have invoked so far. */
  record(atMs: number, operations: number, kind: string, from: string, to: string): void {
    if (atMs > this.#latest.atMs) {
      this.#latest = { atMs, messages: this.#latest.messages, operations };
      this.#totals.push(this.#latest);
    }
    const messages = ++this.#latest.messages;
    if (messages < this.#allowance.base || this.violation !== null) return;
    const description = `\`${kind}\` from ${from} to ${to}`;
    this.#recent.set(description, (this.#recent.get(description) ?? 0) + 1);
    if (messages < this.#nextCheck) return;
    this.violation = this.#findStorm({ atMs, messages, operations });
    this.#nextCheck = messages * CHECK_FACTOR;
    this.#recent.clear();
  }

  #totalsAt(atMs: number): Totals {
    let low = 0;
    let high = this.#totals.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.#totals[middle] as Totals).atMs <= atMs) low = middle;
      else high = middle - 1;
    }
    return this.#totals[low] as Totals;
  }

  #findStorm(now: Totals): CustomViolation | null {
    const allowed = this.#allowance.base + this.#allowance.perOperation * now.operations;
    for (let ms: number = PERIOD_MS.min; ms < now.atMs; ms *= PERIOD_MS.factor) {
      const endOf = (period: number): Totals => this.#totalsAt(now.atMs - (PERIODS - period) * ms);
      const countIn = (period: number): number =>
        endOf(period).messages - endOf(period - 1).messages;
      if (countIn(PERIODS) <= allowed || costOf(now) < COST_GROWTH_MIN * costOf(endOf(1))) continue;
      const counts = Array.from({ length: PERIODS }, (_, index) => countIn(index + 1));
      if (isExponential(counts)) return this.#explain(counts, ms);
    }
    return null;
  }

  #explain(counts: readonly number[], periodMs: number): CustomViolation {
    const [commonest] = [...this.#recent].reduce((most, next) => (next[1] > most[1] ? next : most));
    const sentence = `Messages multiplied until linlab stopped the run: consecutive periods of ${formatDecimal(periodMs)} ms had ${counts.map(formatDecimal).join(' → ')} messages. The most frequent at the end was ${commonest}. Look for code that reacts to one message or timeout by retrying or forwarding several messages.`;
    return { anomaly: MESSAGE_STORM, sentence, core: [] };
  }
}

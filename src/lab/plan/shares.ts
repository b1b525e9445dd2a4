// Divides a campaign's work between the kinds of case. Work is counted in simulator steps and not in
// time, so that a seed fixes the order of the cases.

import { START_EVENTS } from './durations.ts';

export const CASE_KINDS = ['opening', 'point', 'storm', 'random'] as const;
export type CaseKind = (typeof CASE_KINDS)[number];

/** The percentage of the work that each kind gets. */
export type Shares = Readonly<Record<CaseKind, number>>;

export function sharesOf(campaign: {
  /** Whether the nodes that serve clients talk to each other. */
  readonly hasPeers: boolean;
  readonly isLive: boolean;
  readonly isFinished: boolean;
  /** Whether runs end with a wait for background work. */
  readonly settles: boolean;
}): Shares {
  const { hasPeers, isLive, isFinished, settles } = campaign;
  if (isFinished)
    return hasPeers
      ? { opening: 5, point: 10, storm: 65, random: 20 }
      : { opening: 10, point: 20, storm: 15, random: 55 };
  // Real processes run few cases, and their points are only guesses.
  if (isLive)
    return hasPeers
      ? { opening: 25, point: 5, storm: 60, random: 10 }
      : { opening: 25, point: 25, storm: 30, random: 20 };
  // The faults of rows and random cases often end before a job has begun, but only their clients race.
  if (settles && !hasPeers) return { opening: 20, point: 70, storm: 0, random: 10 };
  return hasPeers
    ? { opening: 20, point: 10, storm: 60, random: 10 }
    : { opening: 30, point: 55, storm: 0, random: 15 };
}

/** Every shard has to repeat a measured case, so only the cases of each kind with these numbers are measured. */
const MEASURED = [1, 2, 4, 8];

interface Account {
  cases: number;
  /** The estimated cost of the assigned cases. */
  cost: number;
  /** The steps and the estimated cost of the measured cases. */
  readonly sample: { steps: number; cost: number };
}

export class WorkLedger {
  readonly #accounts = Object.fromEntries(
    CASE_KINDS.map((kind) => [kind, { cases: 0, cost: 0, sample: { steps: 0, cost: 0 } }]),
  ) as Record<CaseKind, Account>;

  /** Returns the steps that a kind will have used after one more case. */
  stepsAfter(kind: CaseKind, nextCost: number): number {
    const account = this.#accounts[kind];
    const { steps = 1, cost = 1 } =
      [account, ...Object.values(this.#accounts)].find(({ sample }) => sample.cost > 0)?.sample ??
      {};
    // A real database varies its steps slightly, which should not change the order of the cases.
    return (account.cost + nextCost) * Math.SQRT2 ** Math.round(2 * Math.log2(steps / cost));
  }

  /** Counts a case, and returns whether `measure` should receive its steps. */
  charge(kind: CaseKind, cost: number): boolean {
    const account = this.#accounts[kind];
    account.cost += cost;
    account.cases++;
    return MEASURED.includes(account.cases);
  }

  measure(kind: CaseKind, cost: number, steps: number): void {
    const { sample } = this.#accounts[kind];
    sample.cost += cost;
    sample.steps += START_EVENTS + steps;
  }

  /** Forgets the work so far, so that no kind has to catch up with new shares. */
  clear(): void {
    for (const account of Object.values(this.#accounts)) account.cost = 0;
  }
}

// Counts the work of each family of cases. Work is counted in simulator steps and not in time, so that a
// seed fixes the order of the cases.

import { START_EVENTS } from './durations.ts';

/** Every shard has to repeat a measured case, so only the cases of each family with these numbers are measured. */
const MEASURED = [1, 2, 4, 8];

interface Account {
  cases: number;
  /** The estimated cost of the assigned cases. */
  cost: number;
  /** The steps and the estimated cost of the measured cases. */
  readonly sample: { steps: number; cost: number };
}

export class WorkLedger {
  readonly #accounts: ReadonlyMap<string, Account>;

  constructor(families: readonly string[]) {
    this.#accounts = new Map(
      families.map((name) => [name, { cases: 0, cost: 0, sample: { steps: 0, cost: 0 } }]),
    );
  }

  #accountOf(family: string): Account {
    return this.#accounts.get(family) as Account;
  }

  /** Returns the steps that a family will have used after one more case. */
  stepsAfter(family: string, nextCost: number): number {
    const account = this.#accountOf(family);
    const { steps = 1, cost = 1 } =
      [account, ...this.#accounts.values()].find(({ sample }) => sample.cost > 0)?.sample ?? {};
    // A real database varies its steps slightly, which should not change the order of the cases.
    return (account.cost + nextCost) * Math.SQRT2 ** Math.round(2 * Math.log2(steps / cost));
  }

  /** Counts a case, and returns whether `measure` should receive its steps. */
  charge(family: string, cost: number): boolean {
    const account = this.#accountOf(family);
    account.cost += cost;
    account.cases++;
    return MEASURED.includes(account.cases);
  }

  measure(family: string, cost: number, steps: number): void {
    const { sample } = this.#accountOf(family);
    sample.cost += cost;
    sample.steps += START_EVENTS + steps;
  }

  /** Forgets the work so far, so that no family has to catch up with new shares. */
  clear(): void {
    for (const account of this.#accounts.values()) account.cost = 0;
  }
}

/** Chooses the random calls of blind runs, which ignore the learned conflicts. */

import type { Budget } from './budget.ts';
import { decidesOnData } from '../outcome/conclusion.ts';
import type { CaseGenerator } from './generate.ts';
import type { AnyRaceOptions } from '../options.ts';
import { first } from '../engine/pending-event.ts';
import type { Plan } from '../engine/plan.ts';
import type { Runner } from '../runner.ts';

const BATCH_SIZE = 50;
const SMALL_CASE_CLIENTS = 2;
/** Every nth case calls only the methods whose results hide their writes, so that all its data counts. */
const SILENT_CASE_INTERVAL = 6;

export class BlindCases {
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #cases: CaseGenerator;
  readonly #budget: Budget;
  /** The unused cases for each number of clients. */
  readonly #batches: Plan[][] = [];

  constructor(test: AnyRaceOptions, runner: Runner, cases: CaseGenerator, budget: Budget) {
    [this.#test, this.#runner, this.#cases, this.#budget] = [test, runner, cases, budget];
  }

  /** `count` is the number of earlier blind runs. */
  async next(count: number, clientsMax: number): Promise<Plan> {
    const { isLate, needsSmallCases, defaults } = this.#budget;
    const { observations, silentWriters, seed } = this.#runner;
    const clients = needsSmallCases ? Math.min(clientsMax, SMALL_CASE_CLIENTS) : clientsMax;
    const size = { clients, callsPerClient: defaults.callsPerClient };
    const batch = (this.#batches[clients] ??= []);
    if (batch.length === 0)
      batch.push(...(await this.#cases.generate(size, seed + count, BATCH_SIZE)));
    const plan = first(batch.splice(0, 1));
    const isMixed = decidesOnData(this.#test) && observations.hasVaried && silentWriters.length > 0;
    // A late search estimates the cost of blind runs from the first ones, so those must be typical.
    const silentTurn = isLate ? SILENT_CASE_INTERVAL - 1 : 0;
    if (!isMixed || count % SILENT_CASE_INTERVAL !== silentTurn) return plan;
    return (await this.#cases.generate(size, seed + count, 1, silentWriters))[0] ?? plan;
  }
}

/** Chooses the random calls of blind runs, which ignore the learned conflicts. */

import type { CaseGenerator, CaseSize } from './generate.ts';
import type { AnyRaceOptions } from '../options.ts';
import { first } from '../engine/pending-event.ts';
import type { Plan } from '../engine/plan.ts';
import type { Runner } from '../runner.ts';

const BATCH_SIZE = 50;
/** Every nth case calls only the methods whose results hide their writes, so that all its data counts. */
const SILENT_CASE_INTERVAL = 6;

export class BlindCases {
  readonly #test: AnyRaceOptions;
  readonly #runner: Runner;
  readonly #cases: CaseGenerator;
  readonly #size: CaseSize;
  readonly #batch: Plan[] = [];

  constructor(test: AnyRaceOptions, runner: Runner, cases: CaseGenerator, size: CaseSize) {
    this.#test = test;
    this.#runner = runner;
    this.#cases = cases;
    this.#size = size;
  }

  /** `count` is the number of earlier blind runs. */
  async next(count: number): Promise<Plan> {
    const { observations, silentWriters, seed } = this.#runner;
    const size = this.#size;
    const batch = this.#batch;
    if (batch.length === 0)
      batch.push(...(await this.#cases.generate(size, seed + count, BATCH_SIZE)));
    const plan = first(batch.splice(0, 1));
    const isMixed =
      this.#test.compareData === undefined && observations.hasVaried && silentWriters.length > 0;
    if (!isMixed || count % SILENT_CASE_INTERVAL !== 0) return plan;
    return (await this.#cases.generate(size, seed + count, 1, silentWriters))[0] ?? plan;
  }
}

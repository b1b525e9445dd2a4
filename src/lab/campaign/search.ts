// Runs a campaign's sequence of cases without shrinking or reporting. Benchmarks use it to search
// for a single bug or to count false alarms.

import type { GeneratedCase, Generator } from '../generate/generate.ts';
import { generateCase, scenarioFrom } from '../generate/generate.ts';
import { checkRun } from '../run/check-run.ts';
import type { RunningSystem } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { CheckedRun } from './execution/batch.ts';

export interface ExecutedCase extends CheckedRun {
  readonly index: number;
  readonly generatedCase: GeneratedCase;
  readonly scenario: Scenario;
}

/** Runs and yields cases indefinitely, in the same order as a campaign with this seed. */
export async function* searchCases(
  running: RunningSystem,
  generator: Generator,
  seed: number,
): AsyncGenerator<ExecutedCase, never> {
  for (let index = 0; ; index++) {
    const generatedCase = generateCase(generator, seed, index);
    const scenario = scenarioFrom(generatedCase, { seed, case: index });
    const outcome = await running.execute(scenario, { hash: false });
    yield { index, generatedCase, scenario, outcome, judgement: checkRun(outcome) };
  }
}

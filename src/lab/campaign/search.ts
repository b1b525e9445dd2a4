// Runs a campaign's sequence of cases without shrinking or reporting. Benchmarks use it to search
// for a single bug or to count false alarms.

import type { GeneratedCase, Generator } from '../generate/generate.ts';
import { generateCase, scenarioFrom } from '../generate/generate.ts';
import { checkRun } from '../run/check-run.ts';
import type { RunningSystem } from '../run/system.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { CheckedRun, MutableSum } from './execution/batch.ts';
import { EMPTY_SUM, newSum, mergeSum } from './execution/batch.ts';
import { coverageOf, coverageKeysOf } from './statistics/coverage.ts';
import type { StateSeen } from './statistics/discovery.ts';
import { recordStates } from './statistics/discovery.ts';
import type { NoveltySearch } from './execution/novelty.ts';
import {
  isCoverageGuided,
  newNoveltySearch,
  findNewCoverage,
  INITIAL_NOVELTY_STATE,
} from './execution/novelty.ts';

export interface ExecutedCase extends CheckedRun {
  readonly index: number;
  readonly drawn: GeneratedCase;
  readonly scenario: Scenario;
}

/** Records a case's coverage so that it guides later cases, and returns the updated statistics. */
function recordCoverage(
  novelty: NoveltySearch,
  sum: MutableSum,
  { index, outcome, judgement }: ExecutedCase,
): MutableSum {
  const states: Record<string, StateSeen> = {};
  recordStates(states, outcome.states, index);
  const coverage = coverageOf(outcome);
  const { signature } = judgement;
  const coverageKeys = [
    ...coverageKeysOf(coverage),
    ...(signature === null ? [] : [`fails:${signature}`]),
  ];
  const firstSeen = Object.fromEntries(coverageKeys.map((name) => [name, index]));
  const caseSum = { ...EMPTY_SUM, cases: 1, states, coverage, firstSeen };
  novelty.recordBatch([index], [novelty.plan(index)], findNewCoverage(sum, caseSum));
  const updatedSum = mergeSum(sum, caseSum);
  novelty.advanceEpoch(updatedSum);
  return updatedSum;
}

/** Runs and yields cases indefinitely, in the same order as a campaign with this seed. */
export async function* searchCases(
  running: RunningSystem,
  generator: Generator,
  seed: number,
): AsyncGenerator<ExecutedCase, never> {
  const novelty = isCoverageGuided(generator)
    ? newNoveltySearch(generator, seed, INITIAL_NOVELTY_STATE)
    : null;
  let sum = newSum();
  for (let index = 0; ; index++) {
    const drawn = generateCase(generator, seed, index, novelty?.plan(index));
    const scenario = scenarioFrom(drawn, { seed, case: index });
    const outcome = await running.execute(scenario, { hash: false });
    const executedCase = { index, drawn, scenario, outcome, judgement: checkRun(outcome) };
    if (novelty !== null) sum = recordCoverage(novelty, sum, executedCase);
    yield executedCase;
  }
}

/** Lists the checks that the runs of a test have omitted. */

import type { AnyRaceOptions } from '../options.ts';
import { Ignored } from '../oracle/ignored.ts';
import { decidesOnData } from '../oracle/judge.ts';
import type { Runner } from '../runner.ts';
import { budgetOf } from '../search/budget.ts';
import type { SearchProgress } from '../search/search.ts';
import type { Code, Unchecked } from './unchecked.ts';
import { fromLimit } from './unchecked.ts';

const when = (
  applies: boolean | undefined,
  code: Code,
  rest?: Omit<Unchecked, 'code'>,
): Unchecked[] => (applies ? [{ code, ...rest }] : []);

const naming = (code: Code, names: readonly string[]): Unchecked[] =>
  when(names.length > 0, code, { names });

/** Returns the gaps in the evidence that further runs may close. */
export function findGaps(test: AnyRaceOptions, runner: Runner): Unchecked[] {
  const { services, observations, dataCheck, evidence } = runner;
  if (services === null || dataCheck === null) return evidence.gaps();
  const isAllRejected = observations.isAllRejected(
    test.invariant !== undefined || test.compareData === true,
  );
  // Calls that only take and release a lock, or renew a timestamp, leave nothing else to compare.
  const hasHiddenData = services.gate.data.unreadable.size > 0 || dataCheck.hasChanged;
  return [
    ...evidence.gaps(),
    ...when(isAllRejected, 'all-rejected'),
    ...when(test.compareData === true && !dataCheck.hasCompared, 'no-data'),
    ...when(
      decidesOnData(test) &&
        observations.hasOnlyAcknowledgments &&
        hasHiddenData &&
        !dataCheck.hasCompared,
      'hidden-data',
    ),
  ];
}

/** Without `progress`, the test has only replayed failures. */
export function findUnchecked(
  test: AnyRaceOptions,
  runner: Runner,
  progress: SearchProgress | null,
): Unchecked[] {
  const { services, evidence, limits, judge } = runner;
  const isShort = progress !== null && !test.exhaustive && !progress.hasMinimum;
  const gapsOf = (): Unchecked[] => {
    if (services && (services.clock.hasGivenUp || (isShort && limits.reached.has('waiting'))))
      return [{ code: 'server-clock', count: services.clock.waitMsMax }];
    // A replay covers only one case, so a single completed call is enough evidence.
    if (progress === null && evidence.evidence.completed > 0) return [];
    const runs = { count: progress?.runs ?? 0, detail: String(budgetOf(test).minRuns) };
    return [...findGaps(test, runner), ...when(isShort, 'too-few-runs', runs)];
  };
  return [
    ...gapsOf(),
    ...(progress === null ? [] : ofSearch(test, runner, progress)),
    ...ofServices(test, runner),
    ...[...limits.reached].map(fromLimit),
    ...judge.unchecked,
  ];
}

function ofSearch(
  test: AnyRaceOptions,
  runner: Runner,
  { plan, counts, complete }: SearchProgress,
): Unchecked[] {
  const { evidence, limits, dataCheck, coverage } = runner;
  const hasFewRuns =
    limits.reached.has('time') && counts.scheduled < budgetOf(test).recommendedRuns;
  return [
    ...naming(
      'unfinished-pairs',
      complete ? [] : plan.unfinishedPairs.map((pair) => pair.join(' + ')),
    ),
    ...plan.unchecked.map((code) => ({ code })),
    ...when(hasFewRuns, 'few-runs', { count: counts.scheduled }),
    ...naming('never-succeeded', coverage.summarize(Object.keys(test.calls), plan).neverSucceeded),
    ...evidence.weaknesses(test.inMemory === true, dataCheck?.hasCompared === true),
  ];
}

function ofServices(test: AnyRaceOptions, runner: Runner): Unchecked[] {
  const { services, observations, dataCheck, comparesData } = runner;
  if (services === null) return [];
  const ignored = new Ignored(test.ignore);
  const writers = [...observations.varied].filter((method) => runner.mayWrite(method));
  const isBlind = comparesData && test.compareData !== true && dataCheck?.hasCompared === false;
  return [
    ...services.unchecked.filter(
      ({ code, names = [] }) =>
        code !== 'unseen-writes' || (comparesData && !names.every((name) => ignored.has(name))),
    ),
    ...observations.rejections.map(([method, status]): Unchecked => ({
      code: 'only-rejected',
      names: [method],
      count: status,
    })),
    ...naming('results-only', decidesOnData(test) ? writers : []),
    ...when(isBlind, 'constant-results', {
      names: observations.hasVaried ? runner.silentWriters : [],
    }),
    ...when(test.crashes, 'module-state'),
    ...when(observations.hasLedServer, 'skipped-time'),
  ];
}

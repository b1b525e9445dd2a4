/** Lists the checks that the runs of a test have omitted. */

import type { AnyRaceOptions } from '../options.ts';
import { Ignored } from '../oracle/ignored.ts';
import { hasOwnCheck } from '../oracle/exemptions.ts';
import type { Runner } from '../runner.ts';
import { budgetOf } from '../search/budget.ts';
import type { SearchProgress } from '../search/search.ts';
import type { CheckedMethod } from './checked.ts';
import { hasComparedData, listChecked } from './checked.ts';
import type { Code, Unchecked } from './unchecked.ts';
import { fromLimit } from './unchecked.ts';

const when = (
  applies: boolean | undefined,
  code: Code,
  rest?: Omit<Unchecked, 'code'>,
): Unchecked[] => (applies ? [{ code, ...rest }] : []);

const naming = (code: Code, names: readonly string[]): Unchecked[] =>
  when(names.length > 0, code, { names });

const methodsWhere = (
  checked: readonly CheckedMethod[],
  applies: (each: CheckedMethod) => boolean,
): string[] => checked.filter(applies).map(({ method }) => method);

/** Returns whether a race could have shown only as an error, a hang or a result that never occurred. */
const isBlind = (checked: readonly CheckedMethod[]): boolean =>
  !hasComparedData(checked) && checked.every(({ results }) => results !== 'compared');

/** Returns the gaps in the evidence that further runs may close. */
export function findGaps(test: AnyRaceOptions, runner: Runner): Unchecked[] {
  const { services, observations, evidence } = runner;
  if (services === null) return evidence.gaps();
  const isAllRejected = observations.isAllRejected(
    test.invariant !== undefined || test.compareData === true,
  );
  const checked = listChecked(test, runner);
  // Calls that only take and release a lock, or renew a timestamp, leave nothing else to compare.
  const hasData = checked.some(({ writes }) => writes.some(({ state }) => state !== 'renewed'));
  return [
    ...evidence.gaps(),
    ...when(isAllRejected, 'all-rejected'),
    ...when(test.compareData === true && !hasComparedData(checked), 'no-data'),
    ...when(
      test.compareData === undefined && !hasOwnCheck(test) && hasData && isBlind(checked),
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
  const checked = listChecked(test, runner);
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
    ...naming(
      'invariant-only',
      methodsWhere(checked, ({ results }) => results === 'uncompared'),
    ),
    ...(progress === null ? [] : ofSearch(test, runner, checked, progress)),
    ...ofServices(test, runner, checked),
    ...[...limits.reached].map(fromLimit),
    ...judge.listUnchecked(hasComparedData(checked)),
  ];
}

function ofSearch(
  test: AnyRaceOptions,
  runner: Runner,
  checked: readonly CheckedMethod[],
  { plan, counts, complete }: SearchProgress,
): Unchecked[] {
  const { evidence, limits, coverage } = runner;
  // A constant result is evidence if the test specifies it, or has chosen to rely on it.
  const trustsResults =
    (hasOwnCheck(test) || test.compareData === false) &&
    checked.some(({ results }) => results !== 'none');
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
    ...evidence.weaknesses(test.inMemory === true, isBlind(checked) && !trustsResults),
  ];
}

function ofServices(
  test: AnyRaceOptions,
  runner: Runner,
  checked: readonly CheckedMethod[],
): Unchecked[] {
  const { services, observations } = runner;
  if (services === null) return [];
  const ignored = new Ignored(test.ignore);
  const silent = checked.filter(({ results }) => results !== 'compared');
  const unjudged = silent.flatMap(({ method, writes }) =>
    writes
      .filter(({ state }) => state === 'unreadable' || state === 'varying')
      .filter(({ isReadBack, isWatched }) => !isReadBack && !isWatched)
      .map(({ name }) => `${method} to ${name}`),
  );
  const unread = methodsWhere(checked, ({ writes }) =>
    writes.some(({ state }) => state === 'unread'),
  );
  return [
    ...services.unchecked.filter(
      ({ code, names = [] }) =>
        code !== 'unseen-writes' || !names.every((name) => ignored.has(name)),
    ),
    ...observations.rejections.map(([method, status]): Unchecked => ({
      code: 'only-rejected',
      names: [method],
      count: status,
    })),
    ...naming('unjudged-writes', unjudged),
    ...naming('results-only', unread),
    ...when(
      test.compareData === undefined && !hasOwnCheck(test) && isBlind(checked),
      'constant-results',
    ),
    ...when(test.crashes, 'module-state'),
    ...when(observations.hasLedServer, 'skipped-time'),
  ];
}

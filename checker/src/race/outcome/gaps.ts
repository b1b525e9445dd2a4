/** Lists the checks that the runs of a test have omitted. */

import type { AnyRaceOptions } from '../options.ts';
import { Ignored } from '../oracle/ignored.ts';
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

/** Returns whether a race could have shown other than as an error, a hang or a result that never occurred. */
function checksState(test: AnyRaceOptions, checked: readonly CheckedMethod[]): boolean {
  // A constant result is evidence if the test specifies it, or has chosen to rely on it.
  const reliesOn = (method: string): boolean =>
    test.reference !== undefined || test.compareData === false || method in (test.then ?? {});
  return (
    test.invariant !== undefined ||
    checked.some(
      ({ method, results, writes }) =>
        results === 'compared' ||
        (results === 'constant' && reliesOn(method)) ||
        writes.some(({ state, isWatched }) => state === 'compared' || isWatched),
    )
  );
}

/** Names the data, and the HTTP requests, that only a method with constant results could check. */
function findUnjudged(
  test: AnyRaceOptions,
  { services }: Runner,
  checked: readonly CheckedMethod[],
): Unchecked[] {
  const ignored = new Ignored(test.ignore);
  const uncounted = [...(services?.gate.data.requests.uncounted ?? [])];
  const entriesOf = (name: string): string[] =>
    services?.gate.data.usesHttp(name)
      ? uncounted.flatMap(([request, service]) => (service === name ? request : []))
      : [name];
  const unjudgedOf = ({ results, writes }: CheckedMethod): string[] =>
    writes
      .filter(({ state }) => results !== 'compared' && ['unreadable', 'varying'].includes(state))
      .filter(({ isReadBack, isWatched }) => !isReadBack && !isWatched)
      .flatMap(({ name }) => entriesOf(name))
      .filter((name) => !ignored.has(name));
  const names = [...new Set(checked.flatMap(unjudgedOf))];
  const detail = methodsWhere(checked, (each) => unjudgedOf(each).length > 0).join(', ');
  return when(names.length > 0, 'unjudged-writes', { names, detail });
}

/** Returns what the runs have neither compared nor scheduled. */
function findQuestions(test: AnyRaceOptions, runner: Runner): Unchecked[] {
  const { evidence } = runner;
  if (evidence.evidence.completed === 0) return [];
  const checked = listChecked(test, runner);
  return [
    ...findUnjudged(test, runner, checked),
    ...when(test.constantResults !== true && !checksState(test, checked), 'no-results'),
    ...when(!evidence.hasWaited && test.inMemory !== true, 'no-dependency'),
  ];
}

/** Returns the gaps in the evidence that further runs may close. */
export function findGaps(test: AnyRaceOptions, runner: Runner): Unchecked[] {
  const { services, observations, evidence } = runner;
  const needsData = services !== null && test.compareData === true;
  return [
    ...evidence.gaps(),
    ...when(observations.isAllRejected(test.invariant !== undefined || needsData), 'all-rejected'),
    ...when(needsData && !hasComparedData(listChecked(test, runner)), 'no-data'),
    ...findQuestions(test, runner),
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
    ...(progress === null ? [] : ofSearch(test, runner, progress)),
    ...ofServices(test, runner, checked),
    ...[...limits.reached].map(fromLimit),
    ...judge.listUnchecked(hasComparedData(checked)),
  ];
}

function ofSearch(
  test: AnyRaceOptions,
  runner: Runner,
  { plan, counts, complete }: SearchProgress,
): Unchecked[] {
  const { limits, coverage } = runner;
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
    ...naming('results-only', unread),
    ...when(test.crashes, 'module-state'),
    ...when(observations.hasLedServer, 'skipped-time'),
  ];
}

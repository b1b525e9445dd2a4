/** Runs the cases of the `exhaustive` option under every order of their events. */

import type { PlanProgress } from './coverage.ts';
import { NO_PROGRESS, exhaustiveProgress } from './coverage.ts';
import { ExhaustiveScheduler } from './exhaustive.ts';
import type { CaseGenerator } from './generate.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Runner } from '../runner.ts';
import type { CheckedRun } from '../oracle/check-run.ts';

/** The default run limit for an exhaustive search. */
const DEFAULT_EXHAUSTIVE_RUNS = 100_000;
/** The size of the cases that `exhaustive: true` explores exhaustively. */
const EXHAUSTIVE_CASE_SIZE = { clients: 2, callsPerClient: 2 } as const;
const EXHAUSTIVE_CASE_COUNT = 100;

export async function searchExhaustively(
  test: AnyRaceOptions,
  runner: Runner,
  cases: CaseGenerator,
  host: { record(attempt: CheckedRun): Promise<void>; isOver(): boolean },
): Promise<{ readonly progress: PlanProgress; readonly complete: boolean }> {
  const calls = typeof test.exhaustive === 'object' ? test.exhaustive : null;
  const { runs: runsMax = DEFAULT_EXHAUSTIVE_RUNS, clients = EXHAUSTIVE_CASE_SIZE.clients } = test;
  const size = {
    ...EXHAUSTIVE_CASE_SIZE,
    clients: Math.min(clients, EXHAUSTIVE_CASE_SIZE.clients),
  };
  const plans =
    calls === null
      ? await cases.generate(size, runner.seed, EXHAUSTIVE_CASE_COUNT)
      : [await cases.planListed(calls, runner.seed)];
  const { knownFacts, limits } = runner;
  let runs = 0;
  for (const plan of plans) {
    for (let scheduler = new ExhaustiveScheduler(), isFirst = true; ;) {
      if (runs++ >= runsMax || host.isOver()) return { progress: NO_PROGRESS, complete: false };
      const facts = knownFacts.size;
      const steps = limits.steps;
      const attempt = await runner.attempt(plan, runner.limitIdling(scheduler.schedule));
      await host.record(attempt);
      // Only the first run shows how many steps a case needs. Later ones prolong its retry loops.
      limits.adapt(attempt.run.limitsReached, isFirst);
      // A new limit, or a new fact about a dependency, changes the events of the case.
      isFirst = knownFacts.size !== facts || limits.steps !== steps;
      if (!isFirst && scheduler.hasDiverged) limits.reached.add('divergence');
      if (isFirst) scheduler = new ExhaustiveScheduler();
      else if (!scheduler.advance()) break;
    }
  }
  const isFinished = [...limits.reached].every((limit) => limit === 'saved-failure');
  const progress = exhaustiveProgress(
    clients > 1 ? Object.keys(test.calls) : [],
    plans,
    isFinished,
  );
  return {
    progress,
    complete: isFinished && (calls !== null || progress.unfinishedPairs.length === 0),
  };
}

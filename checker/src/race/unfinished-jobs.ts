/** Tells a wrong final state from one that the workers have not finished yet. */

import { operationsOf } from '../index.ts';
import type { Plan } from './plan.ts';
import { SETUP_CLIENT, withMode } from './plan.ts';
import type { Run } from './run.ts';
import type { Runner } from './runner.ts';
import type { CheckedRun, FailedRun } from './shrink.ts';

const NO_CALLS: Plan = { calls: [], last: [], order: [] };

/** Returns the run's calls without concurrency or faults: all of them, and the first one. */
function controlsOf({ history, plan }: Run): Plan[] {
  const calls = operationsOf(history)
    .map(({ input }) => input.plannedCall)
    .filter((call) => plan.calls.includes(call))
    .map((call) => ({ ...call, client: SETUP_CLIENT }));
  return [...new Set([calls.length, 1])].map((length) => ({
    calls: calls.slice(0, length),
    last: plan.last,
    order: [],
  }));
}

/**
 * Returns the tables, keys and services whose unfinished jobs may explain a failure. Data that a
 * passing run also leaves behind, such as a schedule or a reminder, explains nothing.
 */
export async function findUnfinishedJobs(
  runner: Runner,
  { run, fault }: FailedRun,
): Promise<string[]> {
  const { plan, limitsReached } = run;
  const isFinalState =
    fault.kind === 'invariant' ||
    fault.kind === 'data' ||
    (fault.kind === 'violation' && plan.last.length > 0);
  if (!isFinalState || !(limitsReached.has('idle') || limitsReached.has('background'))) return [];
  const probe = withMode(plan, 'backlog');
  const repeat = async (): Promise<CheckedRun> =>
    (await runner.repeat(probe, fault.kind)) ?? runner.attemptOnce(probe);
  return findSurplus(runner, repeat, controlsOf(run));
}

/** Names the places in which the run of `probe` leaves a backlog that no passing control leaves. */
export async function findSurplus(
  runner: Runner,
  probe: () => Promise<CheckedRun>,
  controls: readonly Plan[],
): Promise<string[]> {
  const statesOf = async (plan: Plan): Promise<Iterable<string>> => {
    const { run, fault } = await runner.attemptOnce(withMode(plan, 'backlog'));
    return (fault === null && run.backlog?.keys()) || [];
  };
  // This run comes first, because it shows what the workers poll when nothing holds them back.
  const initial = await statesOf(NO_CALLS);
  const backlog = new Map((await probe()).run.backlog);
  for (const state of initial) backlog.delete(state);
  for (const control of controls)
    for (const state of backlog.size === 0 ? [] : await statesOf(control)) backlog.delete(state);
  return [...new Set(backlog.values())];
}

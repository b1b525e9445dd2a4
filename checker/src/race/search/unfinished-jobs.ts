/** Tells a wrong final state from one that the workers have not finished yet. */

import { operationsOf } from '../../index.ts';
import type { Plan } from '../engine/plan.ts';
import { SETUP_CLIENT, withMode } from '../engine/plan.ts';
import type { Run } from '../engine/run.ts';
import type { Runner } from '../runner.ts';
import type { CheckedRun, FailedRun } from '../outcome/shrink.ts';
import { SETUP_OWNER } from '../engine/world.ts';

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
async function findSurplus(
  runner: Runner,
  probe: () => Promise<CheckedRun>,
  controls: readonly Plan[],
): Promise<string[]> {
  const statesOf = async (plan: Plan): Promise<Iterable<string>> => {
    const { run, fault } = await runner.attemptOnce(withMode(plan, 'backlog'));
    return (fault === null && run.backlog?.keys()) || [];
  };
  // This run comes first, because it reveals the queues of workers that no rate limit holds back.
  const initial = await statesOf(NO_CALLS);
  const backlog = new Map((await probe()).run.backlog);
  for (const state of initial) backlog.delete(state);
  for (const control of controls)
    for (const state of backlog.size === 0 ? [] : await statesOf(control)) backlog.delete(state);
  return [...new Set(backlog.values())];
}

/** Each repetition of a crash takes a second. */
const FAULT_SAMPLES = 3;

const countMethods = ({ calls }: Plan): number => new Set(calls.map(({ call }) => call[0])).size;

/** The passed runs that are most likely to have left jobs behind, whose effects no run has checked. */
export class JobSamples {
  #widest: Plan = NO_CALLS;
  /** The key is the name of the worker's request that had the fault. */
  readonly #faulty = new Map<string, Plan>();

  add({ plan, trace, limitsReached }: Run): void {
    if (!limitsReached.has('idle') && !limitsReached.has('background')) return;
    const { turn } = trace.find(({ mishap }) => mishap !== null) ?? {};
    if (turn === undefined && countMethods(plan) > countMethods(this.#widest)) this.#widest = plan;
    if (turn?.owner === SETUP_OWNER && this.#faulty.size < FAULT_SAMPLES)
      this.#faulty.set(turn.name, plan);
  }

  /** Repeats the runs until one adds the limit `jobs`. `record` receives any that fails this time. */
  async examine(runner: Runner, record: (attempt: CheckedRun) => Promise<void>): Promise<void> {
    const { reached } = runner.limits;
    for (const plan of [this.#widest, ...this.#faulty.values()]) {
      if (plan === NO_CALLS || reached.has('jobs')) continue;
      const probe = async (): Promise<CheckedRun> => {
        const attempt = await runner.attempt(withMode(plan, 'backlog'));
        if (attempt.fault !== null) await record(attempt);
        // A repetition with higher step limits does not keep the mode.
        return attempt.run.backlog ? attempt : runner.attemptOnce(withMode(plan, 'backlog'));
      };
      if ((await findSurplus(runner, probe, [])).length > 0) reached.add('jobs');
    }
  }
}

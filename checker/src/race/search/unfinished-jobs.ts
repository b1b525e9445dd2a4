/** Tells a wrong final state from one that the workers have not finished yet. */

import { operationsOf } from '../../index.ts';
import type { Plan } from '../engine/plan.ts';
import { SETUP_CLIENT, withMode } from '../engine/plan.ts';
import type { Backlog, Leftover } from '../engine/real-services.ts';
import type { Run } from '../engine/run.ts';
import type { Runner } from '../runner.ts';
import type { CheckedRun, FailedRun } from '../oracle/check-run.ts';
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

/** Returns whether a failure concerns the final state of a run that ended while work was pending. */
export function mayHaveEndedEarly({ run: { plan, limitsReached }, fault }: FailedRun): boolean {
  const isFinalState =
    fault.kind === 'invariant' ||
    fault.kind === 'data' ||
    (fault.kind === 'violation' && plan.last.length > 0);
  return isFinalState && (limitsReached.has('idle') || limitsReached.has('background'));
}

/**
 * Returns the tables, keys and services whose unfinished jobs may explain a failure. Data that a
 * passing run also leaves behind, such as a schedule or a reminder, explains nothing. Returns null
 * if a scheduled failure no longer recurs, because the jobs of a passing run prove nothing about it.
 */
export async function findUnfinishedJobs(
  runner: Runner,
  failure: FailedRun,
): Promise<string[] | null> {
  if (!mayHaveEndedEarly(failure)) return [];
  const { run, fault } = failure;
  const probe = withMode(run.plan, 'backlog');
  let recurs = false;
  const repeat = async (): Promise<CheckedRun> => {
    const repeated = await runner.repeat(probe, fault.kind);
    recurs = repeated !== null;
    return repeated ?? runner.attemptOnce(probe);
  };
  const places = await findSurplus(runner, repeat, controlsOf(run));
  return recurs || run.isConcurrent || places.length > 0 ? places : null;
}

/** Names the places in which the run of `probe` leaves a backlog that no passing control leaves. */
async function findSurplus(
  runner: Runner,
  probe: () => Promise<CheckedRun>,
  controls: readonly Plan[],
): Promise<string[]> {
  const backlogOf = async (plan: Plan): Promise<Backlog> => {
    const { run, fault } = await runner.attemptOnce(withMode(plan, 'backlog'));
    return (fault === null && run.backlog) || [];
  };
  // The run without calls reveals the queues of workers that no rate limit holds back.
  const earlier = new Map<Plan, Backlog>();
  for (const plan of [NO_CALLS, ...controls]) earlier.set(plan, await backlogOf(plan));
  let surplus = (await probe()).run.backlog ?? [];
  // Without controls, the probe is a passing run that had no fault.
  if (controls.length === 0) surplus = surplus.filter(({ lastFacts }) => lastFacts.length === 0);
  for (const [plan, leftovers] of earlier) {
    if (surplus.length === 0) break;
    // A time or an ID that is equal before and after the probe is the same in the probe.
    const stable = new Set((await backlogOf(plan)).flatMap(({ facts }) => facts));
    surplus = surplus.filter(
      (each) => !leftovers.some((control) => isInStateOf(each, control, stable)),
    );
  }
  return [...new Set(surplus.map(({ place }) => place))];
}

/** If the workers have changed the control's row, their last write alone marks a job as finished. */
function isInStateOf(
  { place, facts }: Leftover,
  control: Leftover,
  stable: ReadonlySet<string>,
): boolean {
  const isState = (fact: string): boolean => stable.has(fact) && control.matters(fact);
  const state = (control.lastFacts.some(isState) ? control.lastFacts : control.facts).filter(
    isState,
  );
  return place === control.place && state.length > 0 && state.every((fact) => facts.includes(fact));
}

/** Each repetition of a crash takes a second. */
const FAULT_SAMPLES = 3;

const countMethods = ({ calls }: Plan): number => new Set(calls.map(({ call }) => call[0])).size;

/** The passed runs that are most likely to have left jobs behind, whose effects no run has checked. */
export class JobSamples {
  #widest: Plan = NO_CALLS;
  /** The key is the name of the worker's request that had the fault. */
  readonly #faulty = new Map<string, readonly [Plan, controls: Plan[]]>();

  add(run: Run): void {
    const { plan, trace, limitsReached } = run;
    if (!limitsReached.has('idle') && !limitsReached.has('background')) return;
    const { turn } = trace.find(({ mishap }) => mishap !== null) ?? {};
    if (turn === undefined && countMethods(plan) > countMethods(this.#widest)) this.#widest = plan;
    if (turn?.owner === SETUP_OWNER && this.#faulty.size < FAULT_SAMPLES)
      this.#faulty.set(turn.name, [plan, controlsOf(run).slice(0, 1)]);
  }

  /** Repeats the runs until one adds the limit `jobs`. `record` receives any that fails this time. */
  async examine(runner: Runner, record: (attempt: CheckedRun) => Promise<void>): Promise<void> {
    const { reached } = runner.limits;
    for (const [plan, controls] of [[this.#widest, []] as const, ...this.#faulty.values()]) {
      if (plan === NO_CALLS || reached.has('jobs')) continue;
      const probe = async (): Promise<CheckedRun> => {
        const attempt = await runner.attempt(withMode(plan, 'backlog'));
        if (attempt.fault !== null) await record(attempt);
        // A repetition with higher step limits does not keep the mode.
        return attempt.run.backlog ? attempt : runner.attemptOnce(withMode(plan, 'backlog'));
      };
      if ((await findSurplus(runner, probe, controls)).length > 0) reached.add('jobs');
    }
  }
}

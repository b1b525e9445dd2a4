// What is different about shrinking where runs take seconds of real time: few can be afforded, and a time that is
// rounded leaves a failure that comes less often.

import { sessionsIn } from '../run/guarantees.ts';
import { judge } from '../run/judge.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { plainCrashes, withoutPipelines } from './cluster.ts';
import { conflictIn } from './conflict.ts';
import { inOrderOf, withoutVisitors } from './order.ts';
import { sizeOf } from './parts.ts';
import { dropFaultKinds, removeParts } from './passes.ts';
import type { FailedRun, Trial } from './trial.ts';
import { isSpent, runOnce } from './trial.ts';
import { VOTES_MIN } from './votes.ts';

/** It costs no run: programs know nothing of a client but whom it asks. */
export function dropIdleClients(trial: Trial): void {
  const { clients, replicas } = trial.current;
  const busy = clients
    .map((plan, index) => ({ firstReplica: index % replicas, ...plan }))
    .filter(({ operations }) => operations.length > 0);
  if (busy.length < clients.length) trial.current = { ...trial.current, clients: busy };
}

export const REAL_TIME_PASSES = [dropFaultKinds, removeParts, withoutPipelines, plainCrashes];

/**
 * The reads at the end race with the recovery of nodes. Where the scenario's own clients saw the failure, only they
 * count from now on: else their read would go for one that is too late every fifth time.
 */
function preferOwnClients(trial: Trial, failed: FailedRun): FailedRun {
  const { execute, guarantees, current } = trial;
  const outcome = withoutVisitors(failed.outcome);
  const judgement = judge(outcome, guarantees, sessionsIn(current));
  if (!trial.isSame(judgement.signature)) return failed;
  trial.execute = async (scenario, options) => withoutVisitors(await execute(scenario, options));
  return { outcome, judgement };
}

/** The ways to bring a failing run back, the smallest first: by its order, or by its pauses alone. */
function waysBack(scenario: Scenario, { outcome, judgement }: FailedRun): Scenario[] {
  const wholes = [inOrderOf(scenario, outcome), scenario].filter((one) => one !== null);
  const conflicts = wholes.map((whole) => conflictIn(whole, outcome, judgement));
  return [...conflicts.filter((one) => one !== null), ...wholes];
}

/** Goes on with the way back that reproduces best. Resolves to the share of its runs that failed. */
export async function takeBestWayBack(trial: Trial, failed: FailedRun): Promise<number> {
  let most = 0;
  for (const candidate of waysBack(trial.current, preferOwnClients(trial, failed))) {
    // What is small and fails most of the time is as good as anything that could be made of the whole.
    const isLarger = sizeOf(candidate).operations > sizeOf(trial.current).operations;
    if (isLarger && 2 * most > VOTES_MIN) break;
    let reproduced = 0;
    // It is given up as soon as it cannot be better.
    for (let left = VOTES_MIN; left > 0 && reproduced + left > most && !isSpent(trial); left--) {
      if (await runOnce(trial, candidate)) reproduced++;
    }
    if (reproduced <= most) continue;
    most = reproduced;
    trial.current = candidate;
    trial.tried.set(JSON.stringify(candidate), true);
  }
  return most / VOTES_MIN;
}

// What is different about shrinking where runs take seconds of real time: few can be afforded, and a time that is
// rounded leaves a failure that comes less often.

import type { Scenario } from '../scenario/scenario.ts';
import { plainCrashes, withoutPipelines } from './cluster.ts';
import { conflictIn } from './conflict.ts';
import { inOrderOf } from './order.ts';
import { removeParts } from './passes.ts';
import type { FailedRun, Trial } from './trial.ts';
import { isSpent, runOnce } from './trial.ts';
import { VOTES_MIN } from './votes.ts';

/** It costs no run: programs know nothing of a client but whom it asks. */
function dropIdleClients(trial: Trial): Promise<void> {
  const { clients, replicas } = trial.current;
  const busy = clients
    .map((plan, index) => ({ firstReplica: index % replicas, ...plan }))
    .filter(({ operations }) => operations.length > 0);
  if (busy.length < clients.length) trial.current = { ...trial.current, clients: busy };
  return Promise.resolve();
}

export const REAL_TIME_PASSES = [dropIdleClients, removeParts, withoutPipelines, plainCrashes];

/** The ways to bring a failing run back, the smallest first: by its order, or by its pauses alone. */
function waysBack(scenario: Scenario, { outcome, judgement }: FailedRun): Scenario[] {
  const wholes = [inOrderOf(scenario, outcome), scenario].filter((one) => one !== null);
  const conflicts = wholes.map((whole) => conflictIn(whole, outcome, judgement));
  return [...conflicts.filter((one) => one !== null), ...wholes];
}

/** Goes on with the way back that reproduces best. Resolves to the share of its runs that failed. */
export async function takeBestWayBack(trial: Trial, failed: FailedRun): Promise<number> {
  let most = 0;
  for (const candidate of waysBack(trial.current, failed)) {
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

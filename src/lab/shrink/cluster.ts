// Passes that make the cluster and its clients ordinary: nothing special about it, fewer replicas, one operation
// at a time, asked for as usual; and faults of a disk plain crashes.

import type { Fault } from '../faults/fault.ts';
import type { ClientPlan, ClusterPlan, Scenario } from '../scenario/scenario.ts';
import { clusterSize } from '../scenario/size.ts';
import { renumbered } from './processes.ts';
import { renamedReplicas } from './replicas.ts';
import type { Trial } from './trial.ts';
import { take } from './trial.ts';

const SMALLEST_CLUSTER = 3;

/** The scenario with another cluster; faults hit replicas that it has. */
function withCluster(
  { current, shrinking }: Trial,
  replicas: number,
  cluster: ClusterPlan,
): Scenario {
  const { cluster: _before, ...rest } = current;
  const plan = shrinking.tidy(cluster, replicas);
  const isSpecial = Object.keys(plan).length > 0;
  const sized = { ...rest, replicas, ...(isSpecial ? { cluster: plan } : {}) };
  const size = clusterSize(sized);
  if (size >= clusterSize(current)) return sized;
  const naming = { has: (id: number) => id < size, name: (id: number) => id % size };
  return { ...sized, ...renamedReplicas(current, naming, shrinking.faults) };
}

function takeCluster(trial: Trial, cluster: ClusterPlan): Promise<boolean> {
  return take(trial, withCluster(trial, trial.current.replicas, cluster));
}

/** Without anything special about the cluster: all at once, or part by part. */
export async function plainCluster(trial: Trial): Promise<void> {
  if (trial.current.cluster === undefined) return;
  if (await takeCluster(trial, {})) return;
  await trial.shrinking.makeOrdinary({
    plan: () => trial.current.cluster ?? {},
    take: (plan) => takeCluster(trial, plan),
  });
}

/** Fewer voters, down to three. */
export async function fewerReplicas(trial: Trial): Promise<void> {
  for (let replicas = SMALLEST_CLUSTER; replicas < trial.current.replicas; replicas++) {
    if (await take(trial, withCluster(trial, replicas, trial.current.cluster ?? {}))) return;
  }
}

/** Plain crashes in the place of what is worse, one after the other. */
export async function plainCrashes(trial: Trial): Promise<void> {
  for (let at = 0; at < trial.current.faults.length; at++) {
    const fault = trial.current.faults[at];
    if (fault === undefined || !('target' in fault)) continue;
    if (trial.shrinking.faults[fault.kind]?.isWorseCrash !== true) continue;
    const { target, atMs, forMs } = fault;
    const crash: Fault = { kind: 'crash', target, atMs, forMs };
    const faults = trial.current.faults.map((old, index) => (index === at ? crash : old));
    await take(trial, { ...trial.current, faults });
  }
}

function inTurn({ pipeline: _pipeline, ...plan }: ClientPlan): ClientPlan {
  return plan;
}

/** One operation of a client after the other: of all clients, or of one after the other. */
export async function withoutPipelines(trial: Trial): Promise<void> {
  const whole = trial.current.clients;
  if (whole.every(({ pipeline }) => pipeline === undefined)) return;
  const candidate = (clients: readonly ClientPlan[]): Scenario => ({
    ...trial.current,
    clients,
    overrides: renumbered(
      trial.current.overrides,
      trial.current.clients,
      clients,
      (index) => index,
    ),
  });
  if (await take(trial, candidate(whole.map(inTurn)))) return;
  for (const one of whole.keys()) {
    const { clients } = trial.current;
    if (clients[one]?.pipeline === undefined) continue;
    await take(
      trial,
      candidate(clients.map((plan, index) => (index === one ? inTurn(plan) : plan))),
    );
  }
}

/** No more rounds of a client than it takes, by halving. */
export async function fewerRounds(trial: Trial): Promise<void> {
  for (const [one, { rounds = 1 }] of trial.current.clients.entries()) {
    const takes = (count: number): Promise<boolean> => {
      const clients = trial.current.clients.map((plan, index) => {
        const { rounds: _before, ...once } = plan;
        if (index !== one) return plan;
        return count === 1 ? once : { ...plan, rounds: count };
      });
      return take(trial, { ...trial.current, clients });
    };
    if (rounds === 1 || (await takes(1))) continue;
    for (let [few, enough] = [1, rounds]; enough - few > 1;) {
      const count = (few + enough) >> 1;
      if (await takes(count)) enough = count;
      else few = count;
    }
  }
}

/** Operations asked for as usual, in the place of what is special about how they are asked for. */
export async function askedAsUsual(trial: Trial): Promise<void> {
  const { usual } = trial.shrinking;
  const plain = (scenario: Scenario, which: (client: number, place: number) => boolean) => ({
    ...scenario,
    clients: scenario.clients.map((plan, client) => ({
      ...plan,
      operations: plan.operations.map((planned, place) =>
        which(client, place) ? usual(planned) : planned,
      ),
    })),
  });
  if (
    await take(
      trial,
      plain(trial.current, () => true),
    )
  )
    return;
  for (const [client, { operations }] of trial.current.clients.entries()) {
    for (const [place, planned] of operations.entries()) {
      if (usual(planned) === planned) continue;
      await take(
        trial,
        plain(trial.current, (...at) => at[0] === client && at[1] === place),
      );
    }
  }
}

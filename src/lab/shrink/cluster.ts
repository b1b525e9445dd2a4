// Shrink passes that simplify the cluster and its clients: they restore default options, remove
// replicas and pipelining, and replace disk faults with plain crashes.

import type { Fault } from '../faults/fault.ts';
import { crashPointOf, isServerEvent, turnOf } from '../faults/fault.ts';
import type { ClientPlan, ClusterPlan, Scenario } from '../scenario/scenario.ts';
import { clusterSize } from '../scenario/size.ts';
import { renumberOverrides } from './processes.ts';
import { remapReplicas } from './replicas.ts';
import type { ShrinkState } from './state.ts';
import { tryCandidate } from './state.ts';

const SMALLEST_CLUSTER = 3;

/**
 * Returns the current scenario with a different cluster. References to removed replicas are
 * remapped.
 */
function withCluster(
  { current, shrinking }: ShrinkState,
  replicas: number,
  cluster: ClusterPlan,
): Scenario {
  const { cluster: _before, ...rest } = current;
  const plan = shrinking.tidy(cluster, replicas);
  const hasOptions = Object.keys(plan).length > 0;
  const resized = { ...rest, replicas, ...(hasOptions ? { cluster: plan } : {}) };
  const size = clusterSize(resized);
  if (size >= clusterSize(current)) return resized;
  const mapping = { has: (id: number) => id < size, name: (id: number) => id % size };
  return { ...resized, ...remapReplicas(current, mapping, shrinking.faults) };
}

function tryCluster(state: ShrinkState, cluster: ClusterPlan): Promise<boolean> {
  return tryCandidate(state, withCluster(state, state.current.replicas, cluster));
}

/** Tries to remove all cluster options at once, then one at a time. */
export async function simplifyCluster(state: ShrinkState): Promise<void> {
  if (state.current.cluster === undefined) return;
  if (await tryCluster(state, {})) return;
  await state.shrinking.makeOrdinary({
    plan: () => state.current.cluster ?? {},
    take: (plan) => tryCluster(state, plan),
  });
}

/** Tries to reduce the number of voters, to a minimum of three. */
export async function reduceReplicas(state: ShrinkState): Promise<void> {
  if (state.shrinking.hasFixedSize === true) return;
  for (let replicas = SMALLEST_CLUSTER; replicas < state.current.replicas; replicas++) {
    if (await tryCandidate(state, withCluster(state, replicas, state.current.cluster ?? {})))
      return;
  }
}

/** Tries to replace each disk fault with a plain crash. */
export async function simplifyCrashes(state: ShrinkState): Promise<void> {
  for (let faultIndex = 0; faultIndex < state.current.faults.length; faultIndex++) {
    const fault = state.current.faults[faultIndex];
    if (fault === undefined || !('target' in fault)) continue;
    if (state.shrinking.faults[fault.kind]?.isWorseCrash !== true) continue;
    const { id, after, target, atMs, forMs } = fault;
    const keepsTrigger = after !== undefined && (isServerEvent(after) || target === 'event');
    const point = crashPointOf(fault);
    const turn = turnOf(fault);
    const crash: Fault = {
      kind: 'crash',
      target,
      ...(point && { point }),
      ...(turn !== undefined && { turn }),
      ...(keepsTrigger && { after }),
      atMs,
      forMs,
      ...(id !== undefined && { id }),
    };
    const faults = state.current.faults.map((old, index) => (index === faultIndex ? crash : old));
    await tryCandidate(state, { ...state.current, faults });
  }
}

function withoutPipeline({ pipeline: _pipeline, ...plan }: ClientPlan): ClientPlan {
  return plan;
}

/** Tries to disable pipelining for all clients at once, then for one client at a time. */
export async function removePipelining(state: ShrinkState): Promise<void> {
  const original = state.current.clients;
  if (original.every(({ pipeline }) => pipeline === undefined)) return;
  const candidate = (clients: readonly ClientPlan[]): Scenario => ({
    ...state.current,
    clients,
    overrides: renumberOverrides(
      state.current.overrides,
      state.current.clients,
      clients,
      (index) => index,
    ),
  });
  if (await tryCandidate(state, candidate(original.map(withoutPipeline)))) return;
  for (const clientIndex of original.keys()) {
    const { clients } = state.current;
    if (clients[clientIndex]?.pipeline === undefined) continue;
    await tryCandidate(
      state,
      candidate(
        clients.map((plan, index) => (index === clientIndex ? withoutPipeline(plan) : plan)),
      ),
    );
  }
}

/** Uses binary search to minimize the number of times each client repeats its operations. */
export async function reduceRounds(state: ShrinkState): Promise<void> {
  for (const [clientIndex, { rounds = 1 }] of state.current.clients.entries()) {
    const tryRounds = (count: number): Promise<boolean> => {
      const clients = state.current.clients.map((plan, index) => {
        const { rounds: _before, ...singleRound } = plan;
        if (index !== clientIndex) return plan;
        return count === 1 ? singleRound : { ...plan, rounds: count };
      });
      return tryCandidate(state, { ...state.current, clients });
    };
    if (rounds === 1 || (await tryRounds(1))) continue;
    let tooFew = 1;
    let enough = rounds;
    while (enough - tooFew > 1) {
      const count = (tooFew + enough) >> 1;
      if (await tryRounds(count)) enough = count;
      else tooFew = count;
    }
  }
}

/**
 * Tries to reset per-operation options, such as which replica serves a read. Tries all operations
 * at once, then one at a time.
 */
export async function resetOperationOptions(state: ShrinkState): Promise<void> {
  const { usual } = state.shrinking;
  const resetOptions = (
    scenario: Scenario,
    isSelected: (client: number, index: number) => boolean,
  ) => ({
    ...scenario,
    clients: scenario.clients.map((plan, client) => ({
      ...plan,
      operations: plan.operations.map((planned, index) =>
        isSelected(client, index) ? usual(planned) : planned,
      ),
    })),
  });
  if (
    await tryCandidate(
      state,
      resetOptions(state.current, () => true),
    )
  )
    return;
  for (const [client, { operations }] of state.current.clients.entries()) {
    for (const [index, planned] of operations.entries()) {
      if (usual(planned) === planned) continue;
      await tryCandidate(
        state,
        resetOptions(
          state.current,
          (...position) => position[0] === client && position[1] === index,
        ),
      );
    }
  }
}

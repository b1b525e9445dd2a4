// A local search for a smaller scenario when no single part (operation, fault or override) can be
// removed. A part often becomes unnecessary once the others use different times or replicas, so the
// search removes one part while changing others. It also accepts scenarios of equal size as
// intermediate steps.

import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { Fault, Target } from '../faults/fault.ts';
import type { Choose } from '../generate/pick.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { countParts, partsOf, withParts } from './parts.ts';
import { removeParts } from './passes.ts';
import { remapReplicas } from './replicas.ts';
import { createChooser, rescheduleFault, rescheduleOperation } from './schedule.ts';
import type { ShrinkHooks } from './hooks.ts';
import type { ShrinkState } from './state.ts';
import { isBudgetExhausted, tryCandidate, withSettings } from './state.ts';

/**
 * The search is skipped for a scenario with at most this many operations, faults and overrides in
 * total.
 */
const SMALL_ENOUGH_PARTS = 3;

type Pair = readonly [number, number];

/** Variations refer to replicas 0 to 2, so the cluster must have at least three. */
const REPLICAS_MIN = 3;

/**
 * The search gives up after this many attempts without improvement, multiplied by the number of
 * operations, faults and overrides. Larger scenarios get more attempts because they can shrink
 * further.
 */
const ATTEMPTS_PER_PART = 100;
const ATTEMPTS_MAX = 800;

const TARGETS: readonly [Target, ...Target[]] = ['leader', 0, 1, 2];

/** The pairs of replicas that a variation can swap. */
const PAIRS: readonly [Pair, ...Pair[]] = [
  [0, 1],
  [0, 2],
  [1, 2],
];

/** Gives the fault a random target, and sometimes replaces it with a crash, pause or partition. */
function retargetFault(fault: Fault, choose: Choose, descriptors: FaultDescriptors): Fault {
  const { atMs, forMs } = fault;
  const target = choose(TARGETS);
  if (choose([true, false, false, false]) && !('perMille' in fault)) {
    const shape = { kind: 'isolate', target } as const;
    return choose<Fault>([
      { kind: 'crash', target, atMs, forMs },
      { kind: 'pause', target, atMs, forMs },
      { kind: 'partition', shape, atMs, forMs },
    ]);
  }
  const retarget = descriptors[fault.kind]?.elsewhere;
  return retarget === undefined ? fault : ({ ...fault, ...retarget(target, choose) } as Fault);
}

/**
 * Reschedules each fault and operation with probability `quarters / 4`, and retargets some of those
 * faults.
 */
function perturb(
  scenario: Scenario,
  choose: Choose,
  quarters: number,
  descriptors: FaultDescriptors,
): Scenario {
  const shouldMove = (): boolean => choose([0, 1, 2, 3]) < quarters;
  const operations = scenario.clients.reduce((sum, plan) => sum + plan.operations.length, 0);
  const faults = scenario.faults.map((fault) => {
    if (!shouldMove()) return fault;
    const variant = choose([true, false, false])
      ? retargetFault(fault, choose, descriptors)
      : fault;
    return 'perMille' in variant ? variant : rescheduleFault(variant, choose, operations, true);
  });
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) =>
      shouldMove() ? rescheduleOperation(planned, choose, operations, true) : planned,
    ),
  }));
  return { ...scenario, faults, clients };
}

/**
 * Swaps two replicas. Overrides that select the first leader are dropped, because the swap may make
 * them unnecessary.
 */
export function swapReplicas(
  scenario: Scenario,
  [left, right]: Pair,
  { faults: descriptors, firstLeader }: ShrinkHooks,
): Scenario {
  const name = (id: number): number => (id === left ? right : id === right ? left : id);
  const { clients, faults } = remapReplicas(scenario, { has: () => true, name }, descriptors);
  const remappedClients = clients.map((plan, index) => {
    return { ...plan, firstReplica: name(plan.firstReplica ?? index % scenario.replicas) };
  });
  const overrides = scenario.overrides.filter(({ kind }) => !firstLeader.includes(kind));
  return { ...scenario, clients: remappedClients, faults, overrides };
}

function withTypicalCluster(scenario: Scenario, { usualCluster }: ShrinkHooks): Scenario {
  const { cluster: _cluster, ...rest } = scenario;
  const typical = usualCluster(scenario);
  return typical === undefined ? rest : { ...rest, cluster: typical };
}

/**
 * Returns a small random variation of the scenario. Half of the variations also remove one
 * operation, fault or override.
 */
function variationOf(scenario: Scenario, attempt: number, shrinking: ShrinkHooks): Scenario {
  const { faults: descriptors } = shrinking;
  const choose = createChooser(attempt);
  const parts = partsOf(scenario);
  const isSmaller = choose([true, false]);
  const [first = 0, ...others] = parts.keys();
  const removedIndex = isSmaller ? choose([first, ...others]) : null;
  const reduced = withParts(
    scenario,
    parts.filter((_, index) => index !== removedIndex),
  );
  const perturbed = perturb(reduced, choose, isSmaller ? choose([0, 0, 1, 2]) : 1, descriptors);
  const typical = choose([true, false, false, false])
    ? withTypicalCluster(perturbed, shrinking)
    : perturbed;
  if (choose([true, false, false])) return swapReplicas(typical, choose(PAIRS), shrinking);
  const candidate = choose([true, false, false, false]) ? { ...typical, noise: null } : typical;
  return choose([true, false]) ? { ...candidate, seed: attempt } : candidate;
}

/**
 * Performs a random walk over variations that reproduce the failure and are no larger. The current
 * scenario changes only if a smaller variation is found.
 */
async function walkNearby(state: ShrinkState): Promise<void> {
  let smallest = state.current;
  let attempts = 0;
  while (countParts(smallest) > SMALL_ENOUGH_PARTS && !isBudgetExhausted(state)) {
    if (attempts++ >= Math.min(ATTEMPTS_MAX, ATTEMPTS_PER_PART * countParts(smallest))) break;
    await tryCandidate(state, variationOf(state.current, attempts, state.shrinking));
    if (countParts(state.current) >= countParts(smallest)) continue;
    await removeParts(state);
    smallest = state.current;
    attempts = 0;
  }
  state.current = smallest;
}

export async function searchNearby(state: ShrinkState): Promise<void> {
  if (state.current.replicas < REPLICAS_MIN) return;
  // A long random walk would otherwise end at another bug with a related signature.
  const pinned = state.failedRuns.get(state.current)?.judgement.signature ?? null;
  await withSettings(state, { pinned }, walkNearby);
}

// Looks around for a smaller scenario where no single part can go any more: a part is often needed only at
// these times, on these replicas. So one goes while others are moved, and on the way also scenarios are
// taken that are no smaller, only different. Called by shrink.ts.

import type { FaultDescriptors } from '../faults/descriptor.ts';
import type { Fault, Target } from '../faults/fault.ts';
import type { Choose } from '../generate/pick.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { partsOf, withParts } from './parts.ts';
import { removeParts } from './passes.ts';
import { renamedReplicas } from './replicas.ts';
import { chooser, faultAgain, operationAgain } from './schedule.ts';
import type { Shrinking } from './shrinking.ts';
import type { Trial } from './trial.ts';
import { isSpent, take } from './trial.ts';

/** What has no more parts is told well enough. */
const FEW = 3;

type Pair = readonly [number, number];

/** Replicas that are hit by name. */
const REPLICAS_MIN = 3;

/** Candidates since the last that was smaller; a larger scenario has more to gain. */
const ATTEMPTS_FOR_EACH = 100;
const ATTEMPTS_MAX = 800;

const TARGETS: readonly [Target, ...Target[]] = ['leader', 0, 1, 2];

/** Replicas that change places. */
const PAIRS: readonly [Pair, ...Pair[]] = [
  [0, 1],
  [0, 2],
  [1, 2],
];

/** Another replica is hit, or something plain happens to it instead. */
function elsewhere(fault: Fault, choose: Choose, described: FaultDescriptors): Fault {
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
  const moved = described[fault.kind]?.elsewhere;
  return moved === undefined ? fault : ({ ...fault, ...moved(target, choose) } as Fault);
}

/** Some of the faults and operations at other times, some faults elsewhere. */
function moved(
  scenario: Scenario,
  choose: Choose,
  quarters: number,
  described: FaultDescriptors,
): Scenario {
  const moves = (): boolean => choose([0, 1, 2, 3]) < quarters;
  const operations = scenario.clients.reduce((sum, plan) => sum + plan.operations.length, 0);
  const faults = scenario.faults.map((fault) => {
    if (!moves()) return fault;
    const other = choose([true, false, false]) ? elsewhere(fault, choose, described) : fault;
    return 'perMille' in other ? other : faultAgain(other, choose, operations, true);
  });
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) =>
      moves() ? operationAgain(planned, choose, operations, true) : planned,
    ),
  }));
  return { ...scenario, faults, clients };
}

/** Two replicas in each other's place; who led first only because an override said so may now do so by itself. */
function swapped(
  scenario: Scenario,
  [one, other]: Pair,
  { faults: described, firstLeader }: Shrinking,
): Scenario {
  const name = (id: number): number => (id === one ? other : id === other ? one : id);
  const { clients, faults } = renamedReplicas(scenario, { has: () => true, name }, described);
  const asked = clients.map((plan, place) => {
    return { ...plan, firstReplica: name(plan.firstReplica ?? place % scenario.replicas) };
  });
  const overrides = scenario.overrides.filter(({ kind }) => !firstLeader.includes(kind));
  return { ...scenario, clients: asked, faults, overrides };
}

function withUsualCluster(scenario: Scenario, { usualCluster }: Shrinking): Scenario {
  const { cluster: _cluster, ...rest } = scenario;
  const usual = usualCluster(scenario);
  return usual === undefined ? rest : { ...rest, cluster: usual };
}

/** The scenario a little different; half of the time without one of its parts. */
function variationOf(scenario: Scenario, attempt: number, shrinking: Shrinking): Scenario {
  const { faults: described } = shrinking;
  const choose = chooser(attempt);
  const parts = partsOf(scenario);
  const isSmaller = choose([true, false]);
  const [first = 0, ...others] = parts.keys();
  const gone = isSmaller ? choose([first, ...others]) : null;
  const less = withParts(
    scenario,
    parts.filter((_, place) => place !== gone),
  );
  const other = moved(less, choose, isSmaller ? choose([0, 0, 1, 2]) : 1, described);
  const usual = choose([true, false, false, false]) ? withUsualCluster(other, shrinking) : other;
  if (choose([true, false, false])) return swapped(usual, choose(PAIRS), shrinking);
  const quiet = choose([true, false, false, false]) ? { ...usual, noise: null } : usual;
  return choose([true, false]) ? { ...quiet, seed: attempt } : quiet;
}

const weightOf = (scenario: Scenario): number => partsOf(scenario).length;

/** Goes from scenario to scenario that fails alike, none larger; stays where it was if none is smaller. */
export async function searchNearby(trial: Trial, few = FEW): Promise<void> {
  if (trial.current.replicas < REPLICAS_MIN) return;
  let smallest = trial.current;
  let since = 0;
  while (weightOf(smallest) > few && !isSpent(trial)) {
    if (since++ >= Math.min(ATTEMPTS_MAX, ATTEMPTS_FOR_EACH * weightOf(smallest))) break;
    await take(trial, variationOf(trial.current, since, trial.shrinking));
    if (weightOf(trial.current) >= weightOf(smallest)) continue;
    await removeParts(trial);
    smallest = trial.current;
    since = 0;
  }
  trial.current = smallest;
}

// Selects predefined simple scenarios ("standard scenarios") that are likely to reproduce a
// failure. The first that fails is shrunk, so that a bug gets the same counterexample whichever
// random case found it.

import type { FaultKind } from '../../../lab/faults/fault.ts';
import type { Settings } from '../../protocol/settings.ts';
import type { ClientPlan, ClusterPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { partsOf } from '../../../lab/shrink/parts.ts';
import type { FailureToReproduce, StandardTier } from '../../../lab/shrink/hooks.ts';
import type { KvOperation } from '../../kv/operation.ts';
import type { StandardSetup } from './standards.ts';
import { withoutFaults, withOneFault, withTwoFaults } from './standards.ts';
import {
  LISTS,
  LOCAL_READS,
  REGISTERS,
  SWAPS,
  SWAPS_AND_READS,
  SWAPS_AND_WRITES,
  PIPELINED_SWAPS,
  WRITES,
} from './workloads.ts';

/** The predefined scenarios refer to replicas 0 to 2, so they need at least three replicas. */
const REPLICAS_MIN = 3;

type Workload = readonly ClientPlan[];

/**
 * Returns whether the failure appears in the client history, in which case the choice of workload
 * matters.
 */
function isSeenByClients(signature: string): boolean {
  return signature !== 'liveness' && signature !== 'crash' && !signature.startsWith('invariant:');
}

/** Returns the standard workloads that use the same kinds of operations as the scenario. */
function workloadsFor({ clients }: Scenario): Workload[] {
  const planned = clients.flatMap(({ operations }) => operations);
  const usesKind = (kind: KvOperation['kind']): boolean =>
    planned.some(({ operation }) => operation.kind === kind);
  return [
    ...(usesKind('append') ? [LISTS] : []),
    ...(usesKind('cas') && clients.some(({ pipeline = 1 }) => pipeline > 1)
      ? [PIPELINED_SWAPS]
      : []),
    ...(usesKind('cas') ? [SWAPS, SWAPS_AND_READS, SWAPS_AND_WRITES] : []),
    ...(planned.some(({ read }) => read === 'here') ? [LOCAL_READS] : []),
    REGISTERS,
  ];
}

const RARE_FAULT_KINDS: ReadonlySet<FaultKind> = new Set(['wipe', 'reconfigure', 'duplicate']);

/** Returns the rarely needed fault kinds that the scenario uses. */
function rareFaultKindsOf({ faults, overrides }: Scenario): Set<FaultKind> {
  const kinds = new Set<string>([...faults, ...overrides].map(({ kind }) => kind));
  const rareKinds = new Set<FaultKind>();
  if (kinds.has('wipe') || kinds.has('damage')) rareKinds.add('wipe');
  if (kinds.has('reconfigure')) rareKinds.add('reconfigure');
  if (kinds.has('duplicate')) rareKinds.add('duplicate');
  return rareKinds;
}

/**
 * If a failing scenario has more than this many operations, faults and overrides in total, the
 * shrinker also tries rare fault kinds that the scenario does not use.
 */
const FEW_PARTS = 3;

/** Groups of related settings, with values that take effect even in a short run. */
const TYPICAL_SETTINGS: readonly Partial<Settings>[] = [
  { snapshotEverySlots: 6, keepSlots: 2 },
  { sessionTtlMs: 150 },
  { leaseMs: 1450 },
];

/**
 * Returns the scenario's cluster options with typical values for its custom settings and without
 * clock drift.
 */
export function typicalCluster({ cluster, faults }: Scenario): ClusterPlan | undefined {
  if (cluster === undefined) return undefined;
  const { clocksPerMille: _clocks, settings, spares, ...rest } = cluster;
  const customSettings = settings ?? {};
  const values = TYPICAL_SETTINGS.filter((group) =>
    Object.keys(group).some((name) => name in customSettings),
  );
  const typical: ClusterPlan = {
    ...rest,
    ...(spares !== undefined && faults.some(({ kind }) => kind === 'reconfigure') && { spares }),
    ...(settings !== undefined && {
      settings: Object.assign({}, customSettings, ...values) as Partial<Settings>,
    }),
  };
  return Object.keys(typical).length === 0 ? undefined : typical;
}

function* simpleScenarios(
  setup: StandardSetup,
  scenario: Scenario,
  signature: string,
): Generator<Scenario> {
  if (!isSeenByClients(signature)) {
    yield* withoutFaults(setup, REGISTERS);
    yield* withoutFaults(setup, WRITES);
    yield* withOneFault(setup, REGISTERS);
    yield* withOneFault(setup, WRITES);
    return;
  }
  const workloads = workloadsFor(scenario);
  for (const clients of workloads) yield* withoutFaults(setup, clients);
  for (const clients of workloads) yield* withOneFault(setup, clients);
}

/**
 * Yields the predefined scenarios that match the cluster, operations and faults of the failing
 * scenario.
 */
export function* selectStandardScenarios(
  { scenario, signature, faults }: FailureToReproduce,
  tier: StandardTier,
): Generator<Scenario> {
  if (scenario.replicas < REPLICAS_MIN) return;
  const defaultSetup: StandardSetup = { replicas: scenario.replicas, faults };
  const cluster = typicalCluster(scenario);
  const customSetup = cluster === undefined ? defaultSetup : { ...defaultSetup, cluster };
  if (tier === 'simple') {
    yield* simpleScenarios(customSetup, scenario, signature);
    if (cluster !== undefined) yield* simpleScenarios(defaultSetup, scenario, signature);
    return;
  }
  const [workload = WRITES] = isSeenByClients(signature) ? workloadsFor(scenario) : [];
  yield* withTwoFaults(customSetup, workload, rareFaultKindsOf(scenario));
  if (cluster !== undefined)
    yield* withTwoFaults(defaultSetup, workload, rareFaultKindsOf(scenario));
  if (partsOf(scenario).length > FEW_PARTS)
    yield* withTwoFaults(defaultSetup, REGISTERS, RARE_FAULT_KINDS);
}

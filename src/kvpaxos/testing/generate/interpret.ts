// Converts a draft (the raw random values that fast-check generates) into a kvpaxos scenario.
// Out-of-range values wrap around, so every draft is valid, even after shrinking removes parts of
// it.

import fc from 'fast-check';
import type { Fault } from '../../../lab/faults/fault.ts';
import type { ClientPlan, ClusterPlan, Scenario } from '../../../lab/scenario/scenario.ts';
import { isDenseCase } from '../../../lab/generate/dense.ts';
import type { Draft, Knobs } from '../../../lab/generate/draft.ts';
import type { Arbitrary } from '../../../lab/generate/draw.ts';
import { chance, composite, sample } from '../../../lab/generate/draw.ts';
import { faultContextOf } from '../../../lab/generate/faults.ts';
import { generateNoise, noiseOrNull } from '../../../lab/generate/noise.ts';
import type { Interpret, InterpretContext } from '../../../lab/generate/interpreter-types.ts';
import type { Strategy } from '../../../lab/generate/strategies.ts';
import { hasTriggers } from '../../../lab/generate/strategies.ts';
import { STORE_FAULTS } from '../fault-descriptors.ts';
import { FOLDER_FAULTS, LIVE_FAULTS, OPERATOR_FAULTS } from '../faults.ts';
import { withDenseClients } from './dense-clients.ts';
import { clientPlans } from './clients.ts';
import { generateCluster } from './cluster.ts';
import { faultsForStrategy, generateDirectoryFaults, noiseForStrategy } from './strategy-faults.ts';
import {
  withBacklog,
  withGrowingValue,
  withRetriesAcrossTerms,
  withSteadyClient,
} from './stress-workloads.ts';
import type { SpecialCase } from './special-cases.ts';
import { selectSpecialCase } from './special-cases.ts';
import { knobsForCompoundFault } from './compound-faults.ts';
import type { Swarm } from './swarm.ts';
import { swarms } from './swarm.ts';
import { observerPlan, withBursts, withIdlePeriod } from './swarm-operations.ts';

/** The time within which kvpaxos must respond after all faults have healed. */
export const PROGRESS_WITHIN_MS = 10_000;

/** Some features make the checker check several keys together, which is slow for many operations. */
const MULTI_KEY_OPERATIONS_MAX = 24;
const MAXIMAL_OPERATIONS_MAX = 6;

/** An idle period outlasts the sessions, the faults and the time allowed for recovery. */
const IDLE_MS = 6000;

const STRESS_CASE_OPERATIONS_MAX = 8;

const UPGRADE_EVERY_MS = 250;

/** Restarts the replicas one at a time with the newest software version. */
function rollingUpgrade(replicas: number, fromMs: number): Fault[] {
  return Array.from({ length: replicas }, (_, target): Fault => {
    return { kind: 'upgrade', target, atMs: fromMs + target * UPGRADE_EVERY_MS, forMs: 60 };
  });
}

/**
 * Only hosts with simulated time support torn writes, so this fault identifies them. Other hosts
 * cannot select messages by kind, and are too slow for a long fixed-rate workload.
 */
export const isSimulated = ({ faults }: InterpretContext): boolean => faults.includes('tear');

function quickRestarts({ restartsMs, firstReplica, voters }: Swarm): Fault[] {
  return restartsMs.map((atMs): Fault => {
    return { kind: 'crash', target: firstReplica ?? atMs % voters, atMs, forMs: 10 };
  });
}

/**
 * Returns the fault kinds for ordinary cases. Data-directory faults have dedicated cases and are
 * excluded, unless the user selected the fault kinds explicitly.
 */
function ordinaryFaultKinds({ faults }: InterpretContext): InterpretContext['faults'] {
  const excluded = new Set<string>(OPERATOR_FAULTS);
  const isUserSelection = LIVE_FAULTS.some((kind) => !excluded.has(kind) && !faults.includes(kind));
  if (!isUserSelection) for (const kind of FOLDER_FAULTS) excluded.add(kind);
  return faults.filter((kind) => !excluded.has(kind));
}

function generateFaults(
  draft: Draft,
  context: InterpretContext,
  replicas: number,
  specialCase: SpecialCase | null,
): Arbitrary<Fault[]> {
  if (ordinaryFaultKinds(context).length === 0) return fc.constant([]);
  if (specialCase === 'folders') {
    return generateDirectoryFaults(draft, faultContextOf(draft, context, replicas, STORE_FAULTS));
  }
  const ordinaryContext = { ...context, faults: ordinaryFaultKinds(context) };
  const faultContext = faultContextOf(draft, ordinaryContext, replicas, STORE_FAULTS);
  return faultsForStrategy(context.strategy, draft, faultContext, specialCase === 'faults');
}

function knobsForStrategy(strategy: Strategy, draft: Draft, usesSpecialFaults: boolean): Knobs {
  return strategy === 'scenes' ? knobsForCompoundFault(draft, usesSpecialFaults) : draft.knobs;
}

function operationsMax({ values, commits, ttls, cluster }: Swarm): number {
  if (values === 'maximal') return MAXIMAL_OPERATIONS_MAX;
  return commits || ttls || cluster.fullStack === true ? MULTI_KEY_OPERATIONS_MAX : Infinity;
}

function clusterFor(
  draft: Draft,
  { replicas, faults }: InterpretContext,
  swarm: Swarm | null,
): ClusterPlan | null {
  const plan = generateCluster(draft.knobs.cluster, replicas, faults.includes('reconfigure'));
  if (swarm === null) return plan;
  const { valueUnitsMax: _smallLimit, ...withoutValueLimit } = plan?.settings ?? {};
  const settings = {
    ...(swarm.values === 'short' ? plan?.settings : withoutValueLimit),
    ...swarm.cluster.settings,
  };
  return { ...plan, ...swarm.cluster, settings };
}

function clientsFor(draft: Draft, strategy: Strategy, swarm: Swarm | null): ClientPlan[] {
  let plans = clientPlans(draft, hasTriggers(strategy), swarm);
  if (swarm === null) return plans;
  const { bursts, idles, observerMs, firstReplica } = swarm;
  if (bursts) plans = withBursts(plans);
  if (idles) plans = withIdlePeriod(plans, IDLE_MS);
  if (observerMs !== null) plans = [...plans, observerPlan(observerMs)];
  return firstReplica === null ? plans : plans.map((plan) => ({ firstReplica, ...plan }));
}

/** Generates the cases whose operations and faults come from the draft. */
export function ordinaryCases(
  originalDraft: Draft,
  context: InterpretContext,
  specialCase: SpecialCase | null = null,
  swarm: Swarm | null = null,
): Arbitrary<Scenario> {
  const { replicas, faults: supportedKinds, strategy } = context;
  const operations = originalDraft.operations.slice(
    0,
    swarm === null ? Infinity : operationsMax(swarm),
  );
  const knobs = knobsForStrategy(strategy, originalDraft, specialCase === 'faults');
  const draft = { ...originalDraft, operations, knobs };
  const cluster = clusterFor(draft, context, swarm);
  const totalReplicas = replicas + (cluster?.spares ?? 0);
  const added: Fault[] = [];
  if (swarm !== null && supportedKinds.includes('crash')) added.push(...quickRestarts(swarm));
  if (swarm !== null && isSimulated(context))
    added.push(...swarm.messageFaults.filter(({ kind }) => supportedKinds.includes(kind)));
  if (cluster?.software !== undefined && supportedKinds.includes('upgrade')) {
    added.push(...rollingUpgrade(totalReplicas, UPGRADE_EVERY_MS));
  }
  return generateFaults(draft, context, totalReplicas, specialCase).map((faults) => ({
    format: 'linlab/scenario@1',
    replicas,
    ...(cluster === null ? {} : { cluster }),
    clients: clientsFor(draft, strategy, swarm),
    faults: [...faults, ...added].sort((left, right) => left.atMs - right.atMs),
    // Noise would keep the cluster from ever counting as healthy.
    noise:
      swarm?.idles === true
        ? null
        : noiseOrNull(noiseForStrategy(strategy, draft.knobs, generateNoise(draft.knobs))),
    seed: draft.seed,
    overrides: [],
    progressWithinMs: PROGRESS_WITHIN_MS,
    ...(draft.knobs.cluster.core === 1 ? { progressBy: 'quorum' } : {}),
  }));
}

/**
 * Converts a draft into a kvpaxos scenario, given the number of replicas, the fault kinds and the
 * strategy.
 */
export const interpret: Interpret = (draft, context) =>
  sample(ordinaryCases(draft, context), draft.seed);

/**
 * Builds a case around the client that `withLoad` adds. The case has few other operations and
 * uses default timeouts and limits, so that the cluster can recover in time.
 */
function stressCases(
  originalDraft: Draft,
  context: InterpretContext,
  withLoad: (scenario: Scenario) => Arbitrary<Scenario>,
): Arbitrary<Scenario> {
  const cluster = { ...originalDraft.knobs.cluster, elections: 0, sessions: 0, limits: 0 };
  const draft = {
    ...originalDraft,

    operations: originalDraft.operations.slice(0, STRESS_CASE_OPERATIONS_MAX),
    faults: originalDraft.faults.slice(0, 2),
    knobs: { ...originalDraft.knobs, cluster },
  };
  return ordinaryCases(draft, { ...context, strategy: 'random-walk' }).chain(withLoad);
}

const DENSE_SHARE = 1 / 5;

const swarmCases = (
  draft: Draft,
  context: InterpretContext,
  specialCase: SpecialCase | null = null,
): Arbitrary<Scenario> =>
  composite((draw) => {
    const swarm = draw(swarms(context.replicas));
    const isDense = draw(isDenseCase(context, DENSE_SHARE));
    // The extra faults and cluster sizes of a swarm disturb compound faults, so many dense cases omit them.
    const scenario = draw(
      isDense && draw(chance(0.5))
        ? ordinaryCases(draft, context, specialCase)
        : ordinaryCases(draft, { ...context, replicas: swarm.voters }, specialCase, swarm),
    );
    return isDense ? draw(withDenseClients(scenario, isSimulated(context))) : scenario;
  });

/**
 * Like `ordinaryCases`, but enables a random subset of the store's features. Some cases have one of the
 * workloads or fault schedules listed in `SpecialCase` instead. The case index determines which.
 */
export function swarmOrSpecialCases(draft: Draft, context: InterpretContext): Arbitrary<Scenario> {
  const specialCase = selectSpecialCase(context.index);
  switch (specialCase) {
    case 'faults':
      if (!isSimulated(context)) return swarmCases(draft, context);
      return swarmCases(draft, { ...context, strategy: 'scenes' }, specialCase);
    case 'steady':
      if (!isSimulated(context)) return ordinaryCases(draft, context);
      return stressCases(draft, context, withSteadyClient);
    case 'backlog':
      if (!isSimulated(context) || !context.faults.includes('drop'))
        return ordinaryCases(draft, context);
      return stressCases(draft, context, (scenario) => fc.constant(withBacklog(scenario)));
    case 'growth':
      if (!isSimulated(context)) return swarmCases(draft, context);
      return stressCases(draft, context, withGrowingValue);
    case 'retries':
      if (!isSimulated(context)) return swarmCases(draft, context);
      return stressCases({ ...draft, faults: [] }, context, (scenario) =>
        withRetriesAcrossTerms(scenario, context.faults),
      );
    case 'folders':
      if (!FOLDER_FAULTS.every((kind) => context.faults.includes(kind)))
        return ordinaryCases(draft, context);
      return ordinaryCases(draft, context, specialCase);
    case 'plain':
      return ordinaryCases(draft, context);
    case null:
      return swarmCases(draft, context);
  }
}

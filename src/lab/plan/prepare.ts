// Derives the planner of a campaign from its system, its host and its limits.

import { sample, seeds } from '../generate/draw.ts';
import type { Generator } from '../generate/generate.ts';
import {
  allowsDenseCases,
  DEFAULT_LIMITS,
  generateDraft,
  hasOwnStrategies,
} from '../generate/generate.ts';
import { completeScenario } from '../generate/interpret.ts';
import { stageOf } from '../generate/stage.ts';
import type { HostName, SystemUnderTest } from '../run/system.ts';
import { hasPlan, waitsToSettle } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import type { CaseSettings } from './entry.ts';
import { FAMILIES } from './families.ts';
import type { PlannerSettings } from './family.ts';
import { FileSites } from './file-sites.ts';
import { openingTable } from './opening.ts';
import { Planner } from './planner.ts';
import { isEventual } from '../scenario/guarantee.ts';
import type { QuietSettings } from '../generate/quiet.ts';
import { tolerancesOf } from '../generate/turns.ts';
import type { Operations } from '../run/operations.ts';
import { NO_MODEL, readKindsOf } from '../run/operations.ts';

/** The pace of the swarm follows `failoverMs`, or this time if the cluster has no leader. */
const UNIT_MS = 300;

/** Other guarantees and models relate the operations on different keys, so a long history is costly to check. */
const checksEachKey = (
  { model }: SystemUnderTest,
  operations: Operations,
  guarantees: readonly Guarantee[],
): boolean =>
  model?.partition !== undefined &&
  guarantees.every((name) => name === 'linearizable') &&
  ![0, operations.kinds.length].includes(readKindsOf(operations).length);

function quietSettingsOf(
  { quietMs, model, operations }: SystemUnderTest,
  guarantees: readonly Guarantee[],
): QuietSettings | undefined {
  // A linearizability check would have to try every order of a long backlog.
  const isDrained = model?.name === 'queue' && guarantees.every(isEventual);
  const drained = isDrained && operations?.kinds.includes('enq') ? operations : null;
  return quietMs === undefined ? undefined : { quietMs, drained };
}

/** A model's fast method checks only linearizability. Rules and the checks at the end search for no order. */
function isSearchedFor(
  { model }: SystemUnderTest,
  guarantees: readonly Guarantee[],
): boolean | undefined {
  if (model === NO_MODEL || guarantees.every(isEventual)) return false;
  return guarantees.some((name) => name !== 'linearizable' && !isEventual(name)) || undefined;
}

function newPlanner(settings: PlannerSettings): Planner {
  const { servers, replicas, hasLeader } = settings.stage;
  const context = {
    settings,
    table: openingTable(settings),
    sites: new FileSites(settings, settings.seed),
    // Servers that have a supporting role may talk only to that role.
    hasPeers: servers > 1 && (hasLeader || servers === replicas),
  };
  return new Planner(context, FAMILIES);
}

interface PlanRequest {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
  readonly guarantees: readonly Guarantee[];
}

/** Returns null if all cases are random. `start` is the number of the plan's first case. */
export function plannerFor(
  { system, host, seed, guarantees }: PlanRequest,
  generator: Generator,
  start: number,
): Planner | null {
  const { workload, faults, faultsMax, replicas, guarantees: field } = generator.settings;
  if (workload?.runsServers !== true || system.cases !== undefined || faults.length === 0)
    return null;
  const stage = stageOf(workload, replicas, faults);
  // The cases of the swarm exceed the default size of a case, but respect any smaller limits.
  const hasRoom = allowsDenseCases(generator.settings) && faultsMax >= DEFAULT_LIMITS.faultsMax;
  const settings: CaseSettings = {
    workload,
    stage,
    pollMs: Math.ceil(workload.failoverMs || UNIT_MS),
    retiresKeys:
      workload.isLive === true &&
      workload.prefixesKeys === true &&
      hasRoom &&
      checksEachKey(system, workload.operations, guarantees),
    draftOf: (nth) => generateDraft(generator, seed, nth),
    complete: (parts) => ({
      ...completeScenario(workload, parts),
      ...(workload.isLive && parts.pollMs && { pollMs: Math.min(parts.pollMs, UNIT_MS) }),
      ...(field && { guarantees: field }),
    }),
  };
  const planSeed = sample(seeds, seed, 0x91a);
  return newPlanner({
    ...settings,
    seed: planSeed,
    start,
    settles: waitsToSettle(system, guarantees),
    isSearched: isSearchedFor(system, guarantees),
    hasProbes: hasPlan(system, host, faults),
    allowsDenseCases: hasRoom && workload.hasServerFaults === true,
    hasStrategies: hasOwnStrategies(generator),
    finalFaults: system.finalFaults ?? [],
    tolerances: tolerancesOf(stage, system.toleratedFailures, system.toleratedFaults),
    quiet: quietSettingsOf(system, guarantees),
  });
}

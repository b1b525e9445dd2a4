// Derives the planner of a campaign from its system, its host and its limits.

import { newDice, randomSeed } from '../generate/dice.ts';
import type { Generator } from '../generate/generate.ts';
import { allowsDenseCases, DEFAULT_LIMITS, generateDraft } from '../generate/generate.ts';
import { completeScenario } from '../generate/interpret.ts';
import { firstNodes, stageOf, takesDown } from '../generate/stage.ts';
import { allowsStorms, generateStorm } from '../generate/storms.ts';
import { withWriteOnceKeys } from '../generate/write-once.ts';
import type { HostName, RunningSystem, SystemUnderTest } from '../run/system.ts';
import { hasPlan, waitsToSettle } from '../run/system.ts';
import type { Guarantee } from '../scenario/guarantee.ts';
import { minorityOf, outageEntries, tryOutage } from './durability.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import { Planner } from './planner.ts';
import { allowsRotations, generateRotation } from '../generate/rotations.ts';
import { isEventual } from '../scenario/guarantee.ts';
import type { QuietSettings } from './quiet.ts';
import { tolerancesOf } from './turns.ts';
import type { Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';

const PLANNED_STORMS = 100;

/** The pace of storms follows `failoverMs`, or this time if the cluster has no leader. */
const UNIT_MS = 300;

/** The length of a storm, in units. Real processes spend it in real time. */
const STORM_UNITS = { sim: 20, live: 6 } as const;

/** A turn lasts for about one unit. */
const ROTATION_TURNS = { sim: 40, live: 8 } as const;

/** A real cluster with a slow failover gets fewer units, so that one case does not outlast its campaign. */
const SLOW_CLUSTER = { lengthMs: 24_000, unitsMin: 3 } as const;

const unitsOf = (
  { sim, live }: Record<'sim' | 'live', number>,
  unitMs: number,
  isLive = false,
): number =>
  isLive
    ? Math.min(live, Math.max(SLOW_CLUSTER.unitsMin, Math.floor(SLOW_CLUSTER.lengthMs / unitMs)))
    : sim;

const WRITE_ONCE_KEYS = 9;

function stormsOf({ asked, stage, complete, pollMs }: CaseSettings, seed: number): Entry[] {
  const settingsAt = (pace: number) => {
    const unitMs = Math.ceil(pollMs * pace);
    const lengthMs = unitMs * unitsOf(STORM_UNITS, unitMs, asked.isLive);
    return { stage, operations: asked.operations, unitMs, lengthMs };
  };
  if (!allowsStorms(settingsAt(1))) return [];
  return Array.from({ length: PLANNED_STORMS }, (_, nth): Entry => ({
    place: 'all nodes, under load',
    fault: 'storm',
    rank: 0,
    cost: 2 * LOAD_COST,
    scenario(given) {
      const dice = given ?? newDice(~seed, nth);
      // `failoverMs` is an upper bound, and often a generous one.
      const settings = settingsAt(dice.oneOf(0.5, 1, 1));
      const storm = { ...generateStorm(settings, randomSeed(dice)), pollMs };
      const slots = Array.from({ length: WRITE_ONCE_KEYS }, () => ({
        node: dice.oneOf(...firstNodes(stage.servers)),
        atMs: dice.random() * settings.lengthMs,
      }));
      return complete(withWriteOnceKeys(asked, storm, slots));
    },
  }));
}

/** Makes every second storm a rotation, because each form finds bugs that the other one misses. */
function withRotations(
  storms: readonly Entry[],
  { asked, stage, complete, pollMs }: CaseSettings,
  seed: number,
  guarantees: readonly Guarantee[],
): readonly Entry[] {
  if (!allowsRotations(stage)) return storms;
  const settings = {
    stage,
    operations: asked.operations,
    unitMs: pollMs,
    turns: unitsOf(ROTATION_TURNS, pollMs, asked.isLive),
    // A model's fast method checks only linearizability.
    ...(guarantees.some((name) => name !== 'linearizable' && !isEventual(name)) && {
      isSearched: true,
    }),
  };
  return storms.slice(0, storms.length / 2).flatMap((storm, nth): Entry[] => [
    {
      ...storm,
      fault: 'rotation',
      scenario: (dice) =>
        complete({
          ...generateRotation(settings, randomSeed(dice ?? newDice(~seed, ~nth))),
          pollMs,
        }),
    },
    storm,
  ]);
}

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

interface PlanRequest {
  readonly system: SystemUnderTest;
  readonly host: HostName;
  readonly seed: number;
  readonly guarantees: readonly Guarantee[];
}

/** Returns null if all cases are random. `start` is the number of the plan's first case. */
export async function plannerFor(
  { system, host, seed, guarantees }: PlanRequest,
  generator: Generator,
  running: RunningSystem,
  start: number,
): Promise<Planner | null> {
  const { asked, faults, faultsMax, replicas, guarantees: field } = generator.settings;
  if (asked?.isRealTime !== true || system.cases !== undefined || faults.length === 0) return null;
  const stage = stageOf(asked, replicas, faults);
  // Storms exceed the default size of a case, but respect any smaller limits.
  const hasRoom = allowsDenseCases(generator.settings) && faultsMax >= DEFAULT_LIMITS.faultsMax;
  let settings: CaseSettings = {
    asked,
    stage,
    pollMs: Math.ceil(asked.failoverMs || UNIT_MS),
    retiresKeys:
      asked.isLive === true &&
      asked.prefixesKeys === true &&
      hasRoom &&
      checksEachKey(system, asked.operations, guarantees),
    draftOf: (nth) => generateDraft(generator, seed, nth),
    complete: (parts) => ({
      ...completeScenario(asked, parts),
      ...(asked.isLive && parts.pollMs && { pollMs: Math.min(parts.pollMs, UNIT_MS) }),
      ...(field && { guarantees: field }),
    }),
  };
  const gaps: string[] = [];
  const needsTrial =
    asked.nodesDownMax === undefined && stage.servers > 1 && faults.some(takesDown);
  const trial = needsTrial ? await tryOutage(running, settings, guarantees) : null;
  if (trial?.isDurable === false) {
    settings = { ...settings, stage: { ...stage, downMax: minorityOf(stage) } };
    gaps.push(
      `crashes of most nodes at once, because the cluster failed a trial restart of all nodes (set \`nodesDownMax\` to ${String(stage.servers)} if it must survive one, or to fewer if it keeps its data in memory)`,
    );
  }
  const planSeed = randomSeed(newDice(seed, 0x91a));
  const settles = waitsToSettle(system, guarantees);
  // If only the final state counts, the later writes of other cases can hide a loss.
  const needsOutage = trial === null ? settles : trial.doubts !== undefined;
  return new Planner({
    ...settings,
    seed: planSeed,
    start,
    settles,
    outages: needsOutage ? outageEntries(settings) : [],
    hasProbes: hasPlan(system, host, faults),
    storms:
      hasRoom && asked.hasServerFaults
        ? withRotations(stormsOf(settings, planSeed), settings, planSeed, guarantees)
        : [],
    tolerances: tolerancesOf(stage, system.toleratedFailures, system.toleratedFaults),
    quiet: quietSettingsOf(system, guarantees),
    gaps,
    doubts: trial?.doubts,
  });
}

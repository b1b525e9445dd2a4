// The families whose cases have many faults: rotations, storms, catch-ups, and those that build on them.

import { cutsPower } from '../faults/fault.ts';
import { generateBlackouts } from '../generate/blackouts.ts';
import { generateCatchUp } from '../generate/catch-up.ts';
import { withActions, withSlowDisks, withTriggers } from '../generate/additions.ts';
import type { Dice } from '../generate/dice.ts';
import { newDice, randomSeed } from '../generate/dice.ts';
import type { LifeSettings } from '../generate/ordinary-life.ts';
import { generateLife } from '../generate/ordinary-life.ts';
import { allowsRotations, generateRotation } from '../generate/rotations.ts';
import { generateSequence } from '../generate/sequences.ts';
import type { ScenarioParts } from '../generate/stage.ts';
import { actionsOf, crashKindsOf, firstNodes } from '../generate/stage.ts';
import type { StormSettings } from '../generate/storms.ts';
import { allowsStorms, generateStorm } from '../generate/storms.ts';
import { withWriteOnceKeys } from '../generate/write-once.ts';
import { isEventual } from '../scenario/guarantee.ts';
import type { Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';
import type { Cases, Context, PlannerSettings } from './family.ts';
import { hasLongCases, longCases } from './long-cases.ts';
import { allowsLastingEnd, lastingEntries, withLastingEnd, withTurns } from './turns.ts';
import { groupKinds } from './writes.ts';

/** The number of cases of each family in a finished plan. */
const PLANNED = {
  rotation: 70,
  storm: 20,
  sequence: 150,
  lasting: 20,
  trigger: 20,
  blackout: 6,
  life: 20,
} as const;

/** A single node has few ways to interrupt an action. */
const SINGLE_NODE_SEQUENCES = 12;

/** Real processes cannot report their call sites, so their catch-up storms are independent. */
const REAL_CATCH_UPS = 24;

/** The length of a storm, in units. Real processes spend it in real time. */
const STORM_UNITS = { sim: 20, live: 6 } as const;

/** A turn lasts for about one unit. */
const ROTATION_TURNS = { sim: 40, live: 8 } as const;

/** A real cluster with a slow failover gets fewer units, so that one case does not outlast its campaign. */
const SLOW_CLUSTER = { lengthMs: 24_000, unitsMin: 3 } as const;

const WRITE_ONCE_KEYS = 9;

/** Enough for a snapshot, if the test has lowered its threshold. */
const LAG_WRITES = 40;

/** The probabilities of the additions to a storm or a rotation. */
const ADDITIONS = { actions: 0.5, slowDisks: 0.25 } as const;

/** Generates the faults and clients of one case. */
type Shape = (settings: PlannerSettings, dice: Dice) => ScenarioParts;

const unitsOf = (
  { sim, live }: Record<'sim' | 'live', number>,
  unitMs: number,
  isLive = false,
): number =>
  isLive
    ? Math.min(live, Math.max(SLOW_CLUSTER.unitsMin, Math.floor(SLOW_CLUSTER.lengthMs / unitMs)))
    : sim;

function stormSettingsOf({ workload, stage, pollMs }: PlannerSettings, pace = 1): StormSettings {
  const unitMs = Math.ceil(pollMs * pace);
  const lengthMs = unitMs * unitsOf(STORM_UNITS, unitMs, workload.isLive);
  return { stage, operations: workload.operations, unitMs, lengthMs };
}

const hasStorms = (settings: PlannerSettings): boolean =>
  settings.allowsDenseCases && allowsStorms(stormSettingsOf(settings));

const hasRotations = (settings: PlannerSettings): boolean =>
  hasStorms(settings) && allowsRotations(settings.stage);

/** A real disk can be slow only if it is the kind that can lose power. */
const allowsSlowDisks = ({ workload, stage }: PlannerSettings): boolean =>
  stage.faults.includes('pause') && (!workload.isLive || stage.faults.includes('power-loss'));

function withAdditions(settings: PlannerSettings, parts: ScenarioParts, dice: Dice): ScenarioParts {
  const scale = stormSettingsOf(settings);
  const acted = dice.chance(ADDITIONS.actions) ? withActions(scale, parts, dice) : parts;
  const isSlow = dice.chance(ADDITIONS.slowDisks) && allowsSlowDisks(settings);
  return isSlow ? withSlowDisks(scale, acted, dice) : acted;
}

const storm: Shape = (settings, dice) => {
  // `failoverMs` is an upper bound, and often a generous one.
  const scale = stormSettingsOf(settings, dice.oneOf(0.5, 1, 1));
  const parts = generateStorm(scale, randomSeed(dice));
  const slots = firstNodes(WRITE_ONCE_KEYS).map(() => ({
    node: dice.oneOf(...firstNodes(settings.stage.servers)),
    atMs: dice.random() * scale.lengthMs,
  }));
  return withAdditions(settings, withWriteOnceKeys(settings.workload, parts, slots), dice);
};

/** A model's fast method checks only linearizability. */
const searchFieldOf = ({ guarantees }: PlannerSettings): { isSearched?: true } =>
  guarantees.some((name) => name !== 'linearizable' && !isEventual(name))
    ? { isSearched: true }
    : {};

const rotation: Shape = (settings, dice) => {
  const turns = unitsOf(ROTATION_TURNS, settings.pollMs, settings.workload.isLive);
  const scale = { ...stormSettingsOf(settings), ...searchFieldOf(settings), turns };
  return withAdditions(settings, generateRotation(scale, randomSeed(dice)), dice);
};

const sequence: Shape = (settings, dice) => {
  const hasSlowDisks = allowsSlowDisks(settings);
  return generateSequence(
    { ...stormSettingsOf(settings), ...searchFieldOf(settings), hasSlowDisks },
    dice,
  );
};

const hasSequences = (settings: PlannerSettings): boolean =>
  settings.allowsDenseCases && actionsOf(settings.stage).length > 0;

/** Returns the shapes that the enabled faults allow. A repeated one is more likely. */
const shapesOf = (settings: PlannerSettings): Shape[] => [
  ...(hasRotations(settings) ? [rotation] : []),
  ...(hasStorms(settings) ? [storm] : []),
  ...(hasSequences(settings) ? [sequence, sequence] : []),
];

function entriesOf(
  settings: PlannerSettings,
  name: keyof typeof PLANNED,
  description: Pick<Entry, 'place' | 'fault'> & Partial<Pick<Entry, 'cost'>>,
  shape: (settings: PlannerSettings, dice: Dice, nth: number) => ScenarioParts,
): Entry[] {
  const { seed, complete, pollMs } = settings;
  const stream = Object.keys(PLANNED).indexOf(name);
  return firstNodes(PLANNED[name]).map((nth) => ({
    rank: 0,
    cost: 2 * LOAD_COST,
    ...description,
    scenario: (dice) =>
      complete({ ...shape(settings, dice ?? newDice(~seed - stream, nth), nth), pollMs }),
  }));
}

function agingCases({ settings, table }: Context, name: 'rotation' | 'storm', shape: Shape): Cases {
  const entries = entriesOf(settings, name, { place: 'all nodes, under load', fault: name }, shape);
  const seed = settings.seed + Object.keys(PLANNED).indexOf(name);
  return { queue: hasLongCases(settings) ? longCases(settings, table, entries, seed) : entries };
}

export const rotationCases = (context: Context): Cases =>
  hasRotations(context.settings) ? agingCases(context, 'rotation', rotation) : { queue: [] };

export const stormCases = (context: Context): Cases =>
  hasStorms(context.settings) ? agingCases(context, 'storm', storm) : { queue: [] };

/** In the simulator, each storm adds the next one. */
export function catchUpCases({ settings, sites }: Context): Cases {
  const count = settings.workload.isLive ? REAL_CATCH_UPS : 1;
  return { queue: hasStorms(settings) ? firstNodes(count).flatMap((nth) => sites.storm(nth)) : [] };
}

export function blackoutCases({ settings }: Context): Cases {
  const crash = crashKindsOf(settings.stage, 0).find(cutsPower);
  if (crash === undefined || !settings.allowsDenseCases || !allowsSlowDisks(settings))
    return { queue: [] };
  const scale = { ...stormSettingsOf(settings), ...searchFieldOf(settings), crash };
  const description = { place: 'all nodes, with slow disks', fault: crash, cost: LOAD_COST };
  return {
    queue: entriesOf(settings, 'blackout', description, (_, dice) =>
      generateBlackouts(scale, dice),
    ),
  };
}

/** The length of these cases follows the polls that the first probes have seen. */
export function lifeCases(context: Context): Cases {
  const { settings } = context;
  const { stage, workload } = settings;
  const queue: Entry[] = [];
  let isDue = settings.settles && settings.allowsDenseCases;
  const learn: Cases['learn'] = (_entry, seen) => {
    const { durations } = context;
    if (!isDue || durations === undefined) return;
    isDue = false;
    const life: LifeSettings = {
      stage,
      operations: workload.operations,
      kinds: groupKinds(workload.operations, stage.servers, seen),
      jobMs: seen.pollMs ?? 0,
      limit: (ms) => durations.limit(ms),
    };
    const description = { place: 'all nodes, among jobs', fault: 'ordinary life' };
    queue.push(
      ...entriesOf(settings, 'life', description, (_, dice, nth) => generateLife(life, nth, dice)),
    );
  };
  return { queue, learn };
}

/** `undo` may need the node that stays out, so these cases have only the other custom faults. */
function withoutUndo(settings: PlannerSettings): PlannerSettings {
  const { stage, finalFaults } = settings;
  const undone = actionsOf(stage).filter((kind) => !finalFaults.includes(kind));
  const faults = stage.faults.filter((kind) => !undone.includes(kind));
  return { ...settings, stage: { ...stage, faults } };
}

/** Returns a shape that ends with a lasting failure, or null if the definition tolerates none. */
function lastingShapeOf(given: PlannerSettings, wanted: readonly Shape[]): Shape | null {
  const settings = withoutUndo(given);
  const { stage, tolerances } = settings;
  const shapes = shapesOf(settings).filter((shape) => wanted.includes(shape));
  if (shapes.length === 0 || !allowsLastingEnd(stage, tolerances)) return null;
  return (_, dice) =>
    withLastingEnd(stage, tolerances, dice.oneOf(...shapes)(settings, dice), dice);
}

export function actionCases({ settings }: Context): Cases {
  if (!hasSequences(settings)) return { queue: [] };
  const lasting = lastingShapeOf(settings, [sequence]) ?? sequence;
  const shape: Shape = (_, dice) => dice.oneOf(sequence, lasting)(settings, dice);
  const description = { place: 'during your own faults', fault: 'sequence', cost: LOAD_COST };
  const entries = entriesOf(settings, 'sequence', description, shape);
  return { queue: settings.stage.replicas > 1 ? entries : entries.slice(0, SINGLE_NODE_SEQUENCES) };
}

/** A node fails and stays out, in a healthy cluster and in one that has not recovered, in turns. */
export function lastingCases({ settings }: Context): Cases {
  const roles = settings.workload.hasServerFaults ? settings.tolerances : [];
  const healthy = roles.flatMap((role) => lastingEntries(settings, role));
  const shape = lastingShapeOf(settings, [rotation, storm]);
  const description = { place: 'before the cluster has recovered', fault: 'lasting fault' };
  const unrecovered = shape === null ? [] : entriesOf(settings, 'lasting', description, shape);
  const rounds = firstNodes(Math.max(healthy.length, unrecovered.length));
  return { queue: rounds.flatMap((nth) => [healthy[nth] ?? [], unrecovered[nth] ?? []].flat()) };
}

/** One node misses many writes and returns to a calm cluster, in which no later fault repairs it. */
const lag: Shape = (settings, dice) => {
  const scale = { ...stormSettingsOf(settings), rounds: 1, writes: LAG_WRITES, ambushes: [] };
  return generateCatchUp(scale, randomSeed(dice));
};

/** Only other faults make a node reach a rare coverage point, so the triggered ones are added to a case. */
export function triggerCases({ settings }: Context): Cases {
  const { workload, stage, tolerances } = settings;
  const marks = (workload.triggers ?? []).filter((trigger) => trigger.event === 'marks');
  const dense = shapesOf(settings);
  if (marks.length === 0 || dense.length === 0) return { queue: [] };
  const mayLag = stage.servers > 1 && crashKindsOf(stage, 0).length > 0;
  const description = { place: 'the coverage points of `sometimes`', fault: 'triggered faults' };
  const shape: Shape = (_, dice) => {
    const base = mayLag && dice.chance(0.5) ? lag : dice.oneOf(...dense);
    const parts = withTriggers(stormSettingsOf(settings), base(settings, dice), marks, dice);
    // A node that its fault has left stuck shows only while another one is out.
    return withTurns(stage, tolerances, parts, dice);
  };
  return { queue: entriesOf(settings, 'trigger', description, shape) };
}

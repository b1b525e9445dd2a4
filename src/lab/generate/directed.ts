// Directed cases try, one after another, the faults of servers that random timing would rarely or never
// produce. After the first round, they repeat with random variations.

import { COMMON_FAULTS } from '../faults/common.ts';
import type { Fault, FaultKind, CrashPoint } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
import { isStatementSite } from '../run/activity.ts';
import type { Operations } from '../run/operations.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { MS_MAX } from '../scenario/schema-parts.ts';
import type { Dice } from './dice.ts';
import { newDice } from './dice.ts';
import type { CrashKind, Recipe, Script, Stage } from './scripts.ts';
import {
  crashKindsOf,
  crashOf,
  DOWN_MS,
  finalRestart,
  recipesFor,
  OUTAGE_MS_MAX,
} from './scripts.ts';
import { steadyClients, WARM_MS } from './steady-load.ts';
import type { SurveyedPoint, Survey } from './survey.ts';
import { MANY_WRITES } from './survey.ts';

interface Workload {
  readonly operations: Operations;
  readonly failoverMs?: number;
  readonly roleNodes?: readonly number[] | undefined;
  readonly survey?: Survey | undefined;
}

export function stageOf(
  { roleNodes = [], failoverMs = 0 }: Workload,
  replicas: number,
  faults: readonly FaultKind[],
): Stage {
  const [servers = replicas] = roleNodes;
  const targets = [...(servers > 1 ? [0, 1] : [0]), ...roleNodes];
  return { faults, replicas, servers, targets, outageMs: 300 + 2 * failoverMs };
}

export type ScenarioParts = Pick<Scenario, 'replicas' | 'clients' | 'faults' | 'seed'>;

export function partsOfScript(
  { operations }: Workload,
  { replicas, servers }: Stage,
  { faults, added = [], writes, seed = 0 }: Script,
): ScenarioParts {
  const clients = steadyClients({ operations, servers, seed, writes }, faults);
  // A crash that is still pending occurs as soon as the clients have finished.
  const endMs = 30_000 + 3 * Math.max(0, ...faults.map(({ forMs }) => forMs));
  const later = added.map((fault) =>
    fault.atMs === Infinity ? { ...fault, atMs: Math.min(MS_MAX, endMs) } : fault,
  );
  return { replicas, clients, faults: [...faults, ...later], seed };
}

const randomSeed = ({ random }: Dice): number => Math.floor(random() * 2 ** 30);

/** A power loss needs several attempts, because its seed decides what is lost. */
const pointRecipe =
  (
    stage: Stage,
    kind: CrashKind,
    { script, target, occurrences, isInRecovery }: SurveyedPoint,
    lossSeed: number,
  ): Recipe =>
  (dice) => {
    const { atMs = 0, point = {} } =
      dice?.oneOf(...occurrences) ?? occurrences[occurrences.length >> 1] ?? {};
    const forMs = dice?.oneOf(DOWN_MS, stage.outageMs) ?? DOWN_MS;
    const crash = {
      ...crashOf(kind, target, atMs, forMs),
      point,
      ...(cutsPower(kind) && { seed: lossSeed }),
    };
    // The second crash interrupts the recovery from the first one.
    const again = { ...crash, point: { ...point, nth: (point.nth ?? 1) + 1 } };
    const repeats = isInRecovery && (dice?.chance(0.5) ?? true);
    return {
      ...script,
      seed: 0,
      added: [
        crash,
        ...(repeats ? [again] : []),
        ...(isStatementSite(point.stack?.[0] ?? '') ? [] : finalRestart(stage, target, kind)),
      ],
    };
  };

/** The first round tries this many distinct call sites of a real server, and later rounds four times as many. */
const SITES_PER_ROUND = 8;

/**
 * Real processes have no survey, because it would differ between workers. A fault waits for the next
 * call of a kind, or for the nth distinct call site that its own run reaches.
 */
function guessedPoints({ targets }: Stage, kind: CrashKind): SurveyedPoint[] {
  const onEach = (
    point: CrashPoint,
    { isInRecovery = false, nths = [2, 3, 1, 4, 5] } = {},
  ): SurveyedPoint[] =>
    targets.map((target) => ({
      target,
      isInRecovery,
      script: isInRecovery
        ? { faults: [crashOf(kind, target, WARM_MS, DOWN_MS)] }
        : { faults: [], ...(point.distinct && { writes: MANY_WRITES }) },
      occurrences: nths.map((nth) => ({ atMs: WARM_MS + 2, point: { ...point, nth } })),
    }));
  const byKind = (
    ['open', 'write', null, 'truncate', 'rename', 'unlink', 'send', 'fsync'] as const
  ).flatMap((call) => onEach(call === null ? {} : { call }, { isInRecovery: call === null }));
  const bySite = [false, true].flatMap((isInRecovery) =>
    Array.from({ length: SITES_PER_ROUND }).flatMap((_, site) => {
      const nths = [1, 2, 0, 3].map((round) => round * SITES_PER_ROUND + site + 1);
      return onEach({ distinct: true }, { isInRecovery, nths });
    }),
  );
  return [...byKind, ...onEach({ firstStart: true }), ...bySite];
}

/** Pauses a node after each of its database statements, for long enough that its locks and leases expire. */
function stallRecipes({ faults, outageMs, servers }: Stage, { points, idleMs }: Survey): Recipe[] {
  const periods = [...idleMs, 2 * outageMs].map((ms) => Math.min(OUTAGE_MS_MAX, 3 * ms));
  return points.flatMap(({ target, script, occurrences }): Recipe[] => {
    const [statement = ''] = occurrences[0]?.point.stack ?? [];
    if (!faults.includes('pause') || script.faults.length > 0 || !isStatementSite(statement))
      return [];
    const recipe: Recipe = (dice) => {
      // A server's first operation is a write, while a worker's first statement finds no work.
      const { atMs = 0 } =
        dice?.oneOf(...occurrences) ?? (target < servers ? null : occurrences[1]) ?? {};
      const forMs = dice?.oneOf(...periods) ?? Math.max(...periods);
      return { faults: [{ kind: 'pause', target, statement, atMs, forMs }] };
    };
    return [recipe];
  });
}

const interleave = <T>(lists: readonly (readonly T[])[]): T[] =>
  Array.from({ length: Math.max(0, ...lists.map(({ length }) => length)) }).flatMap((_, nth) =>
    lists.flatMap((list) => list.slice(nth, nth + 1)),
  );

/**
 * Returns the cases that crash or pause a node after each of its database statements. They find most bugs
 * of a deployment. Workers come first, because no client notices when one of them is interrupted.
 */
export function statementScripts({ survey }: Workload, stage: Stage): Script[] {
  if (survey === undefined) return [];
  const [kind] = crashKindsOf(stage);
  const points = survey.points
    .filter(({ occurrences }) => isStatementSite(occurrences[0]?.point.stack?.[0] ?? ''))
    .sort((left, right) => right.target - left.target);
  const crashes =
    kind === undefined ? [] : points.map((point) => pointRecipe(stage, kind, point, 0));
  return [...crashes, ...stallRecipes(stage, { ...survey, points })].map((recipe) => recipe(null));
}

/** Real processes spend their idle periods in real time. */
const REAL_IDLE_MS = 3000;

function allRecipes({ survey }: Workload, stage: Stage, seed: number): Recipe[] {
  const kinds = crashKindsOf(stage).filter((kind, nth) => nth === 0 || cutsPower(kind));
  const points = kinds.map((kind, nth) => {
    const all = survey?.points ?? guessedPoints(stage, kind);
    // For a node that writes no file, a power loss would only repeat the crash.
    const writers = new Set(
      all.flatMap(({ target, occurrences }) =>
        occurrences[0]?.point.call === 'send' ? [] : target,
      ),
    );
    return all
      .filter(({ target }) => nth === 0 || writers.has(target))
      .map((point) => pointRecipe(stage, kind, point, seed));
  });
  const repeated = (survey?.scripts ?? []).toReversed().map((script): Recipe => () => ({
    ...script,
    added: finalRestart(stage, stage.targets.at(-1) ?? 0),
  }));
  const others = interleave(recipesFor(stage, survey?.idleMs ?? [REAL_IDLE_MS]));
  return interleave([
    points.flat(),
    survey ? stallRecipes(stage, survey) : [],
    [...others, ...repeated],
  ]);
}

/**
 * Returns the directed case at `index`, counted from the end of the initial cases, or null if that case
 * is random. Two cases in three are directed during the first round, and then one in three. A real
 * cluster, which runs few cases, always has the lower share.
 */
export function directedParts(
  workload: Workload,
  stage: Stage,
  index: number,
  seed: number,
): ScenarioParts | null {
  const recipes = allRecipes(workload, stage, seed);
  const isEager = workload.survey !== undefined || stage.replicas === 1;
  const [group, place] = [Math.floor(index / 3), index % 3];
  const eagerGroups = isEager ? Math.ceil(recipes.length / 2) : 0;
  const hasRandomFaults = stage.faults.some((kind) => kind in COMMON_FAULTS);
  if (hasRandomFaults && place < (group < eagerGroups ? 1 : 2)) return null;
  const nth = !hasRandomFaults
    ? index
    : group < eagerGroups
      ? 2 * group + place - 1
      : group + eagerGroups;
  const dice = nth < recipes.length ? null : newDice(seed, 0xd1ec);
  const script = recipes[nth % recipes.length]?.(dice);
  return script
    ? partsOfScript(workload, stage, { ...(dice && { seed: randomSeed(dice) }), ...script })
    : null;
}

/** Adds the faults of servers to some random cases, so that they also occur in combinations. */
export function withServerFaults({ survey }: Workload, stage: Stage, scenario: Scenario): Scenario {
  const dice = newDice(scenario.seed, 0xfa17);
  if (survey === undefined || dice.chance(0.5)) return scenario;
  const silentKinds = crashKindsOf(stage).filter((kind) => !(kind in COMMON_FAULTS));
  const faults = scenario.faults.map((fault): Fault => {
    if (fault.kind !== 'crash' && fault.kind !== 'tear') return fault;
    if (fault.kind === 'crash' && silentKinds.length > 0 && dice.chance(0.4))
      return { ...fault, kind: dice.oneOf(...silentKinds) };
    // This also reaches calls that the survey never saw.
    return { ...fault, point: { nth: Math.ceil(30 ** dice.random()) - 1 || 1 } };
  });
  const links = stage.faults.filter((kind) => kind === 'client-link' || kind === 'slow-reader');
  const recipes = recipesFor({ ...stage, faults: links }, []).flat();
  const added = recipes.length === 0 ? [] : dice.oneOf(...recipes)(dice).faults;
  return {
    ...scenario,
    faults: [
      ...faults,
      ...added.map((fault) => ({ ...fault, atMs: Math.floor(dice.random() * fault.atMs) })),
    ],
  };
}

/** Gives the disk faults of a generated case the form that they have on servers. */
export function withServerDisks(scenario: Scenario): Scenario {
  const faults = scenario.faults.map((fault): Fault => {
    if (fault.kind === 'tear') return { seed: scenario.seed, ...fault, silent: true };
    if (fault.kind === 'power-loss') return { seed: scenario.seed, ...fault };
    if (fault.kind !== 'disk-full') return fault;
    const { io: _, ...full } = fault;
    return full;
  });
  return { ...scenario, faults };
}

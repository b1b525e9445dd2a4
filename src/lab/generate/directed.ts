// Directed cases try, one after another, the faults of real servers that random timing would rarely or
// never produce. After the first round, they repeat with random variations. Simulated servers get a plan.

import { COMMON_FAULTS } from '../faults/common.ts';
import type { Fault, FaultKind, CrashPoint } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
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
  MANY_WRITES,
} from './scripts.ts';
import { steadyClients, WARM_MS } from './steady-load.ts';

interface Workload extends Pick<Stage, 'nodeFaults'> {
  readonly operations: Operations;
  readonly failoverMs?: number;
  readonly roleNodes?: readonly number[] | undefined;
}

/** A crash point, and a script that may reach it. */
interface GuessedPoint {
  readonly script: Script;
  readonly target: number;
  readonly isInRecovery: boolean;
  readonly occurrences: readonly CrashPoint[];
}

export function stageOf(
  { roleNodes = [], failoverMs = 0, nodeFaults }: Workload,
  replicas: number,
  faults: readonly FaultKind[],
): Stage {
  const [servers = replicas] = roleNodes;
  const targets = [...(servers > 1 ? [0, 1] : [0]), ...roleNodes];
  return {
    faults,
    replicas,
    servers,
    targets,
    outageMs: 300 + 2 * failoverMs,
    hasLeader: failoverMs > 0,
    nodeFaults,
  };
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

export const randomSeed = ({ random }: Dice): number => Math.floor(random() * 2 ** 30);

/** A power loss needs several attempts, because its seed decides what is lost. */
const pointRecipe =
  (
    stage: Stage,
    kind: CrashKind,
    { script, target, occurrences, isInRecovery }: GuessedPoint,
    lossSeed: number,
  ): Recipe =>
  (dice) => {
    const point = dice?.oneOf(...occurrences) ?? occurrences[occurrences.length >> 1] ?? {};
    const forMs = dice?.oneOf(DOWN_MS, stage.outageMs) ?? DOWN_MS;
    const crash = {
      ...crashOf(kind, target, WARM_MS + 2, forMs),
      point,
      ...(cutsPower(kind) && { seed: lossSeed }),
    };
    // The second crash interrupts the recovery from the first one.
    const again = { ...crash, point: { ...point, nth: (point.nth ?? 1) + 1 } };
    const repeats = isInRecovery && (dice?.chance(0.5) ?? true);
    return {
      ...script,
      seed: 0,
      added: [crash, ...(repeats ? [again] : []), ...finalRestart(stage, target, kind)],
    };
  };

/** The first round tries this many distinct call sites of a real server, and later rounds four times as many. */
const SITES_PER_ROUND = 8;

/**
 * Real processes have no plan, because it would differ between workers. A fault waits for the next
 * call of a kind, or for the nth distinct call site that its own run reaches.
 */
function guessedPoints({ targets }: Stage, kind: CrashKind): GuessedPoint[] {
  const onEach = (
    point: CrashPoint,
    { isInRecovery = false, nths = [2, 3, 1, 4, 5] } = {},
  ): GuessedPoint[] =>
    targets.map((target) => ({
      target,
      isInRecovery,
      script: isInRecovery
        ? { faults: [crashOf(kind, target, WARM_MS, DOWN_MS)] }
        : { faults: [], ...(point.distinct && { writes: MANY_WRITES }) },
      occurrences: nths.map((nth) => ({ ...point, nth })),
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

export const interleave = <T>(lists: readonly (readonly T[])[]): T[] =>
  Array.from({ length: Math.max(0, ...lists.map(({ length }) => length)) }).flatMap((_, nth) =>
    lists.flatMap((list) => list.slice(nth, nth + 1)),
  );

function allRecipes(stage: Stage, seed: number): Recipe[] {
  const points = crashKindsOf(stage)
    .filter((kind, nth) => nth === 0 || cutsPower(kind))
    .flatMap((kind) =>
      guessedPoints(stage, kind).map((point) => pointRecipe(stage, kind, point, seed)),
    );
  return interleave([points, interleave(recipesFor(stage))]);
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
  const recipes = allRecipes(stage, seed);
  const isEager = stage.replicas === 1;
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
export function withServerFaults(stage: Stage, scenario: Scenario): Scenario {
  const dice = newDice(scenario.seed, 0xfa17);
  if (dice.chance(0.5)) return scenario;
  const silentKinds = crashKindsOf(stage).filter((kind) => !(kind in COMMON_FAULTS));
  const faults = scenario.faults.map((fault): Fault => {
    if (fault.kind !== 'crash' && fault.kind !== 'tear') return fault;
    if (fault.kind === 'crash' && silentKinds.length > 0 && dice.chance(0.4))
      return { ...fault, kind: dice.oneOf(...silentKinds) };
    // This also reaches calls that no probe has seen.
    return { ...fault, point: { nth: Math.ceil(30 ** dice.random()) - 1 || 1 } };
  });
  const links = stage.faults.filter((kind) => kind === 'client-link' || kind === 'slow-reader');
  const recipes = recipesFor({ ...stage, faults: links }).flat();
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

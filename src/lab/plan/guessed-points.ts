// The planned points of real servers. Their calls differ between runs, so a crash waits for the next call
// of a kind, or for the nth distinct call site that its own run reaches.

import type { CrashPoint } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
import type { Draw } from '../generate/draw.ts';
import { chance, oneOf } from '../generate/draw.ts';
import type { CrashKind, ScenarioParts, Stage } from '../generate/stage.ts';
import { allowsKind, crashKindsOf, crashOf, DOWN_MS, harshestCrash } from '../generate/stage.ts';
import type { Script } from '../generate/steady-load.ts';
import { finalRestart, MANY_WRITES, partsOfScript, WARM_MS } from '../generate/steady-load.ts';
import { withDistinctKeys } from '../generate/write-once.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import { countPlannedOperations } from '../scenario/size.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';

/** A crash point, and a script that may reach it. */
interface GuessedPoint {
  readonly script: Script;
  readonly target: number;
  readonly isInRecovery: boolean;
  readonly occurrences: readonly CrashPoint[];
}

/** A power loss destroys all unsynced data. Later variations of the case get other seeds. */
function scriptOf(
  stage: Stage,
  kind: CrashKind,
  { script, target, occurrences, isInRecovery }: GuessedPoint,
  draw: Draw | null,
): Script {
  const point = draw?.(oneOf(...occurrences)) ?? occurrences[occurrences.length >> 1] ?? {};
  const forMs = draw?.(oneOf(DOWN_MS, stage.outageMs)) ?? DOWN_MS;
  const crash = {
    ...crashOf(kind, target, WARM_MS + 2, forMs),
    point,
    ...(cutsPower(kind) && { seed: TOTAL_LOSS_SEED }),
  };
  // The second crash interrupts the recovery from the first one.
  const again = { ...crash, point: { ...point, nth: (point.nth ?? 1) + 1 } };
  const repeats = isInRecovery && (draw?.(chance(0.5)) ?? true);
  return {
    ...script,
    added: [crash, ...(repeats ? [again] : []), ...finalRestart([target], kind)],
  };
}

/** The first round tries this many distinct call sites of a real server, and later rounds four times as many. */
const SITES_PER_ROUND = 8;

function pointsOf(stage: Stage, kind: CrashKind): GuessedPoint[] {
  const targets = stage.targets.filter((target) => allowsKind(stage, kind, target));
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

/** A real case is slow, so the first ones crash at several points in turn. */
function sweepsOf({ servers, replicas }: Stage): CrashPoint[][] {
  // A server may acknowledge a write while one of its files is still being written.
  const writes = [1, 2, 1, 3].map((nth): CrashPoint => ({ call: 'write', distinct: true, nth }));
  const sites = Array.from({ length: SITES_PER_ROUND }, (_, site): CrashPoint => ({
    distinct: true,
    nth: site + 1,
  }));
  // A server with a supporting role may keep all its data there.
  return servers < replicas ? [sites, writes] : [writes, sites];
}

/** Spreads the crashes over the answers of a long workload, so that they keep their distance on a slow machine. */
function partsOfSweep(
  { workload, stage }: CaseSettings,
  crash: ReturnType<typeof crashOf>,
  points: readonly CrashPoint[],
): ScenarioParts {
  const load = withDistinctKeys(
    workload,
    partsOfScript(workload, stage, { faults: [], writes: MANY_WRITES }),
  );
  const spacing = countPlannedOperations(load) / (points.length + 0.5);
  const faults = points.map((point, nth) => ({
    ...crash,
    after: { event: 'answers', nth: Math.ceil((nth + 0.5) * spacing) } as const,
    point,
    ...(cutsPower(crash.kind) && { seed: TOTAL_LOSS_SEED }),
  }));
  return { ...load, faults };
}

export function guessedPoints(settings: CaseSettings): Entry[] {
  const { workload, stage, complete } = settings;
  const kinds = [...new Set([harshestCrash(stage), crashKindsOf(stage)[0]])];
  return kinds.flatMap((kind) => {
    if (kind === undefined) return [];
    const entry = { place: 'each call', fault: kind, rank: 0, cost: LOAD_COST };
    const sweeps = stage.targets
      .filter((target) => allowsKind(stage, kind, target))
      .flatMap((target) =>
        sweepsOf(stage).map((points): Entry => ({
          ...entry,
          scenario: () =>
            complete(partsOfSweep(settings, crashOf(kind, target, 0, DOWN_MS), points)),
        })),
      );
    const single = pointsOf(stage, kind).map((point): Entry => ({
      ...entry,
      scenario: (draw) =>
        complete(partsOfScript(workload, stage, scriptOf(stage, kind, point, draw))),
    }));
    return [...sweeps, ...single];
  });
}

// The planned points of real servers. Their calls differ between runs, so a crash waits for the next call
// of a kind, or for the nth distinct call site that its own run reaches.

import type { CrashPoint } from '../faults/fault.ts';
import { cutsPower } from '../faults/fault.ts';
import type { Dice } from '../generate/dice.ts';
import type { CrashKind, Stage } from '../generate/stage.ts';
import { allowsKind, crashKindsOf, crashOf, DOWN_MS } from '../generate/stage.ts';
import type { Script } from '../generate/steady-load.ts';
import { finalRestart, MANY_WRITES, partsOfScript, WARM_MS } from '../generate/steady-load.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';

/** A crash point, and a script that may reach it. */
interface GuessedPoint {
  readonly script: Script;
  readonly target: number;
  readonly isInRecovery: boolean;
  readonly occurrences: readonly CrashPoint[];
}

/** A power loss needs several attempts, because its seed selects the lost data. */
function scriptOf(
  stage: Stage,
  kind: CrashKind,
  { script, target, occurrences, isInRecovery }: GuessedPoint,
  lossSeed: number,
  dice: Dice | null,
): Script {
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

export const guessedPoints = ({ asked, stage, complete, draftOf }: CaseSettings): Entry[] =>
  crashKindsOf(stage)
    .filter((kind, nth) => nth === 0 || cutsPower(kind))
    .flatMap((kind) =>
      pointsOf(stage, kind).map((point, nth): Entry => ({
        place: 'each call',
        fault: kind,
        rank: 0,
        cost: LOAD_COST,
        scenario: (dice) =>
          complete(
            partsOfScript(asked, stage, scriptOf(stage, kind, point, draftOf(nth).seed, dice)),
          ),
      })),
    );

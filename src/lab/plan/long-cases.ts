// The long cases of real servers. The cluster ages under continuous load, while table rows, a storm or a
// rotation, and crashes in the middle of a write follow each other.

import { cutsPower } from '../faults/fault.ts';
import { backgroundClients } from '../generate/background-load.ts';
import type { Dice } from '../generate/dice.ts';
import { newDice, randomSeed } from '../generate/dice.ts';
import type { Episode } from '../generate/episodes.ts';
import { endOf, joinEpisodes } from '../generate/episodes.ts';
import type { Stage } from '../generate/stage.ts';
import { crashOf, DOWN_MS, firstNodes, harshestCrash, withinDownLimit } from '../generate/stage.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';

/** Each case has one row more than the one before, so that a short campaign ends on time. */
const ROWS = { first: 2, max: 16 } as const;

const PAUSES_MS = [20, 50];

/** Slow restarts make a case last longer than its schedule. */
const LOAD_RESERVE = 1.5;

/** Returns a crash of the leader while it writes, and a restart of as many nodes as the cluster survives. */
function restartsOf(stage: Stage, dice: Dice): Episode[] {
  const kind = harshestCrash(stage);
  if (kind === undefined) return [];
  const crash = (node: number) => ({
    ...crashOf(kind, node, 0, DOWN_MS),
    ...(cutsPower(kind) && dice.chance(0.75) && { seed: TOTAL_LOSS_SEED }),
  });
  const point = { call: 'write', nth: dice.oneOf(1, 2, 3) } as const;
  return [
    { clients: [], faults: [{ ...crash(0), target: stage.servers > 1 ? 'leader' : 0, point }] },
    { clients: [], faults: firstNodes(stage.servers).map(crash) },
  ];
}

/** A run can call `failover` only once. */
export const hasLongCases = ({ retiresKeys, workload }: CaseSettings): boolean =>
  retiresKeys === true && !workload.callsFailover;

/** Returns one long case for each storm. */
export function longCases(
  { workload, stage, complete, pollMs }: CaseSettings,
  table: readonly Entry[],
  storms: readonly Entry[],
  seed: number,
): Entry[] {
  const rows = table.flatMap(({ episode }) => episode ?? []);
  return storms.map((storm, nth): Entry => {
    const count = rows.length === 0 ? 0 : Math.min(ROWS.first + nth, ROWS.max);
    return {
      ...storm,
      place: 'an aging cluster',
      cost: storm.cost + count * LOAD_COST,
      scenario(given) {
        const dice = given ?? newDice(seed + 2, nth);
        const episodes = firstNodes(count).map(() => dice.oneOf(...rows)(dice));
        const restarts = restartsOf(stage, dice);
        episodes.splice(count >> 1, 0, storm.scenario(given));
        episodes.splice(dice.oneOf(...episodes.keys()), 0, ...restarts.splice(0, 1));
        // The last restart makes the nodes load the data of all earlier episodes.
        const joined = joinEpisodes([...episodes, ...restarts]);
        const period = { fromMs: 0, toMs: LOAD_RESERVE * endOf(joined) };
        const load = { ...workload, ...stage, ...period, pauseMs: dice.oneOf(...PAUSES_MS) };
        return complete({
          ...joined,
          replicas: stage.replicas,
          clients: [...joined.clients, ...backgroundClients(load, dice)],
          faults: withinDownLimit(stage, joined.faults),
          seed: randomSeed(dice),
          pollMs,
        });
      },
    };
  });
}

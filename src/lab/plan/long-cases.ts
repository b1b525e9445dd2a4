// The long cases of real servers. The cluster ages under continuous load, while table rows, a case of the
// swarm, and crashes in the middle of a write follow each other.

import { cutsPower } from '../faults/fault.ts';
import { backgroundClients } from '../generate/background-load.ts';
import type { Arbitrary, Draw } from '../generate/draw.ts';
import { chance, composite, oneOf, seeds } from '../generate/draw.ts';
import type { Episode } from '../generate/episodes.ts';
import { endOf, joinEpisodes } from '../generate/episodes.ts';
import type { Stage } from '../generate/stage.ts';
import { crashOf, DOWN_MS, firstNodes, harshestCrash, withinDownLimit } from '../generate/stage.ts';
import { TOTAL_LOSS_SEED } from '../faults/seeds.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { LOAD_COST } from './entry.ts';

/** Each case has one row more than the one before, so that a short campaign ends on time. */
const ROWS = { first: 2, max: 16 } as const;

const PAUSES_MS = [20, 50];

/** Slow restarts make a case last longer than its schedule. */
const LOAD_RESERVE = 1.5;

/** Returns a crash of the leader while it writes, and a restart of as many nodes as the cluster survives. */
function restartsOf(stage: Stage, draw: Draw): Episode[] {
  const kind = harshestCrash(stage);
  if (kind === undefined) return [];
  const crash = (node: number) => ({
    ...crashOf(kind, node, 0, DOWN_MS),
    ...(cutsPower(kind) && draw(chance(0.75)) && { seed: TOTAL_LOSS_SEED }),
  });
  const point = { call: 'write', nth: draw(oneOf(1, 2, 3)) } as const;
  return [
    { clients: [], faults: [{ ...crash(0), target: stage.servers > 1 ? 'leader' : 0, point }] },
    { clients: [], faults: firstNodes(stage.servers).map(crash) },
  ];
}

/** A run can call `failover` only once. */
export const hasLongCases = ({ retiresKeys, workload }: CaseSettings): boolean =>
  retiresKeys === true && !workload.callsFailover;

/** Returns the long case with this number. `middles` generates the episode between its rows. */
export function longCaseOf(
  { workload, stage, complete, pollMs }: CaseSettings,
  table: readonly Entry[],
  middles: Arbitrary<Episode>,
  nth: number,
): Pick<Entry, 'place' | 'cost'> & { readonly cases: Arbitrary<Scenario> } {
  const rows = table.flatMap(({ episode }) => episode ?? []);
  const count = rows.length === 0 ? 0 : Math.min(ROWS.first + nth, ROWS.max);
  const cases = composite((draw) => {
    const episodes = firstNodes(count).map(() => draw(oneOf(...rows))(draw));
    const restarts = restartsOf(stage, draw);
    episodes.splice(count >> 1, 0, draw(middles));
    episodes.splice(draw(oneOf(...episodes.keys())), 0, ...restarts.splice(0, 1));
    // The last restart makes the nodes load the data of all earlier episodes.
    const joined = joinEpisodes([...episodes, ...restarts]);
    const period = { fromMs: 0, toMs: LOAD_RESERVE * endOf(joined) };
    const load = { ...workload, ...stage, ...period, pauseMs: draw(oneOf(...PAUSES_MS)) };
    return complete({
      ...joined,
      replicas: stage.replicas,
      clients: [...joined.clients, ...draw(backgroundClients(load))],
      faults: withinDownLimit(stage, joined.faults),
      seed: draw(seeds),
      pollMs,
    });
  });
  return { place: 'an aging cluster', cost: (2 + count) * LOAD_COST, cases };
}

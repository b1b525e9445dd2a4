// Joins short cases into one scenario. Each becomes an episode with keys of its own.

import type { Fault } from '../faults/fault.ts';
import type { ClientPlan, PlannedOperation } from '../scenario/scenario.ts';
import { spanOf } from '../scenario/span.ts';
import { withKeyPrefix } from './background-load.ts';
import type { ScenarioParts } from './stage.ts';

export type Episode = Pick<ScenarioParts, 'clients' | 'faults' | 'openWritesMax'>;

/** The cluster serves without a fault for this long before each episode. */
const CALM_MS = 300;

/** Returns the latest time on the schedule. */
export const endOf = ({ clients, faults }: Episode): number =>
  Math.max(
    0,
    ...faults.map(({ atMs, forMs }) => atMs + forMs),
    ...clients.flatMap(({ operations }) =>
      operations.map(spanOf).map((span) => span?.toMs ?? span?.fromMs ?? 0),
    ),
  );

function postponed({ operations, oneShot }: ClientPlan, ms: number): PlannedOperation[] {
  return operations.map((planned, nth) => {
    if (planned.after) return planned;
    if (oneShot) return { ...planned, afterMs: planned.afterMs + ms };
    const { fromMs = nth === 0 ? 0 : null, toMs } = spanOf(planned) ?? {};
    if (fromMs === null) return planned;
    return {
      ...planned,
      span: { fromMs: fromMs + ms, ...(toMs !== undefined && { toMs: toMs + ms }) },
    };
  });
}

/** Later episodes reuse the clients of earlier ones, because each client has its own connections. */
export function joinEpisodes(episodes: readonly Episode[]): Episode {
  const clients: (ClientPlan & { readonly operations: PlannedOperation[] })[] = [];
  const faults: Fault[] = [];
  let startMs = CALM_MS;
  for (const [nth, episode] of episodes.entries()) {
    const free = new Set(clients);
    for (const client of episode.clients) {
      const { firstReplica = 0, oneShot } = client;
      const operations = postponed(client, startMs).map((planned) => ({
        ...planned,
        operation: withKeyPrefix(planned.operation, `e${String(nth)}-`),
      }));
      const earlier = [...free].find(
        (each) => each.firstReplica === firstReplica && each.oneShot === oneShot,
      );
      if (earlier && free.delete(earlier)) earlier.operations.push(...operations);
      else clients.push({ ...client, firstReplica, operations });
    }
    faults.push(
      ...episode.faults.map((fault) =>
        fault.after ? fault : { ...fault, atMs: fault.atMs + startMs },
      ),
    );
    startMs += endOf(episode) + CALM_MS;
  }
  const openWritesMax = Math.min(...episodes.map((each) => each.openWritesMax ?? Infinity));
  return { clients, faults, ...(openWritesMax < Infinity && { openWritesMax }) };
}

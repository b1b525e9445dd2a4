// Plans two short cases for real servers whose writes depend on each other, as those of a lock or a counter
// do. The rows of the opening table rely on spare keys and on reads, which such a system may lack.

import type { Fault, FaultKind } from '../faults/fault.ts';
import { formsOf } from '../generate/forms.ts';
import { operationGenerators } from '../generate/interpret.ts';
import { FAULT_START_MS } from '../generate/schedules.ts';
import type { ScenarioParts } from '../generate/stage.ts';
import { allowsKind, crashOf, DOWN_MS, firstNodes, harshestCrash } from '../generate/stage.ts';
import type { Draw } from '../generate/draw.ts';
import { composite, fraction, seeds } from '../generate/draw.ts';
import { readKindsOf } from '../run/operations.ts';
import type { CaseSettings, Entry } from './entry.ts';
import { drawnFrom, LOAD_COST } from './entry.ts';

type Parts = Pick<ScenarioParts, 'clients' | 'faults'>;

/** These faults expire a lease while its holder keeps working. */
const EXPIRING_KINDS: readonly FaultKind[] = ['pause', 'clock'];

const STRIKES = { count: 6, gapMsMin: 100, gapMsMax: 300 } as const;
const WRITERS = { count: 2, pauseMs: 20 } as const;

/** A fault may matter only in one step of an operation, so it strikes repeatedly while clients keep writing. */
function repeatedStrikes(
  { workload, stage, draftOf }: CaseSettings,
  kind: FaultKind,
  draw: Draw,
): Parts {
  let atMs = 0;
  const faults = firstNodes(STRIKES.count).flatMap((nth): Fault[] => {
    atMs += STRIKES.gapMsMin + Math.round(draw(fraction) * (STRIKES.gapMsMax - STRIKES.gapMsMin));
    const timing = { atMs, forMs: stage.outageMs };
    atMs += timing.forMs;
    return formsOf(kind, nth % stage.servers, timing).slice(0, 1);
  });
  const { write } = operationGenerators(workload.operations, draftOf(draw(seeds)), true);
  const clients = firstNodes(WRITERS.count).map((nth) => ({
    firstReplica: nth % stage.servers,
    background: true,
    operations: firstNodes(Math.ceil(atMs / WRITERS.pauseMs)).map(() => write(WRITERS.pauseMs)),
  }));
  return { clients, faults };
}

/** Without reads, only another write shows a loss. Any concurrent one could explain its result instead. */
function quietRestart(
  { workload: { operations }, stage }: CaseSettings,
  faults: Fault[],
  draw: Draw,
): Parts {
  const planned = [0, FAULT_START_MS + DOWN_MS + 1].flatMap((fromMs, round) =>
    operations.kinds.map((kind, nth) => ({
      afterMs: 0,
      operation: operations.draw(kind, draw(seeds), round * operations.kinds.length + nth),
      span: { fromMs, toMs: fromMs },
    })),
  );
  return { clients: [{ firstReplica: stage.servers - 1, operations: planned }], faults };
}

export function keylessEntries(settings: CaseSettings, seed: number): Entry[] {
  const { workload, stage, complete } = settings;
  if (!workload.isLive || workload.operations.overwritingKinds?.[0]) return [];
  const entryOf = (place: string, fault: string, partsOf: (draw: Draw) => Parts): Entry => ({
    place,
    fault,
    rank: 0,
    cost: LOAD_COST,
    scenario: drawnFrom(
      composite((draw) => complete({ replicas: stage.replicas, seed, ...partsOf(draw) })),
      seed,
      0,
    ),
  });
  // An outage lasts for seconds in a cluster with a leader, and the swarm repeats its faults.
  const entries = EXPIRING_KINDS.filter(
    (kind) => !stage.hasLeader && allowsKind(stage, kind, 0),
  ).map((kind) =>
    entryOf('each role, under load', `repeated ${kind}`, (draw) =>
      repeatedStrikes(settings, kind, draw),
    ),
  );
  const crash = harshestCrash(stage);
  if (
    crash === undefined ||
    stage.downMax < stage.servers ||
    readKindsOf(workload.operations).length > 0
  )
    return entries;
  const faults = firstNodes(stage.servers).map((node) =>
    crashOf(crash, node, FAULT_START_MS, DOWN_MS),
  );
  return [
    entryOf('all nodes, without load', crash, (draw) => quietRestart(settings, faults, draw)),
    ...entries,
  ];
}

// In a catch-up, one node after another misses many writes, and is then crashed at its file operations
// while it catches up. That reaches elections, the repair of a log and the installation of a snapshot.

import type { TornState } from '../faults/disk-loss.ts';
import type { CrashPoint, Fault } from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import type { Arbitrary, Draw } from './draw.ts';
import { composite, fraction, oneOf, seeds, shuffled } from './draw.ts';
import { formsOf } from './forms.ts';
import { pick } from './pick.ts';
import type { CrashKind, ScenarioParts, Stage } from './stage.ts';
import { allowsKind, crashKindsOf, crashOf, DOWN_MS, firstNodes } from './stage.ts';

/** A crash that waits for a call. */
export interface Ambush {
  readonly kind: CrashKind;
  readonly point: CrashPoint;
  readonly lost?: TornState;
}

export interface CatchUpSettings {
  readonly stage: Stage;
  readonly operations: Operations;
  /** The time that the cluster needs to react to a fault. */
  readonly unitMs: number;
  readonly rounds: number;
  /** The number of writes that a node misses. */
  readonly writes: number;
  /** These are dealt out to the rounds in turn. */
  readonly ambushes: readonly Ambush[];
}

/** The times for an election and for catching up, in units. */
const UNITS = { election: 1.5, catchUp: 3 } as const;

/** The time that a round allows for each write. */
const WRITE_MS = 15;

/** Numbers the `fresh()` values of the missed writes, apart from those of other operations. */
const FIRST_VALUE = 1000;

const LOAD_CLIENTS = 3;

/** Returns clients that keep the files of every node changing. An operation often waits for a fault to end. */
function loadOf(
  { stage, operations, unitMs }: CatchUpSettings,
  kinds: readonly string[],
  lengthMs: number,
  draw: Draw,
): ClientPlan[] {
  const thinkMs = unitMs * draw(oneOf(0.5, 1));
  return firstNodes(LOAD_CLIENTS).map((client) => ({
    firstReplica: client % stage.servers,
    operations: firstNodes(Math.ceil(lengthMs / (thinkMs + unitMs / 2))).map((nth) => ({
      afterMs: Math.ceil(2 * thinkMs * draw(fraction)),
      operation: operations.draw(draw(oneOf(...kinds)), draw(seeds), nth * LOAD_CLIENTS + client),
    })),
  }));
}

function catchUpOf(settings: CatchUpSettings, draw: Draw): ScenarioParts {
  const { stage, operations, unitMs, rounds, writes, ambushes } = settings;
  const electionMs = Math.ceil(UNITS.election * unitMs);
  const absentMs = Math.min(electionMs + writes * WRITE_MS, stage.overlapMsMax);
  const roundMs = absentMs + UNITS.catchUp * unitMs;
  const lengthMs = rounds * roundMs;
  const count = Math.min(rounds, stage.servers, stage.downMax);
  const victims = draw(shuffled(firstNodes(stage.servers))).slice(0, count);
  const [crash = 'crash'] = crashKindsOf(stage, 0);
  const absence = allowsKind(stage, 'partition', 0) ? 'partition' : crash;
  const writeKinds = operations.appendingKinds?.length
    ? operations.appendingKinds
    : operations.kinds.filter((kind) => !readKindsOf(operations).includes(kind));
  const faults: Fault[] = [];
  const clients = loadOf(settings, [...writeKinds, ...readKindsOf(operations)], lengthMs, draw);
  for (let round = 0; round < rounds; round++) {
    const target = pick(victims, round, 0);
    const atMs = 1 + round * roundMs;
    // The last form of a partition resets the connections, so that they do not deliver the writes later.
    faults.push(...formsOf(absence, target, { atMs, forMs: absentMs }).slice(-1));
    for (const { kind, point, lost } of ambushes.filter((_, nth) => nth % rounds === round)) {
      const { zeros, ...loss } = lost ?? {};
      const state = lost && { lost: loss, ...(zeros && { zeros }) };
      faults.push({ ...crashOf(kind, target, atMs + absentMs, DOWN_MS), point, ...state });
    }
    clients.push({
      firstReplica: (target + 1) % stage.servers,
      operations: firstNodes(writes).map((nth) => {
        const kind = pick(writeKinds, nth, pick(operations.kinds, nth, ''));
        const write = operations.draw(kind, draw(seeds), FIRST_VALUE + round * writes + nth);
        return {
          afterMs: nth === 0 ? atMs + electionMs : 0,
          operation: write,
        };
      }),
    });
  }
  // Damage on disk may show only when a node reads its files after further writes.
  faults.push(...victims.map((target) => crashOf(crash, target, lengthMs + unitMs, DOWN_MS)));
  return { replicas: stage.replicas, clients, faults, seed: draw(seeds) };
}

export const catchUpsOf = (settings: CatchUpSettings): Arbitrary<ScenarioParts> =>
  composite((draw) => catchUpOf(settings, draw));

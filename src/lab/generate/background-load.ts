// Clients that keep real servers busy for as long as a case lasts. Each key retires after a few writes,
// which keeps its history cheap to check, and is read again later through other nodes.

import type { Operation, Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import type { Arbitrary, Draw } from './draw.ts';
import { chance, composite, fraction, oneOf, seeds } from './draw.ts';
import { firstNodes } from './stage.ts';

/** A client takes turns on this many keys, so that its next write does not hide the loss of its last one. */
const ACTIVE_KEYS = 4;
const WRITES_PER_KEY = 6;
const REREAD_SHARE = 1 / 3;

const CLIENTS = { min: 3, max: 7 } as const;

/** Longer cases get longer pauses. */
const WRITES_MAX = 6000;

/** Numbers the `fresh()` values of these clients, apart from those of other operations. */
const FIRST_VALUE = 10_000;

export interface BackgroundSettings {
  readonly operations: Operations;
  readonly servers: number;
  readonly fromMs: number;
  /** The clients have enough operations to last until this time, even if responses take no time. */
  readonly toMs: number;
  /** The mean pause between two writes of a client. */
  readonly pauseMs: number;
}

export const withKeyPrefix = (operation: Operation, prefix: string): Operation => ({
  ...operation,
  key: prefix + String(operation['key']),
});

function clientsOf(
  { operations, servers, fromMs, toMs, pauseMs }: BackgroundSettings,
  draw: Draw,
): ClientPlan[] {
  const readKinds = readKindsOf(operations);
  const writeKinds = operations.kinds.filter((kind) => !readKinds.includes(kind));
  const clients = firstNodes(Math.min(CLIENTS.max, Math.max(CLIENTS.min, servers)));
  const turns = Math.ceil(Math.min((toMs - fromMs) / pauseMs, WRITES_MAX / clients.length));
  let nth = FIRST_VALUE;
  const next = (kinds: readonly string[]): Operation =>
    operations.draw(draw(oneOf(...kinds)), draw(seeds), nth++);
  const samples = firstNodes(ACTIVE_KEYS).map(() => next(writeKinds));
  const step = (kinds: readonly string[], client: number, turn: number, afterMs = 0) => {
    const drawn = next(kinds);
    const slot = turn % ACTIVE_KEYS;
    const sample = samples[slot] as Operation;
    const { key } = operations.mayShareKey?.(drawn.kind, sample) === false ? drawn : sample;
    const number = ACTIVE_KEYS * Math.floor(turn / ACTIVE_KEYS / WRITES_PER_KEY) + slot;
    return {
      afterMs,
      operation: withKeyPrefix({ ...drawn, key }, `k${String(number * clients.length + client)}-`),
    };
  };
  return clients.map((client) => ({
    firstReplica: client % servers,
    background: true,
    operations: firstNodes(turns).flatMap((turn) => [
      {
        ...step(
          readKinds,
          client,
          turn,
          Math.round((2 * draw(fraction) * (toMs - fromMs)) / turns),
        ),
        ...(turn === 0 && { span: { fromMs } }),
      },
      step(writeKinds, client, turn),
      ...(draw(chance(REREAD_SHARE))
        ? [step(readKinds, draw(oneOf(...clients)), Math.floor(draw(fraction) * turn))]
        : []),
    ]),
  }));
}

export const backgroundClients = (settings: BackgroundSettings): Arbitrary<ClientPlan[]> =>
  composite((draw) => clientsOf(settings, draw));

// The workload of scripted faults. Clients take turns, and each reads a key just before it writes that
// key, so that a write cannot hide the loss of an earlier one.

import type { Fault } from '../faults/fault.ts';
import type { Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan, PlannedOperation } from '../scenario/scenario.ts';
import { MS_MAX } from '../scenario/schema-parts.ts';
import type { CrashKind, ScenarioParts, Stage } from './stage.ts';
import { crashOf, DOWN_MS } from './stage.ts';

/** By this time, every client has completed several writes. */
export const WARM_MS = 200;

const TURN_MS = 40;
const WARM_TURNS = 4;
const LATER_TURNS = 5;

/** This many writes make many stores compact their log or take a snapshot. */
export const MANY_WRITES = 130;

/** A real server stores the writes of this many clients with one sync. */
const BULK_CLIENTS = 6;

/** Clients that have many writes to make pause for at most this long in total. */
const PAUSES_MS_MAX = 3000;

export interface LoadSettings {
  readonly operations: Operations;
  /** The number of nodes that serve clients. */
  readonly servers: number;
  readonly seed: number;
  /** Whether pauses cost real time. Default: `false`. */
  readonly isLive?: boolean | undefined;
  /** The total number of writes. Default: nine for each client. */
  readonly writes?: number | undefined;
}

/** Returns clients that write before the faults, during them and after them. */
function steadyClients(
  { operations, servers, seed, writes, isLive }: LoadSettings,
  faults: readonly Fault[],
): ClientPlan[] {
  const readKinds = readKindsOf(operations);
  const writeKinds = operations.kinds.filter((kind) => !readKinds.includes(kind));
  const clients = Math.max((writes ?? 0) > MANY_WRITES ? BULK_CLIENTS : 2, servers);
  const turns = writes === undefined ? WARM_TURNS + LATER_TURNS : Math.ceil(writes / clients);
  // An idle period postpones the remaining operations by itself.
  const ends = faults.some(({ kind }) => kind === 'idle')
    ? []
    : faults.map(({ atMs, forMs }) => atMs + forMs);
  const laterMs = Math.max(
    Math.min(TURN_MS, Math.floor(PAUSES_MS_MAX / turns)),
    // The last turns follow the faults.
    ...ends.map((ms) => Math.ceil((ms - WARM_MS) / Math.max(1, turns - WARM_TURNS - 3))),
  );
  // The request or response that a fault interrupts should be that of a write.
  const writesFirst = faults.some((fault) => fault.kind === 'client-link');
  const turnOf = (client: number, turn: number): PlannedOperation[] => {
    const nth = turn * clients + client;
    const [read, write] = [readKinds, writeKinds].map((kinds, offset) => {
      const kind = kinds[(turn + client) % kinds.length];
      return kind === undefined ? undefined : operations.draw(kind, seed + nth, 2 * nth + offset);
    });
    const hasKeys = typeof read?.['key'] === 'string' && typeof write?.['key'] === 'string';
    // The first operations of all clients overlap.
    const staggerMs = turn === 1 ? Math.floor((client * TURN_MS) / clients) : 0;
    const isBrisk = turn < WARM_TURNS || (isLive && turn >= turns - 2);
    const pauseMs = isBrisk ? TURN_MS : turn === WARM_TURNS ? 2 * TURN_MS : laterMs;
    const pair = [hasKeys ? { ...read, key: write['key'] } : read, write];
    return (writesFirst ? pair.reverse() : pair)
      .filter((operation) => operation !== undefined)
      .map((operation, position) => ({
        afterMs: position > 0 || turn === 0 ? 0 : pauseMs + staggerMs,
        operation: operation,
      }));
  };
  return Array.from({ length: clients }, (_, client) => ({
    firstReplica: client % servers,
    operations: Array.from({ length: turns }, (_, turn) => turnOf(client, turn)).flat(),
  }));
}

export interface Script {
  /** The faults, which the workload is stretched to cover. */
  readonly faults: readonly Fault[];
  /** Further faults, which leave the workload unchanged. A start of `Infinity` follows the workload. */
  readonly added?: readonly Fault[];
  readonly writes?: number;
  /** Default: `0`. */
  readonly seed?: number;
}

/** Damage on disk shows only when a node reads its files again, so many cases end with a restart. */
export const finalRestart = (nodes: readonly number[], kind: CrashKind | undefined): Fault[] =>
  kind === undefined ? [] : nodes.map((node) => crashOf(kind, node, Infinity, DOWN_MS));

export function partsOfScript(
  { operations, isLive }: Pick<LoadSettings, 'operations' | 'isLive'>,
  { replicas, servers }: Stage,
  { faults, added = [], writes, seed = 0 }: Script,
): ScenarioParts {
  const clients = steadyClients({ operations, servers, seed, writes, isLive }, faults);
  // A crash that is still pending occurs as soon as the clients have finished.
  const endMs =
    Math.max(30_000, 100 * (writes ?? 0)) + 3 * Math.max(0, ...faults.map(({ forMs }) => forMs));
  const later = added.map((fault) =>
    fault.atMs === Infinity ? { ...fault, atMs: Math.min(MS_MAX, endMs) } : fault,
  );
  return { replicas, clients, faults: [...faults, ...later], seed };
}

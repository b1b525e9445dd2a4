// Clients that send each request to one node at a fixed time, and wait for no response. Even a leader that
// lasts for a moment then receives writes.

import type { Operation, Operations } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { PlannedOperation } from '../scenario/scenario.ts';
import type { Dice } from './dice.ts';
import { randomSeed } from './dice.ts';
import { pick } from './pick.ts';
import type { ScenarioParts, Stage } from './stage.ts';
import { firstNodes } from './stage.ts';

export interface RequestSettings {
  readonly stage: Stage;
  readonly operations: Operations;
  /** Whether the checker searches for an order. By default, that depends on the model and the writes. */
  readonly isSearched?: boolean | undefined;
}

export interface Request {
  readonly node: number;
  readonly atMs: number;
  readonly isRead: boolean;
  /** Selects the kind of operation. */
  readonly choice: number;
  readonly seed: number;
}

export const requestsToAll = (stage: Stage, ms: number, isRead: boolean, dice: Dice): Request[] =>
  firstNodes(stage.servers).map((node) => ({
    node,
    atMs: Math.ceil(Math.max(0, ms)),
    isRead,
    choice: randomSeed(dice),
    seed: randomSeed(dice),
  }));

/** A search may try every order of the open writes, at every later operation. */
const OPEN_WRITES_MAX = 5;

/** An append keeps the evidence of all earlier writes, so it is preferred. */
export function writeKindsOf({ operations }: RequestSettings, usesAll: boolean): readonly string[] {
  const { kinds, overwritingKinds = [], appendingKinds = [] } = operations;
  const preferred = appendingKinds.length > 0 ? appendingKinds : overwritingKinds;
  return usesAll || preferred.length === 0
    ? kinds.filter((kind) => !readKindsOf(operations).includes(kind))
    : preferred;
}

export function needsSearch(
  { operations: { overwritingKinds = [], appendingKinds = [] }, isSearched }: RequestSettings,
  writeKinds: readonly string[],
): boolean {
  const fastKinds = [...overwritingKinds, ...appendingKinds];
  return isSearched ?? writeKinds.some((kind) => !fastKinds.includes(kind));
}

/** A read asks for the key of the latest write, because a lost or stale value is likeliest there. */
export function oneShotParts(
  settings: RequestSettings,
  {
    writeKinds,
    hasOneKey,
  }: { readonly writeKinds: readonly string[]; readonly hasOneKey: boolean },
  requests: readonly Request[],
): Pick<ScenarioParts, 'clients' | 'openWritesMax'> {
  const { stage, operations } = settings;
  const readKinds = readKindsOf(operations);
  const plans = firstNodes(stage.servers).map((): PlannedOperation[] => []);
  const ordered = requests.toSorted((left, right) => left.atMs - right.atMs);
  let lastWrite: Operation | undefined;
  for (const [nth, { isRead: wantsRead, choice, seed, node, atMs }] of ordered.entries()) {
    const kind = pick(
      wantsRead ? readKinds : writeKinds,
      choice,
      pick(operations.kinds, choice, ''),
    );
    const isRead = readKinds.includes(kind);
    let operation = operations.draw(kind, seed, nth);
    const sharesKey = isRead || hasOneKey || operations.appendingKinds?.includes(kind);
    if (sharesKey && lastWrite?.['key'] !== undefined && operations.mayShareKey?.(kind, lastWrite))
      operation = { ...operation, key: lastWrite['key'] };
    if (!isRead) lastWrite = operation;
    plans[node]?.push({ afterMs: atMs, operation: operation });
  }
  return {
    clients: plans.map((planned, firstReplica) => ({
      firstReplica,
      oneShot: true,
      operations: planned,
    })),
    ...(needsSearch(settings, writeKinds) && { openWritesMax: OPEN_WRITES_MAX }),
  };
}

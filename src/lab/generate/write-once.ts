// A later write can hide the loss of an earlier one. These clients write keys that no other operation
// uses, and the final reads of the run then read those keys from every node.

import type { Operation } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientOperation, ClientPlan } from '../scenario/scenario.ts';
import type { WorkloadSettings } from './interpreter-types.ts';
import { timedClient } from './schedules.ts';
import type { ScenarioParts } from './stage.ts';

/** Numbers the `fresh()` values of these writes, apart from those of other operations. */
const FIRST_VALUE = 5000;

const DRAWS_MAX = 32;

/** A key comes from the definition's arbitrary. It gets a prefix only if every run adds one anyway. */
function* writesOfUnusedKeys(
  { operations, prefixesKeys = false }: WorkloadSettings,
  { clients, seed }: ScenarioParts,
): Generator<Operation, undefined> {
  const [kind] = operations.overwritingKinds ?? [];
  const [readKind] = readKindsOf(operations);
  if (kind === undefined || readKind === undefined) return;
  const used = new Set(
    clients.flatMap((client) => client.operations.map(({ operation }) => operation.key)),
  );
  for (let nth = 0; nth < DRAWS_MAX; nth++) {
    const write = operations.draw(kind, seed + nth, FIRST_VALUE + nth);
    if (typeof write['key'] !== 'string' || operations.mayShareKey?.(readKind, write) === false)
      return;
    const key = prefixesKeys ? `${String(nth)}-${write['key']}` : write['key'];
    if (!used.has(key)) yield { ...write, key };
    used.add(key);
  }
}

/** Gives each write, and the reads before it, a key of their own, if every run adds a prefix anyway. */
export function withDistinctKeys(
  { operations, prefixesKeys = false }: WorkloadSettings,
  parts: ScenarioParts,
): ScenarioParts {
  if (!prefixesKeys || (operations.overwritingKinds ?? []).length === 0) return parts;
  let writes = 0;
  const clients = parts.clients.map((client) => ({
    ...client,
    operations: client.operations.map((planned) => {
      const operation = planned.operation as Operation;
      const key = `${String(writes)}-${String(operation['key'])}`;
      if (!operations.isReadOnly(operation)) writes++;
      return { ...planned, operation: { ...operation, key } as unknown as ClientOperation };
    }),
  }));
  return { ...parts, clients };
}

export interface WriteSlot {
  readonly node: number;
  readonly atMs: number;
}

/** Adds a write for each slot. If the definition has too few keys, the first slots get them. */
export function withWriteOnceKeys(
  workload: WorkloadSettings,
  parts: ScenarioParts,
  slots: readonly WriteSlot[],
): ScenarioParts {
  const writes = writesOfUnusedKeys(workload, parts);
  const filled = slots.flatMap((slot) => {
    const operation = writes.next().value as ClientOperation | undefined;
    return operation === undefined ? [] : { ...slot, operation };
  });
  const clientOf = (node: number): ClientPlan =>
    timedClient(
      node,
      filled
        .filter((slot) => slot.node === node)
        .map(({ atMs, operation }) => [atMs, (afterMs) => ({ afterMs, operation })]),
    );
  const nodes = [...new Set(filled.map(({ node }) => node))];
  return { ...parts, clients: [...parts.clients, ...nodes.map(clientOf)] };
}

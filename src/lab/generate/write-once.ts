// A later write can hide the loss of an earlier one. These clients write keys that no other operation
// uses, and the final reads of the run then read those keys from every node.

import type { Fault } from '../faults/fault.ts';
import type { Operation } from '../run/operations.ts';
import { readKindsOf } from '../run/operations.ts';
import type { ClientPlan } from '../scenario/scenario.ts';
import { spanOf } from '../scenario/span.ts';
import type { WorkloadSettings } from './interpreter-types.ts';
import { timedClient } from './schedules.ts';
import type { ScenarioParts } from './stage.ts';

/** Numbers the `fresh()` values of these writes, apart from those of other operations. */
const FIRST_VALUE = 5000;

const DRAWS_MAX = 32;

/** A key comes from the definition's arbitrary. It gets a prefix only if every run adds one anyway. */
export function* writesOfUnusedKeys(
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
      const operation = planned.operation;
      const key = `${String(writes)}-${String(operation['key'])}`;
      if (!operations.isReadOnly(operation)) writes++;
      return { ...planned, operation: { ...operation, key } };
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
    const operation = writes.next().value;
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

/** Returns the time at which each operation starts if responses take no time. */
function startTimes({ operations }: ClientPlan, faults: readonly Fault[]): number[] {
  const idle = faults.find(({ kind }) => kind === 'idle');
  let ms = 0;
  return operations.map((planned) => {
    ms = spanOf(planned)?.fromMs ?? ms + planned.afterMs;
    if (idle && ms >= idle.atMs) ms = Math.max(ms, idle.atMs + idle.forMs + 1);
    return ms;
  });
}

/**
 * Adds a write that runs alone, and whose response the fault at `atMs` waits for. No later operation
 * uses its key, so the final reads show its loss, even if all reads fail until then.
 */
export function withLastWrite(
  workload: WorkloadSettings,
  parts: ScenarioParts,
  { node, atMs }: WriteSlot,
): ScenarioParts {
  const { operations } = workload;
  const [kind] = operations.overwritingKinds ?? [];
  if (kind === undefined) return parts;
  const timesMs = parts.clients.map((client) => startTimes(client, parts.faults));
  // A final restart occurs as soon as the clients have finished.
  const ms = Math.min(atMs - 1, Math.max(...timesMs.flat()) + 1);
  const drawn = operations.draw(kind, parts.seed, FIRST_VALUE + DRAWS_MAX + parts.clients.length);
  const loads = parts.clients.map((client) =>
    client.operations
      .map(({ operation }) => operation)
      .filter((operation) => operations.mayShareKey?.(kind, operation) !== false),
  );
  // Without a spare key, the write takes one from the load, which continues on another key.
  const { key } = writesOfUnusedKeys(workload, parts).next().value ?? loads[0]?.at(-1) ?? drawn;
  const other = loads.flat().find((operation) => operation['key'] !== key);
  const moved = (operation: Operation): Operation =>
    other && operation['key'] === key && operations.mayShareKey?.(operation.kind, other) !== false
      ? { ...operation, key: other['key'] }
      : operation;
  const clients = parts.clients.map((client, index) => {
    const times = timesMs[index] ?? [];
    const last = times.findLastIndex((fromMs) => fromMs < ms);
    const plans = client.operations.map((planned, nth) => {
      const span = spanOf(planned);
      const fromMs = times[nth] ?? 0;
      if (nth < last) return planned;
      // The write waits for this operation. An open span has replaced the delay, but a closed one would not.
      if (nth === last)
        return { ...planned, ...(span && { afterMs: 0 }), span: { fromMs, toMs: fromMs, ...span } };
      return {
        ...planned,
        operation: moved(planned.operation),
        // The client continues after the fault has started.
        ...(nth === last + 1 && { span: span ?? { fromMs: Math.max(fromMs, atMs + 1) } }),
      };
    });
    return { ...client, operations: plans };
  });
  const operation = { ...drawn, ...(key !== undefined && { key }) };
  const write = { afterMs: 0, operation, span: { fromMs: ms, toMs: ms } };
  return { ...parts, clients: [...clients, { firstReplica: node, operations: [write] }] };
}

// Makes conditional writes expect values that other operations write. A compare-and-set that is
// generated in isolation never matches, so its write is never tested.

import type { Operations } from '../run/operations.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';
import type { Draw } from './draw.ts';
import { chance, composite, sample } from './draw.ts';
import { withProducers } from './producers.ts';

/**
 * The fraction of conditional writes that expect the key's second-latest value. Such a write
 * succeeds only if it overtakes the latest write, which creates a race.
 */
const STALE_SHARE = 1 / 3;

/**
 * The assumed duration of an operation, used only to estimate the order in which the clients'
 * operations will run.
 */
const OPERATION_MS = 4;

export function inPlannedOrder({ clients }: Scenario): PlannedOperation[] {
  const timed = clients.flatMap(({ operations, oneShot }) => {
    if (oneShot) return operations.map((step) => ({ step, atMs: step.afterMs }));
    let atMs = 0;
    return operations.map((step) => ({ step, atMs: (atMs += step.afterMs + OPERATION_MS) }));
  });
  return timed.sort((left, right) => left.atMs - right.atMs).map(({ step }) => step);
}

function linkValues(scenario: Scenario, operations: Operations, draw: Draw): Scenario {
  const valuesByKey = new Map<string | undefined, unknown[]>();
  const replacements = new Map<PlannedOperation, PlannedOperation>();
  for (const step of inPlannedOrder(scenario)) {
    const operation = step.operation;
    const { written, expected } = operations.valueArguments?.(operation.kind) ?? {};
    if (written === undefined) continue;
    const key = JSON.stringify(operation['key']);
    const values = valuesByKey.get(key) ?? [];
    valuesByKey.set(key, values);
    if (expected !== undefined) {
      if (values.length === 0) continue;
      const isStale = values.length > 1 && draw(chance(STALE_SHARE));
      const linked = { ...operation, [expected]: values.at(isStale ? -2 : -1) };
      replacements.set(step, { ...step, operation: linked });
      if (isStale) continue;
    }
    values.push(operation[written]);
  }
  const clients = scenario.clients.map((client) => ({
    ...client,
    operations: client.operations.map((step) => replacements.get(step) ?? step),
  }));
  return { ...scenario, clients };
}

/**
 * Sets the expected value of each conditional write to one of the last two values that earlier
 * operations write to the same key. Also adds the operations whose results others need.
 */
export function withExpectedValues(drawn: Scenario, operations: Operations): Scenario {
  const scenario = withProducers(drawn, operations);
  const linked = composite((draw) => linkValues(scenario, operations, draw));
  return sample(linked, scenario.seed, 0xca5);
}

// Completes the workflows of a generated case. An operation that is generated in isolation may need a
// result that no earlier operation produces.

import type { Operation, Operations } from '../run/operations.ts';
import { producersOf } from '../run/references.ts';
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts';

/** Numbers the `fresh()` values of inserted operations, apart from those of scenarios and probes. */
const FIRST_VALUE = 70_000;

/** An optional reference may form a cycle, so a producer is drawn again until it has none. */
const ATTEMPTS_MAX = 100;

/** Inserts a producer before each operation that needs a result which its client has not requested yet. */
export function withProducers(scenario: Scenario, operations: Operations): Scenario {
  if (operations.hasWorkflows !== true) return scenario;
  let nth = FIRST_VALUE;
  const planned = JSON.stringify(scenario.clients);
  const draw = (kind: string, waiting: readonly string[]): Operation | undefined => {
    // The scenario may derive from one that has been completed before.
    do nth++;
    while (planned.includes(String(nth)));
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const operation = operations.draw(kind, scenario.seed + nth + attempt, nth);
      if (!producersOf(operation).some((name) => waiting.includes(name))) return operation;
    }
    return undefined;
  };
  const clients = scenario.clients.map((client) => {
    const kinds = new Set<string>();
    const expand = (step: PlannedOperation, waiting: readonly string[]): PlannedOperation[] => {
      const missing = producersOf(step.operation).find((kind) => !kinds.has(kind));
      kinds.add(missing ?? step.operation.kind);
      if (missing === undefined) return [step];
      const operation = draw(missing, [...waiting, missing]);
      if (operation === undefined) return [step];
      return [
        ...expand({ afterMs: step.afterMs, operation }, [...waiting, missing]),
        ...expand(client.oneShot ? step : { ...step, afterMs: 0 }, waiting),
      ];
    };
    return { ...client, operations: client.operations.flatMap((step) => expand(step, [])) };
  });
  return { ...scenario, clients };
}

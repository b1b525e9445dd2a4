// The order of the keys in a commit reaches the store, and so changes the run. Formatters may
// reorder the keys of a file, so an expected result also records that order.

import type { Scenario } from './scenario.ts';
import { SYSTEM_SCENARIO_FORMAT } from './scenario.ts';

type Values = Readonly<Record<string, unknown>>;

const hasSeveralKeys = (value: unknown): value is Values =>
  typeof value === 'object' && !Array.isArray(value) && Object.keys(value ?? {}).length > 1;

/** Replaces each argument that has several keys. The order of the calls depends on no key order. */
function mapArguments(scenario: Scenario, replace: (values: Values) => Values): Scenario {
  // The host of a user-defined system orders the keys itself.
  if (scenario.format === SYSTEM_SCENARIO_FORMAT) return scenario;
  const clients = scenario.clients.map((plan) => ({
    ...plan,
    operations: plan.operations.map((planned) => {
      const replaced = Object.entries(planned.operation)
        .sort(([left], [right]) => (left < right ? -1 : 1))
        .flatMap(([name, value]) =>
          hasSeveralKeys(value) ? [[name, replace(value)] as const] : [],
        );
      return { ...planned, operation: { ...planned.operation, ...Object.fromEntries(replaced) } };
    }),
  }));
  return { ...scenario, clients };
}

export function keyOrderOf(scenario: Scenario): string[][] {
  const order: string[][] = [];
  mapArguments(scenario, (values) => {
    order.push(Object.keys(values));
    return values;
  });
  return order;
}

/** An argument whose keys were edited since the result was saved stays as it is written. */
export function withSavedKeyOrder(scenario: Scenario): Scenario {
  const order = scenario.expected?.keyOrder;
  if (order === undefined) return scenario;
  let index = 0;
  return mapArguments(scenario, (values) => {
    const keys = order[index++] ?? [];
    const isSame = JSON.stringify(keys.toSorted()) === JSON.stringify(Object.keys(values).sort());
    return isSame ? Object.fromEntries(keys.map((key) => [key, values[key]])) : values;
  });
}

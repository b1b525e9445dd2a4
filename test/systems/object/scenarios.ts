// Helpers for building scenarios for in-process objects and inspecting their histories.

import type { Scenario } from 'linlab';
import type { PlannedOperation } from '../../../src/lab/scenario/scenario.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';

type TimedOperation = readonly [afterMs: number, operation: { readonly kind: string }];

/** Builds a fault-free scenario from one list of operations per client. */
export function scenarioOf(
  clients: readonly (readonly TimedOperation[])[],
  fields: Partial<Scenario> = {},
): Scenario {
  return {
    format: 'linlab/scenario@1',
    replicas: 1,
    clients: clients.map((operations) => ({
      operations: operations.map(([afterMs, operation]) => {
        return { afterMs, operation: operation as PlannedOperation['operation'] };
      }),
    })),
    faults: [],
    noise: null,
    seed: 1,
    overrides: [],
    progressWithinMs: null,
    ...fields,
  };
}

/** Formats each history event as a line such as `12 c0 ok a`. */
export const formatHistory = ({ history }: RunOutcome): string[] =>
  history.map((event) => {
    const { time, process, type } = event;
    const input = 'input' in event ? Object.values(event.input).join(' ') : '';
    const result = 'output' in event ? String(event.output) : 'note' in event ? event.note : '';
    return `${String(time)} c${String(process)} ${type} ${input}${String(result)}`;
  });

// Tests that a history on which the checker gave up is distinguished from a pass.

import { expect, it, vi } from 'vitest';
import type { ClientEvent } from '../../../src/systems/shared/clients.ts';
import { findAnomalies } from '../../../src/systems/transactions/check.ts';
import { resultsOf, stepsOf } from '../../../src/systems/transactions/steps.ts';

it.each([
  [1, 1],
  [1e6, 0],
])('with a limit of %i steps, reports %i undecided searches', (maxStates, count) => {
  const history = [
    ['w', 0, 1],
    ['w', 0, 2],
    ['r', 0, 2],
    ['r', 0, 1],
  ].flatMap((step, process): ClientEvent[] => [
    { process, type: 'invoke', time: 0, input: { kind: 'txn', steps: [step] } },
    { process, type: 'ok', time: 0, output: [step] },
  ]);
  const format = {
    isolation: 'serializable',
    maxStates,
    requestedSteps: stepsOf,
    completedSteps: resultsOf,
    onUndecided: vi.fn(),
  } as const;
  expect(findAnomalies(history, format)).toEqual([]);
  expect(format.onUndecided).toHaveBeenCalledTimes(count);
});

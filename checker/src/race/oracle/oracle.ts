/** Adapts the sequential model, or the test's own, to the checker. */

import type { Oracle } from './check-run.ts';
import type { AnyRaceOptions } from '../options.ts';
import type { Call } from '../engine/plan.ts';
import type { Invocation } from '../engine/run.ts';
import type { SequentialModel } from './sequential-model.ts';

/** The model of a test that checks only an invariant. */
export const ANY_RESULT: Oracle<unknown, unknown>['model'] = {
  name: 'any result',
  init: () => null,
  step: () => null,
};

export function createOracle(
  sequential: SequentialModel | null,
  model: unknown,
  input: AnyRaceOptions['input'] = (call: Call) => call,
): Oracle<unknown, unknown> {
  return {
    model: (sequential?.model ?? model) as Oracle<unknown, unknown>['model'],
    outputOf: sequential?.outputOf as Oracle<unknown, unknown>['outputOf'],
    inputOf:
      sequential === null
        ? ({ plannedCall, resolved = plannedCall.call, atMs }, answeredMs) =>
            input(resolved, { atMs, answeredMs })
        : (invocation: Invocation) => invocation,
  };
}

/**
 * Non-blocking versions of the checks. They yield to the event loop regularly, so that timers,
 * messages and signals are handled.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { CHECK_OPTIONS } from '../check/budget.ts';
import { nowMs } from '../base/clock.ts';
import { checkInSteps } from '../check/check.ts';
import type { Operation } from '../history.ts';
import type { Model } from '../model.ts';
import type { CheckOptions, CheckResult } from '../result.ts';

const YIELD_INTERVAL_MS = 10;

/**
 * Like `checkOperations`, but yields to the event loop about every 10 ms. A model's monitor is not
 * interrupted within a partition. Do not modify `operations` until the promise settles.
 *
 * @example
 * ```ts
 * const signal = AbortSignal.timeout(5000);
 * const result = await checkOperationsAsync(models.kv, operations, { signal });
 * ```
 */
export async function checkOperationsAsync<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  options: CheckOptions = {},
): Promise<CheckResult> {
  assertKnownOptions('checkOperationsAsync', options, CHECK_OPTIONS);
  const steps = checkInSteps(model, operations, options);
  let lastYieldMs = nowMs();
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    if (nowMs() - lastYieldMs < YIELD_INTERVAL_MS) continue;
    await yieldToEventLoop();
    lastYieldMs = nowMs();
  }
}

interface HostWithTimers {
  setTimeout(callback: () => void, ms: number): unknown;
}

/** Uses the global `setTimeout` without depending on the type declarations of Node or the DOM. */
function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    (globalThis as unknown as HostWithTimers).setTimeout(resolve, 0);
  });
}

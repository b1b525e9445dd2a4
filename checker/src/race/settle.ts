/** Runs the work of a run that no client makes: background work, the `object` factory and `invariant`. */

import { sleepRealTime } from './event-loop.ts';
import { defaultSchedule } from './pending-event.ts';
import type { World } from './world.ts';
import { SETUP_OWNER, untilIdle } from './world.ts';

/** The default maximum number of scheduling steps in a run. */
export const STEPS_MAX = 500;

/** The number of steps that background work may take before the final calls start. */
export const SETTLING_STEPS = 100;

/** The approximate real time that the `object` factory may take. */
const SETUP_TIMEOUT_MS = 4_000;

/** Runs background work in the default order until it finishes or reaches the step limit. */
export const settle = (world: World): Promise<boolean> =>
  world.run(defaultSchedule, untilIdle, world.trace.length + SETTLING_STEPS);

/** Delivers all pending messages, but fires no timer. Returns false at the step limit. */
export function drain(world: World, stepsMax = SETTLING_STEPS): Promise<boolean> {
  const isDrained = (): boolean => world.pending.every(({ dueMs }) => dueMs !== null);
  return world.run(defaultSchedule, isDrained, world.trace.length + stepsMax);
}

/** Calls the function of the option `name`, and runs the scheduler until its result has settled. */
export async function runOption(
  world: World,
  name: string,
  run: () => unknown,
): Promise<PromiseSettledResult<unknown>> {
  let outcome: PromiseSettledResult<unknown> | undefined;
  const isSettled = (): boolean => outcome !== undefined;
  world
    .inside(SETUP_OWNER, async () => run())
    .then(
      (value) => (outcome = { status: 'fulfilled', value }),
      (reason: unknown) => (outcome = { status: 'rejected', reason }),
    );
  // A database needs two steps for each statement, and a schema may have many.
  const stepsMax = world.trace.length + STEPS_MAX * (world.services === null ? 1 : 100);
  await world.run(defaultSchedule, isSettled, stepsMax);
  // The function may do real I/O, such as opening a file.
  for (let ms = 1; !isSettled() && ms < SETUP_TIMEOUT_MS; ms *= 2) {
    await sleepRealTime(ms);
    await world.run(defaultSchedule, isSettled, stepsMax);
  }
  if (outcome === undefined)
    throw new TypeError(`race: the promise returned by \`${name}\` did not settle in time`);
  return outcome;
}

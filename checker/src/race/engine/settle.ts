/** Runs the work of a run that no client makes: background work, the `object` factory and `invariant`. */

import { sleepRealTime } from './event-loop.ts';
import { DEFAULT_STEP_LIMITS } from './limits.ts';
import type { Schedule } from './pending-event.ts';
import { defaultSchedule } from './pending-event.ts';
import type { World } from './world.ts';
import { SETUP_OWNER, untilIdle } from './world.ts';

/** The default maximum number of scheduling steps in a run. */
export const STEPS_MAX = 500;

/** The step limit of `object` and `invariant`. Each request takes two steps. */
const OPTION_STEPS_MAX = 50_000;

/** The approximate real time that the `object` factory may take. */
const SETUP_TIMEOUT_MS = 4_000;

/** Runs events until the calls are done. Returns false at the step limit. */
export async function runCalls(
  world: World,
  schedule: Schedule,
  isDone: () => boolean,
): Promise<boolean> {
  const steps = world.stepLimits.schedule + world.stepLimits.calls;
  const hasFinished = await world.run(schedule, isDone, world.trace.length + steps);
  world.hasUnfinishedCalls = !isDone();
  if (hasFinished) return true;
  world.limitsReached.add('calls');
  if (world.services?.gate.queues.isPolledAfterWrite()) world.limitsReached.add('jobs');
  if (world.services !== null) await noteUnfinishedJobs(world);
  return false;
}

async function noteUnfinishedJobs({ pending, services, limitsReached }: World): Promise<void> {
  if (pending.length > 0 && (await services?.gate.queues.hasUnfinishedJobs()))
    limitsReached.add('jobs');
}

/** Runs background work until it finishes. Work that has exceeded the limit gets few further steps. */
export function settle(world: World, schedule = defaultSchedule): Promise<boolean> {
  const limits = world.limitsReached.has('background') ? DEFAULT_STEP_LIMITS : world.stepLimits;
  return world.run(schedule, untilIdle, world.trace.length + limits.background);
}

/**
 * Runs the background work that precedes the final checks. It can race too, so it runs under
 * `schedule` first. Any remaining work then finishes in the default order.
 */
export async function finishBackground(world: World, schedule = defaultSchedule): Promise<void> {
  const { services, trace } = world;
  const hasFault = (): boolean => trace.some(({ mishap }) => mishap !== null);
  // The workers of an instance may still get the run's fault.
  const mayFail = Boolean(services?.deployment) && !hasFault();
  if (!mayFail) services?.heal();
  const end = services?.beginBackground();
  if (!(await settle(world, schedule))) {
    world.limitsReached.add('background');
    await settle(world);
  }
  if (mayFail) services?.heal();
  if (mayFail && hasFault()) await settle(world);
  end?.();
  if (services !== null) await noteUnfinishedJobs(world);
}

/** Delivers all pending messages, but fires no timer. Returns false at the step limit. */
export function drain(
  world: World,
  stepsMax = world.stepLimits.background,
  schedule = defaultSchedule,
): Promise<boolean> {
  const isDrained = (): boolean => world.pending.every(({ dueMs }) => dueMs !== null);
  return world.run(schedule, isDrained, world.trace.length + stepsMax);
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
  const stepsMax = world.trace.length + OPTION_STEPS_MAX;
  await world.run(defaultSchedule, isSettled, stepsMax);
  // The function may do real I/O, such as opening a file.
  for (let ms = 1; !isSettled() && ms < SETUP_TIMEOUT_MS; ms *= 2) {
    await sleepRealTime(ms);
    await world.run(defaultSchedule, isSettled, stepsMax);
  }
  if (outcome === undefined)
    throw new TypeError(
      `race: the promise returned by \`${name}\` did not settle in time. The limits are ${OPTION_STEPS_MAX} steps and ${SETUP_TIMEOUT_MS} ms of unscheduled I/O.`,
    );
  return outcome;
}

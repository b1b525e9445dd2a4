/**
 * Runs one race test at a time, with virtual time and seeded randomness installed. Only the code
 * under test is affected by these replacements.
 */

import { suspendFakeTimers } from './fake-timers.ts';
import { currentInstance } from './instance.ts';
import type { Generator, RandomSource } from './seeded-random.ts';
import { replaceRandomness } from './seeded-random.ts';
import { Replacements } from './replacements.ts';
import type { SimulatedTimeSource } from './external.ts';
import { external } from './external.ts';
import { replaceTime, replaceTimeWith } from './time.ts';
import { currentWorld } from './world.ts';

/** The global key of the test queue, which all copies of this package in a process share. */
const QUEUE = Symbol.for('porcupine-ts/race');

interface QueueHolder {
  [QUEUE]?: Promise<unknown>;
}

function externalGenerator(): Generator | undefined {
  const draw = external.source?.random();
  return draw === undefined ? undefined : { draw };
}

/** A library may keep a replaced function, so that function must serve every later simulation too. */
const RANDOM_SOURCE: RandomSource = {
  forMath: () => externalGenerator() ?? currentWorld(),
  forCrypto() {
    if (external.source !== null) return externalGenerator();
    const world = currentWorld();
    // A service keeps data between runs, so repeated UUIDs and tokens would collide there.
    return world?.services === null ? world : undefined;
  },
  hasThreadPool: () => external.source !== null,
};

/**
 * Waits for all earlier race tests to finish, then calls `run` with virtual time and seeded
 * randomness installed.
 */
export function runExclusively<T>(run: () => Promise<T>): Promise<T> {
  return enqueue(() => runWithReplacements(run));
}

/**
 * Calls `run` while Node's timers, clocks and random numbers come from `source`. This is the basis
 * for a simulator with its own event loop. Only one simulation runs at a time, and others wait.
 */
export function withSimulatedTime<T>(
  source: SimulatedTimeSource,
  run: () => Promise<T>,
): Promise<T> {
  return enqueue(async () => {
    const replacements = new Replacements();
    replaceTimeWith(replacements, source);
    replaceRandomness(replacements, RANDOM_SOURCE);
    replacements.publish();
    try {
      return await run();
    } finally {
      replacements.undo();
    }
  });
}

function enqueue<T>(run: () => Promise<T>): Promise<T> {
  const shared = globalThis as QueueHolder;
  const previous = shared[QUEUE] ?? Promise.resolve();
  const result = previous.then(run);
  shared[QUEUE] = result.catch(() => undefined);
  return result;
}

async function runWithReplacements<T>(run: () => Promise<T>): Promise<T> {
  const replacements = new Replacements();
  const restoreListeners = captureRejections();
  suspendFakeTimers(replacements);
  replaceTime(replacements);
  replaceRandomness(replacements, RANDOM_SOURCE);
  replacements.publish();
  try {
    return await run();
  } finally {
    replacements.undo();
    restoreListeners();
  }
}

const REJECTION = 'unhandledRejection';

/**
 * Attributes each unhandled rejection to the run that caused it, so that the test runner does not
 * report it. Returns a function that restores the original listeners.
 */
function captureRejections(): () => void {
  const originalListeners = process.listeners(REJECTION);
  const onRejection: NodeJS.UnhandledRejectionListener = (reason, promise) => {
    if (currentInstance()?.hasCrashed === true) return;
    const world = currentWorld();
    if (world !== undefined) world.loose.push(reason);
    else for (const listener of originalListeners) listener(reason, promise);
  };
  process.removeAllListeners(REJECTION).on(REJECTION, onRejection);
  return () => {
    process.off(REJECTION, onRejection);
    for (const listener of originalListeners) process.on(REJECTION, listener);
  };
}

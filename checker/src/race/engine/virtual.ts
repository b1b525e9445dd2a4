/**
 * Runs an object in virtual time under a custom schedule, such as linlab's latency-based schedule.
 */

import { runExclusively } from './install.ts';
import { createObject } from './run.ts';
import type { Slow } from './slow.ts';
import { World } from './world.ts';

/** The options of `inVirtualTime()`. */
export interface VirtualTimeOptions<T> {
  /**
   * Creates the object, wrapping each of its asynchronous dependencies in `slow`. May be called
   * more than once.
   */
  readonly open: (slow: Slow) => T | Promise<T>;
  /**
   * The seed for the random values that the object gets from `Math.random` and `crypto`. Default:
   * `1`.
   */
  readonly seed?: number;
}

/**
 * Creates an object in a simulated environment and passes both to `run`. Use `world.add` to
 * schedule calls and `world.run` to execute them under a schedule.
 *
 * Only one simulation runs at a time in a process, and others wait for it. If the run discovers a
 * new fact about a dependency, such as that a method is asynchronous, `run` is called again with a
 * new object.
 */
export function inVirtualTime<T, R>(
  { open, seed = 1 }: VirtualTimeOptions<T>,
  run: (object: T, world: World) => Promise<R>,
): Promise<R> {
  return runExclusively(async () => {
    const knownFacts = new Set<string>();
    for (;;) {
      const world = new World({ seed });
      const make = async (slow: Slow): Promise<{ readonly object: T }> => ({
        object: await open(slow),
      });
      const { object } = (await createObject({ make, knownFacts }, world)) as {
        readonly object: T;
      };
      const result = await run(object, world);
      if (!world.learned) return result;
    }
  });
}

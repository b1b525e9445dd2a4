// Enforces the rule that code runs in the process that it belongs to. A callback belongs to the process
// that scheduled it, and the code after an `await` to the process that began to wait. Anywhere else, it
// would use the wrong clock, disk and sockets, so a violation ends the run without a verdict.

import { createHook, executionAsyncResource } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';
import type { SimulatedProcess } from '../process.ts';
import { currentProcess, nameOf } from '../process.ts';
import type { World } from '../world.ts';
import { enableWithoutPromises } from './audit.ts';

/** Its constructor adds the fields of a subclass to an existing object. */
// oxlint-disable-next-line typescript/no-extraneous-class
class Existing {
  constructor(target: object) {
    return target;
  }
}

/** A private field is faster than a `WeakMap`. Unlike a symbol, it is invisible to the program. */
class Owned extends Existing {
  #owner: SimulatedProcess;

  constructor(work: object, owner: SimulatedProcess) {
    super(work);
    this.#owner = owner;
  }

  static assign(work: object): void {
    const owner = currentProcess();
    if (owner === null) return;
    if (#owner in work) work.#owner = owner;
    else void new Owned(work, owner);
  }

  static ownerOf(work: object): SimulatedProcess | null {
    return #owner in work ? work.#owner : null;
  }
}

function describeViolation(
  work: object,
  owner: SimulatedProcess,
  current: SimulatedProcess | null,
): string {
  const place =
    current === null ? 'outside the simulation' : `in the process of ${nameOf(current)}`;
  return `internal error: a callback of ${nameOf(owner)} (${work.constructor.name}) ran ${place}. This is a bug in linlab, so please report it. --host live is not affected`;
}

/** Returns a function that ends the enforcement. */
export function enforceOwnership(world: World): () => void {
  let hasAdopted = false;
  const check = (work: object): void => {
    const owner = Owned.ownerOf(work);
    if (owner === null && hasAdopted) {
      hasAdopted = false;
      world.release();
    }
    const current = currentProcess();
    if (owner === current || owner?.world !== world) return;
    if (current === null) {
      // Even a callback that violates the rule must not reach real files or sockets.
      hasAdopted = true;
      world.adopt(owner);
      if (owner === world.lastActor && (owner.hasNativeWork || world.hasTicksLeft)) return;
    }
    if (world.isOver) return;
    world.undecided = describeViolation(work, owner, current);
    world.isOver = true;
  };
  const hook = createHook({
    init: (_id, _type, _trigger, resource) => Owned.assign(resource),
    before: () => check(executionAsyncResource()),
  });
  enableWithoutPromises(hook);
  const stopPromiseHook = promiseHooks.createHook({ init: Owned.assign, before: check });
  return () => {
    hook.disable();
    stopPromiseHook();
  };
}

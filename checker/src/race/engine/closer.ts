/** Calls the `close` option for the objects of a test without services. */

import { defaultSchedule } from './pending-event.ts';
import { STEPS_MAX, runOption } from './settle.ts';
import type { ObjectTools } from './slow.ts';
import type { World } from './world.ts';
import { SETUP_OWNER, currentWorld } from './world.ts';

type Close = (object: never) => unknown;

export class Closer {
  readonly #close: Close;
  #open: { readonly world: World; readonly object: unknown } | null = null;

  constructor(close: Close) {
    this.#close = close;
  }

  /** Returns the preparation of a run, which closes the previous object. */
  before(reset: (() => unknown) | undefined): () => Promise<unknown> {
    return () => this.finishRun().then(() => reset?.());
  }

  /** Creates an object. It stays open until the next one is needed, because a model may make further calls. */
  async start(make: (slow: ObjectTools) => unknown, slow: ObjectTools): Promise<unknown> {
    const world = currentWorld();
    const object = await make(slow);
    if (world !== undefined && typeof object === 'object' && object !== null)
      this.#open = { world, object };
    return object;
  }

  async finishRun(): Promise<void> {
    if (this.#open === null) return;
    const { world, object } = this.#open;
    const close = async (): Promise<unknown> => this.#close(object as never);
    this.#open = null;
    world.isClosing = true;
    try {
      if (world.hasUnfinishedCalls) return await tryToClose(world, close);
      const outcome = await runOption(world, 'close', close);
      if (outcome.status === 'rejected') throw outcome.reason;
    } finally {
      world.isClosing = false;
    }
  }
}

/** `close` may wait for a call that hangs, and its failure must not replace that finding. */
async function tryToClose(world: World, close: () => Promise<unknown>): Promise<void> {
  let isSettled = false;
  const markSettled = (): boolean => (isSettled = true);
  world.inside(SETUP_OWNER, close).then(markSettled, markSettled);
  await world.run(defaultSchedule, () => isSettled, world.trace.length + STEPS_MAX);
}

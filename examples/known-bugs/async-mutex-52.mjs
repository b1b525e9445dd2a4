// The mutex must be free when waitForUnlock resolves, unless a later call has requested it.

import { race } from 'linlab/porcupine/race';
import { Mutex } from 'async-mutex';
import { createCounter } from './support/fakes.mjs';

await race({
  object(slow) {
    const counter = slow(createCounter());
    const mutex = new Mutex();
    let requests = 0;
    return {
      work() {
        requests += 1;
        return mutex.runExclusive(() => counter.next());
      },
      async isFreeAfterWait() {
        const before = requests;
        await mutex.waitForUnlock();
        return !mutex.isLocked() || requests > before;
      },
    };
  },
  calls: { work: [], isFreeAfterWait: [] },
});

// Every caller must get the mutex if each holder calls mutex.release().

import { race } from 'linlab/porcupine/race';
import { Mutex } from 'async-mutex';
import { createCounter } from './support/fakes.mjs';

await race({
  object(slow) {
    const counter = slow(createCounter());
    const mutex = new Mutex();
    return {
      async work() {
        await mutex.acquire();
        return counter.next().finally(() => mutex.release());
      },
    };
  },
  calls: { work: [] },
});

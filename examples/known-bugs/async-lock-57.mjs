// A task that exceeds its time limit must not block the tasks behind it. The lock also blocks without
// concurrency, so the test needs a reference.

import { race } from 'linlab/porcupine/race';
import AsyncLock from 'async-lock';

const forever = () => new Promise(() => {});

await race({
  object() {
    const lock = new AsyncLock();
    return {
      hang: () => lock.acquire('key', forever, { maxOccupationTime: 20 }).catch(() => 'timed out'),
      work: () => lock.acquire('key', async () => 'done'),
    };
  },
  calls: { hang: [], work: [] },
  reference: () => ({ hang: () => 'timed out', work: () => 'done' }),
});

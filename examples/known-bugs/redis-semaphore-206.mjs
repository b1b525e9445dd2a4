// A refresh that overlaps a release must not report a lost lock.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import Redis from 'ioredis';
import { setTimeout as sleep } from 'node:timers/promises';
import { Semaphore } from 'redis-semaphore';

const redis = new Redis(process.env.SERVICE);

async function work(ms) {
  const semaphore = new Semaphore(redis, 'key', 2, { refreshInterval: 50 });
  await semaphore.acquire();
  await sleep(ms);
  await semaphore.release();
}

await race({
  services: [process.env.SERVICE],
  // Cached scripts are state too: the first use of a script takes a second request.
  reset: () => Promise.all([redis.flushdb(), redis.script('FLUSH')]),
  object: () => ({ work }),
  calls: { work: [fc.constantFrom(10, 50, 100)] },
  constantResults: true,
});
redis.disconnect();

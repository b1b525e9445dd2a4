// A lock must be valid when acquire returns it. The fix retries outside the library.

import { race } from 'linlab/porcupine/race';
import Redis from 'ioredis';
import { setTimeout as sleep } from 'node:timers/promises';
import Redlock from 'redlock';

const redis = new Redis(process.env.SERVICE);
const retryCount = process.env.FIXED ? 0 : 10;
const redlock = new Redlock([redis], { retryCount });
const acquire = () => redlock.acquire(['key'], 1000).catch(() => sleep(200).then(acquire));

async function work() {
  const lock = await acquire();
  const isValid = lock.expiration > Date.now();
  await sleep(600);
  await lock.release().catch(() => {});
  return isValid;
}

await race({
  services: [process.env.SERVICE],
  reset: () => redis.flushdb(),
  object: () => ({ work }),
  calls: { work: [] },
  invariant: (_, calls) => calls.every(({ result }) => result !== false),
});
redis.disconnect();

// A read that overlaps a write must return the old or the new value. The fix queues the calls.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import storage from 'node-persist';

const dir = process.env.SERVICE;
await storage.init({ dir, expiredInterval: false });
let queue = Promise.resolve();
const run = (task) => (process.env.FIXED ? (queue = queue.then(task)) : task());
const key = fc.constantFrom('x', 'y');

await race({
  services: [dir],
  reset: () => storage.clear(),
  object: () => ({
    set: (key, value) => run(async () => void (await storage.setItem(key, value))),
    get: (key) => run(() => storage.getItem(key)),
  }),
  calls: { set: [key, fc.constantFrom('1', '2')], get: [key] },
});

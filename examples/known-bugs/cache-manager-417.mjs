// Calls with the same key must share one result.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { caching } from 'cache-manager';
import { createCounter } from './support/fakes.mjs';

await race({
  async object(slow) {
    const counter = slow(createCounter());
    const cache = await caching('memory');
    return { get: (key) => cache.wrap(key, () => counter.next()) };
  },
  calls: { get: [fc.constantFrom('x', 'y')] },
});

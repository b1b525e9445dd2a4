// Calls with the same key must share one result.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { Cacheable } from 'cacheable';
import { createCounter } from './support/fakes.mjs';

await race({
  object(slow) {
    const counter = slow(createCounter());
    return { get: new Cacheable().wrap(() => counter.next(), { keyPrefix: 'item' }) };
  },
  calls: { get: [fc.constantFrom('x', 'y')] },
});

// Calls with the same key must share one result.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import pMemoize from 'p-memoize';
import { createCounter } from './support/fakes.mjs';

await race({
  object(slow) {
    const counter = slow(createCounter());
    return { get: pMemoize(() => counter.next()) };
  },
  calls: { get: [fc.constantFrom('x', 'y')] },
});

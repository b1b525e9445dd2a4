// Clearing the cache must not change the result of a pure function.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import pMemoize, { pMemoizeClear } from 'p-memoize';

await race({
  object(slow) {
    const api = slow({ load: async (key) => key.toUpperCase() });
    const get = pMemoize((key) => api.load(key));
    return { get, clear: () => pMemoizeClear(get) };
  },
  calls: { get: [fc.constantFrom('x', 'y')], clear: [] },
});

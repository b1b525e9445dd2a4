// Two caches must not see each other's values.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { caching } from 'cache-manager';

await race({
  async object(slow) {
    const api = slow({ load: async (table, id) => `${table}/${id}` });
    const caches = { users: await caching('memory'), posts: await caching('memory') };
    return { get: (table, id) => caches[table].wrap(id, () => api.load(table, id)) };
  },
  calls: { get: [fc.constantFrom('users', 'posts'), fc.constantFrom('1', '2')] },
});

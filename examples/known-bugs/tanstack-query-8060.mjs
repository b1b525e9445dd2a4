// Invalidating an observed query must not make fetchQuery fail.

import { race } from 'linlab/porcupine/race';
import { QueryClient, QueryObserver } from '@tanstack/query-core';

await race({
  object(slow) {
    const api = slow({ load: async () => 'data' });
    const client = new QueryClient();
    const query = { queryKey: ['item'], queryFn: () => api.load() };
    new QueryObserver(client, query).subscribe(() => {});
    return {
      fetch: () => client.fetchQuery(query),
      invalidate: () => client.invalidateQueries({}, { cancelRefetch: !process.env.FIXED }),
    };
  },
  calls: { fetch: [], invalidate: [] },
});

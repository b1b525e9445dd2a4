// A mounted component must end up with the latest data if every update invalidates its query.

import { race } from 'linlab/porcupine/race';
import { QueryClient, QueryObserver } from '@tanstack/query-core';
import { createCounter } from './support/fakes.mjs';

await race({
  object(slow) {
    const counter = slow(createCounter());
    const client = new QueryClient();
    const query = { queryKey: ['count'], queryFn: () => counter.read(), staleTime: Infinity };
    return {
      mount: () => void new QueryObserver(client, query).subscribe(() => {}),
      async update() {
        await counter.next();
        if (process.env.FIXED) await client.cancelQueries();
        await client.invalidateQueries();
      },
      shown: () => client.fetchQuery(query),
    };
  },
  calls: { mount: [], update: [] },
  then: { shown: [] },
});

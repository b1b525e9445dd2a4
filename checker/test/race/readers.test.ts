import { expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import { messageOf } from './message-of.ts';

it('checks the invariant before a further call can repair a stale total', async () => {
  const search = race({
    object(slow) {
      const data = { count: 0, total: 0 };
      const store = slow({
        insert: async () => void data.count++,
        getCount: async () => data.count,
        setTotal: async (total: number) => void (data.total = total),
      });
      const add = async () => {
        await store.insert();
        await store.setTotal(await store.getCount());
      };
      return { data, add };
    },
    calls: { add: [] },
    invariant: ({ data }) => data.count === data.total,
    clients: 2,
    seed: 1,
    runs: 4,
    keep: false,
  });
  expect(await messageOf(search)).toMatch(/^the invariant does not hold/);
});

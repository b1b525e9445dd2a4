// A race test with `setup` and `resultOf`, of a shop that can refund an order twice.

import { race, resultOf } from 'porcupine-ts/race';

class Database {
  readonly #rows = new Map<string, string>();
  get = async (id: string): Promise<string | undefined> => this.#rows.get(id);
  put = async (id: string, state: string): Promise<void> => void this.#rows.set(id, state);
}

function createShop(database: Database) {
  return {
    async buy(customer: string): Promise<{ id: string }> {
      const id = `order-of-${customer}`;
      await database.put(id, 'paid');
      return { id };
    },
    async refund(id: string): Promise<boolean> {
      if ((await database.get(id)) !== 'paid') return false;
      await database.put(id, 'refunded');
      return true;
    },
  };
}

export function raceShop(options: { keep: string | false; runs?: number; replay?: string }) {
  return race<ReturnType<typeof createShop>>({
    name: 'shop',
    seed: 1,
    object: ({ slow }) => createShop(slow(new Database(), 'db')),
    setup: [['buy', 'ann']],
    calls: { refund: [resultOf('buy', 'id')] },
    ...options,
  });
}

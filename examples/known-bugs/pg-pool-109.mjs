// A failed connection attempt must not leave other callers waiting.

import { race } from 'linlab/porcupine/race';
import { EventEmitter } from 'node:events';
import Pool from 'pg-pool';

await race({
  object(slow) {
    const server = slow({ accept: async () => {} }, { fails: true });
    class Client extends EventEmitter {
      connect = (callback) => server.accept().then(() => callback(), callback);
      end() {}
    }
    const pool = new Pool({ Client, max: 1 });
    return { pool, use: async () => (await pool.connect()).release() };
  },
  calls: { use: [] },
  invariant: ({ pool }) => pool.waitingCount === 0,
});

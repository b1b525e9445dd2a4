// A caller must not time out while a connection is idle.

import { race } from 'linlab/porcupine/race';
import { fc } from 'linlab';
import { EventEmitter } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import Pool from 'pg-pool';

class Client extends EventEmitter {
  connect = (callback) => queueMicrotask(callback);
  end() {}
}

await race({
  object() {
    const pool = new Pool({ Client, max: 1, connectionTimeoutMillis: 20 });
    return {
      async hold(ms) {
        const client = await pool.connect().catch(() => null);
        if (client === null) return pool.idleCount > 0 ? 'starved' : 'busy';
        await sleep(ms);
        client.release();
        return 'done';
      },
    };
  },
  calls: { hold: [fc.constantFrom(5, 30)] },
  mayRefuse: (result) => result === 'busy',
  invariant: (_, calls) => calls.every(({ result }) => result !== 'starved'),
});

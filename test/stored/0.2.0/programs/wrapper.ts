// Wraps kvpaxos to observe every operation that the lab generates for it.

import type { KvOperation, SystemUnderTest } from 'linlab';
import { SOUND_STORE } from 'linlab';

export function observed(observe: (operation: KvOperation) => void): SystemUnderTest {
  const { code: _code, ...store } = SOUND_STORE;
  return {
    ...store,
    async start(host) {
      const running = await store.start(host);
      return {
        stop: () => running.stop(),
        execute(scenario, options) {
          for (const { operation } of scenario.clients.flatMap((client) => client.operations))
            observe(operation);
          return running.execute(scenario, options);
        },
      };
    },
  };
}

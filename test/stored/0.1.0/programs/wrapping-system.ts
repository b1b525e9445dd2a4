// A system module that wraps kvpaxos and reads the key of every operation.

import type { SystemUnderTest } from 'linlab';
import { kvpaxos } from 'linlab';

const { code: _code, ...store } = kvpaxos({
  name: 'wrapping',
  description: 'rejects empty keys',
  expected: 'linearizable',
});

export const system: SystemUnderTest = {
  ...store,
  hosts: ['sim'],
  async start(host) {
    const running = await store.start(host);
    return {
      stop: () => running.stop(),
      execute(scenario, options) {
        for (const { operation } of scenario.clients.flatMap((client) => client.operations)) {
          if (operation.key.length === 0) throw new Error('the key is empty');
        }
        return running.execute(scenario, options);
      },
    };
  },
};

// Tests client connections over IPv4 and IPv6.

import { expect, it } from 'vitest';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import { ClientSocket } from '../../../src/kvpaxos/runtime/client-socket.ts';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';

it.each(['tcp://127.0.0.1:*', 'tcp://[::1]:*'])(
  'a replica serves clients at %s',
  async (client) => {
    const cluster = '00000000000000ab';
    const listen = { peer: client, client };
    const replica = new ClientSocket({
      config: { cluster, replica: 0, dir: '', replicas: [], voters: [0], listen },
      counters: newCounters(),
      logger: () => undefined,
      onMessages: () => undefined,
      onQuery: (question, respond) => respond(() => JSON.stringify({ question, answer: 'here' })),
      clientBytes: () => Infinity,
    });
    const endpoint = await replica.listen();
    void replica.receive();
    const onReply = (): void => undefined;
    const connection = new Connection({ endpoint, cluster, onReply });
    expect(await connection.query('hello', 20_000)).toBe('here');
    connection.close();
    replica.close();
  },
);

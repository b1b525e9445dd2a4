// Connections over which nothing passes any more although nobody ended them: packets vanish, or a
// firewall has forgotten them.

import type { AddressInfo, Socket } from 'node:net';
import { connect, createServer } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { Connection } from '../../../../../src/systems/kvpaxos/hosts/live/client/connection.ts';
import type { ReplicaConfig } from '../../../../../src/systems/kvpaxos/hosts/live/config.ts';
import { ClientSocket } from '../../../../../src/systems/kvpaxos/hosts/live/client-socket.ts';
import { newCounters } from '../../../../../src/systems/kvpaxos/hosts/live/counters.ts';
import { PeerSockets } from '../../../../../src/systems/kvpaxos/hosts/live/peer-sockets.ts';
import { NEWEST_FORMAT } from '../../../../../src/systems/kvpaxos/protocol/configuration.ts';
import { replicaId, slotAt } from '../../../../../src/systems/kvpaxos/protocol/ids.ts';
import { until } from './lab.ts';

const endings: (() => void)[] = [];
afterEach(() => {
  for (const end of endings.splice(0).reverse()) end();
});

interface Path {
  readonly endpoint: string;
  /** From now on the connections that there are carry nothing, either way; new ones do. */
  readonly silence: () => void;
}

/** A way to an endpoint on which connections can fall silent. */
async function pathTo(endpoint: string): Promise<Path> {
  const port = Number(/\d+$/.exec(endpoint)?.[0]);
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(port, '127.0.0.1');
    near.pipe(far);
    far.pipe(near);
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  endings.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return {
    endpoint: `tcp://127.0.0.1:${String((server.address() as AddressInfo).port)}`,
    silence: () => {
      for (const socket of sockets) socket.unpipe().resume();
    },
  };
}

const ANY = 'tcp://127.0.0.1:*';

function configOf(replica: number, peerOfOther = 'tcp://127.0.0.1:1'): ReplicaConfig {
  const replicas = [0, 1].map((id) => ({ id, peer: peerOfOther, client: ANY }));
  const listen = { peer: ANY, client: ANY };
  return { cluster: '00000000000000ab', replica, dir: '', replicas, voters: [0, 1], listen };
}

const common = { counters: newCounters(), tell: () => undefined, change: () => 1 };

describe('a connection that fell silent is made anew', () => {
  it('between replicas', async () => {
    const heard: number[] = [];
    const receiver = new PeerSockets({
      ...common,
      config: configOf(1),
      onMessage: (_, message) => {
        if (message.kind === 'catch-up') heard.push(message.fromSlot);
      },
    });
    const { endpoint, silence } = await pathTo(await receiver.listen());
    const sender = new PeerSockets({
      ...common,
      config: configOf(0, endpoint),
      onMessage: () => undefined,
    });
    endings.push(
      () => receiver.close(),
      () => sender.close(),
    );
    void receiver.receive();
    const isHeard = (slot: number) => (): boolean => {
      sender.send(replicaId(1), { kind: 'catch-up', fromSlot: slotAt(slot) });
      sender.flush();
      return heard.includes(slot);
    };
    await until('the first message arrives', isHeard(1));
    silence();
    await until('one arrives over another connection', isHeard(2));
  });

  it('between a client and a replica', async () => {
    const replica = new ClientSocket({
      ...common,
      config: configOf(0),
      onMessages: () => undefined,
      onAsk: (question) => JSON.stringify({ question, answer: 'here' }),
    });
    const { endpoint, silence } = await pathTo(await replica.listen());
    const client = new Connection({
      endpoint,
      cluster: '00000000000000ab',
      format: NEWEST_FORMAT,
      onReply: () => undefined,
    });
    endings.push(
      () => replica.close(),
      () => client.close(),
    );
    void replica.receive();
    expect(await client.ask('hello', 20_000)).toBe('here');
    silence();
    await until('it answers again', async () => (await client.ask('hello', 200)) === 'here');
  });
}, 120_000);

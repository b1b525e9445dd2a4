// Tests recovery from connections that stay open but deliver nothing, as when a firewall silently
// drops packets.

import { describe, expect, it } from 'vitest';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import { ClientSocket } from '../../../src/kvpaxos/runtime/client-socket.ts';
import { PeerSockets } from '../../../src/kvpaxos/runtime/peer-sockets.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { waitUntil } from './cluster-harness.ts';
import { commonSocketOptions, createConfig, cleanups, startRelay } from './tcp-relay.ts';

/**
 * Connects a client to a fake replica through a relay. The replica awaits `beforeResponse` before
 * it responds to each query.
 */
async function connectThroughRelay(beforeResponse?: (question: string) => Promise<void>) {
  const replica = new ClientSocket({
    ...commonSocketOptions,
    config: createConfig(0),
    onMessages: () => undefined,
    onQuery: (question, respond) =>
      void Promise.resolve(beforeResponse?.(question)).then(() =>
        respond(() => JSON.stringify({ question, answer: 'here' })),
      ),
    clientBytes: () => Infinity,
  });
  const relay = await startRelay(await replica.listen());
  const client = new Connection({
    endpoint: relay.endpoint,
    cluster: '00000000000000ab',
    onReply: () => undefined,
  });
  cleanups.push(
    () => replica.close(),
    () => client.close(),
  );
  void replica.receive();
  return { ...relay, client };
}

describe('stalled connections', () => {
  it('a replica reconnects to a peer when the connection stops delivering data', async () => {
    const receivedSlots: number[] = [];
    const receiver = new PeerSockets({
      ...commonSocketOptions,
      config: createConfig(1),
      onMessage: (_, message) => {
        if (message.kind === 'catch-up') receivedSlots.push(message.fromSlot);
      },
    });
    const { endpoint, silence } = await startRelay(await receiver.listen());
    const sender = new PeerSockets({
      ...commonSocketOptions,
      config: createConfig(0, endpoint),
      onMessage: () => undefined,
    });
    cleanups.push(
      () => receiver.close(),
      () => sender.close(),
    );
    void receiver.receive();
    const sendAndCheckArrival = (slot: number) => (): boolean => {
      sender.send(replicaId(1), { kind: 'catch-up', fromSlot: slotAt(slot) });
      sender.flush();
      return receivedSlots.includes(slot);
    };
    await waitUntil('the first message arrives', sendAndCheckArrival(1));
    silence();
    await waitUntil('a message arrives over a new connection', sendAndCheckArrival(2));
  });

  it('a client reconnects and resends its pending query when the connection stops delivering data', async () => {
    const { client, silence } = await connectThroughRelay();
    expect(await client.query('hello', 20_000)).toBe('here');
    silence();
    const pendingQuery = client.query('status', 60_000);
    await waitUntil(
      'the replica responds again',
      async () => (await client.query('hello', 200)) === 'here',
    );
    expect(await pendingQuery).toBe('here');
  });
}, 120_000);

it('a client waiting for a slow response probes the replica and keeps its connection', async () => {
  let onHello = (): void => undefined;
  const helloReceived = new Promise<void>((resolve) => (onHello = resolve));
  const { client, connections } = await connectThroughRelay(async (question) => {
    if (question === 'hello') onHello();
    await helloReceived;
  });
  expect(await client.query('status', 20_000)).toBe('here');
  expect(connections()).toBe(1);
});

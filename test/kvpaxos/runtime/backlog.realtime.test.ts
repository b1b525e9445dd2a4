// A process with a full receive queue must survive a connection reset. If ZeroMQ heartbeats were
// enabled on the connection, libzmq would abort the process that runs these tests.

import { expect, it } from 'vitest';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import { ClientSocket, UNREAD_FRAMES_MAX } from '../../../src/kvpaxos/runtime/client-socket.ts';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';
import { PeerSockets } from '../../../src/kvpaxos/runtime/peer-sockets.ts';
import { RECEIVE_FRAMES_MAX } from '../../../src/kvpaxos/runtime/socket-options.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { waitUntil } from './cluster-harness.ts';
import { commonSocketOptions, createConfig, cleanups, startRelay } from './tcp-relay.ts';

const BACKLOG_FRAMES = 3 * RECEIVE_FRAMES_MAX;
const yieldToEventLoop = () => new Promise((next) => setImmediate(next));

it('a replica with a backlog of unread peer frames survives a connection reset', async () => {
  const receivedSlots = new Set<number>();
  const receiver = new PeerSockets({
    ...commonSocketOptions,
    config: createConfig(1),
    onMessage: (_, message) => {
      if (message.kind === 'catch-up') receivedSlots.add(message.fromSlot);
    },
  });
  const { endpoint, reset, connections } = await startRelay(await receiver.listen());
  const counters = newCounters();
  let disconnects = 0;
  const sender = new PeerSockets({
    ...commonSocketOptions,
    counters,
    config: createConfig(0, endpoint),
    onMessage: () => undefined,
    onDisconnect: () => disconnects++,
  });
  cleanups.push(
    () => receiver.close(),
    () => sender.close(),
  );
  let slot = 0;
  const send = (): void => {
    sender.send(replicaId(1), { kind: 'catch-up', fromSlot: slotAt(++slot) });
    sender.flush();
  };
  for (; counters.framesOut < BACKLOG_FRAMES; await yieldToEventLoop()) send();
  const before = connections();
  reset();
  await waitUntil('the sender reconnects', () => disconnects > 0 && connections() > before);
  const lastSlotBeforeReset = slot;
  void receiver.receive();
  await waitUntil('a message sent after the reset arrives', () => {
    send();
    return [...receivedSlots].some((receivedSlot) => receivedSlot > lastSlotBeforeReset);
  });
  expect(receivedSlots.size).toBeGreaterThan(RECEIVE_FRAMES_MAX);
});

it('a replica with a backlog of unread client frames survives a connection reset', async () => {
  let queryCount = 0;
  const replica = new ClientSocket({
    ...commonSocketOptions,
    config: createConfig(0),
    onMessages: () => undefined,
    onQuery: (question, respond) =>
      respond(() => JSON.stringify({ question, answer: ++queryCount })),
    clientBytes: () => Infinity,
  });
  const { endpoint, reset, connections } = await startRelay(await replica.listen());
  const linkStates: boolean[] = [];
  const client = new Connection({
    endpoint,
    cluster: '00000000000000ab',
    onReply: () => undefined,
    onLink: (isUp) => linkStates.push(isUp),
  });
  cleanups.push(
    () => replica.close(),
    () => client.close(),
  );
  await waitUntil('the client is connected', () => linkStates.length > 0);
  for (let frames = 0; frames < BACKLOG_FRAMES; frames++, await yieldToEventLoop())
    void client.query('status', 1);
  reset();
  await waitUntil('the client reconnects', () => connections() > 1 && linkStates.length > 2);
  expect(linkStates.slice(0, 3)).toEqual([true, false, true]);
  void replica.receive();
  expect(await client.query('hello', 20_000)).not.toBeNull();
  await waitUntil('the replica has read the backlog', () => queryCount >= UNREAD_FRAMES_MAX);
});

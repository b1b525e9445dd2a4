// Tests the fault-injecting proxy, which forwards, holds, drops, duplicates and delays messages
// between two ZeroMQ sockets.

import { afterEach, describe, expect, it } from 'vitest';
import { Pull, Push } from 'zeromq';
import { curveClientOptions, newKeyPair, encodeZ85 } from '../../../src/kvpaxos/runtime/keys.ts';
import type { DeliveryPlan } from '../../../src/systems/shared/relay.ts';
import { Proxy, FAULT_FREE_POLICY } from '../../../src/kvpaxos/testing/live/proxy.ts';
import { ZmtpSplitter } from '../../../src/kvpaxos/testing/live/zmtp.ts';

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}, 5000);

interface ProxiedSockets {
  readonly proxy: Proxy;
  readonly push: Push;
  /** Waits for the next `count` messages and returns them. */
  readonly arrivals: (count: number) => Promise<string[]>;
}

async function connectThroughProxy(isEncrypted = false): Promise<ProxiedSockets> {
  const proxy = await Proxy.open();
  const server = newKeyPair();
  const serverOptions = { curveServer: true, curveSecretKey: encodeZ85(server.secret) };
  const pull = new Pull({ linger: 0, ...(isEncrypted && serverOptions) });
  await pull.bind('tcp://127.0.0.1:*');
  proxy.setTarget(Number(/\d+$/.exec(pull.lastEndpoint ?? '')?.[0]));
  const keys = isEncrypted ? { server: server.public, secret: newKeyPair().secret } : null;
  const push = new Push({
    ...curveClientOptions(keys),
    linger: 0,
    immediate: true,
    reconnectInterval: 5,
  });
  push.connect(`tcp://127.0.0.1:${String(proxy.port)}`);
  cleanups.push(
    () => push.close(),
    () => pull.close(),
    () => proxy.close(),
  );
  const arrivals = async (count: number): Promise<string[]> => {
    const messages: string[] = [];
    while (messages.length < count) messages.push(String((await pull.receive())[0]));
    return messages;
  };
  return { proxy, push, arrivals };
}

describe('the fault-injecting proxy', () => {
  it('forwards messages of different sizes in order', async () => {
    const { push, arrivals } = await connectThroughProxy();
    const sent = [0, 1, 255, 256, 70_000].map((length) => 'a'.repeat(length));
    for (const text of sent) await push.send(text);
    expect(await arrivals(sent.length)).toStrictEqual(sent);
  });

  it('holds messages during a partition and delivers them when it heals', async () => {
    const { proxy, push, arrivals } = await connectThroughProxy();
    await push.send('before');
    expect(await arrivals(1)).toStrictEqual(['before']);
    proxy.setPolicy('forth', { ...FAULT_FREE_POLICY, isHeld: true });
    await push.send('during');
    const next = arrivals(1);
    const timeout = new Promise((resolve) => setTimeout(resolve, 50, 'nothing'));
    expect(await Promise.race([next, timeout])).toBe('nothing');
    proxy.setPolicy('forth', FAULT_FREE_POLICY);
    expect(await next).toStrictEqual(['during']);
  });

  it('drops, duplicates and reorders whole messages without breaking the connection', async () => {
    const { proxy, push, arrivals } = await connectThroughProxy();
    await push.send('0');
    expect(await arrivals(1)).toStrictEqual(['0']);
    const plans: Partial<DeliveryPlan>[] = [
      { copiesAfterMs: [] },
      { copiesAfterMs: [0, 20] },
      { copiesAfterMs: [60], allowsReordering: true },
      {},
    ];
    proxy.setPolicy('forth', {
      isHeld: false,
      planDelivery: () => ({ copiesAfterMs: [0], allowsReordering: false, ...plans.shift() }),
    });
    for (const text of ['lost', 'twice', 'late', 'last']) await push.send(text);
    expect(await arrivals(4)).toStrictEqual(['twice', 'twice', 'last', 'late']);
  });

  it('holds, delays and drops encrypted messages, but never duplicates or reorders them', async () => {
    const { proxy, push, arrivals } = await connectThroughProxy(true);
    let disconnects = 0;
    push.events.on('disconnect', () => disconnects++);
    await push.send('0');
    expect(await arrivals(1)).toStrictEqual(['0']);
    proxy.setPolicy('forth', { ...FAULT_FREE_POLICY, isHeld: true });
    for (const text of ['lost', 'doubled', 'late', 'last']) await push.send(text);
    const plans: DeliveryPlan[] = [
      { copiesAfterMs: [], allowsReordering: false },
      { copiesAfterMs: [0, 20], allowsReordering: true },
      { copiesAfterMs: [60], allowsReordering: true },
    ];
    proxy.setPolicy('forth', {
      isHeld: false,
      planDelivery: () => plans.shift() ?? FAULT_FREE_POLICY.planDelivery(),
    });
    expect(await arrivals(3)).toStrictEqual(['doubled', 'late', 'last']);
    await push.send('after');
    expect(await arrivals(1)).toStrictEqual(['after']);
    expect(disconnects).toBe(0);
  });

  it('preserves the order of delayed messages when reordering is not allowed', async () => {
    const { proxy, push, arrivals } = await connectThroughProxy();
    const delays = [30, 0, 10];
    const texts = Array.from({ length: 300 }, (_, index) => String(index));
    proxy.setPolicy('forth', {
      isHeld: false,
      planDelivery: () => ({ copiesAfterMs: [delays.shift() ?? 0.7], allowsReordering: false }),
    });
    for (const text of texts) await push.send(text);
    expect(await arrivals(texts.length)).toStrictEqual(texts);
  });

  it('closes connections on block() and accepts new ones after unblock()', async () => {
    const { proxy, push, arrivals } = await connectThroughProxy();
    await push.send('before');
    expect(await arrivals(1)).toStrictEqual(['before']);
    const disconnection = new Promise((resolve) => push.events.on('disconnect', resolve));
    proxy.block();
    await disconnection;
    // Wait for the new handshake, because a message sent while the old connection is closing would
    // be lost.
    const connected = new Promise((resolve) => push.events.on('handshake', resolve));
    proxy.unblock();
    await connected;
    await push.send('after');
    expect(await arrivals(1)).toStrictEqual(['after']);
  });
});

describe('ZmtpSplitter', () => {
  const greeting = Buffer.alloc(64, 1);
  const command = Buffer.from([4, 2, 9, 9]);
  const short = Buffer.from([0, 1, 7]);
  const long = Buffer.concat([Buffer.from([2, 0, 0, 0, 0, 0, 0, 1, 0]), Buffer.alloc(256, 5)]);
  const parts = Buffer.from([1, 1, 6, 0, 1, 7]);
  const stream = Buffer.concat([greeting, command, short, long, parts]);

  it.each([1, 3, 64, 1000])(
    'finds the message boundaries when the stream arrives in chunks of %i bytes',
    (size) => {
      const splitter = new ZmtpSplitter();
      const units = [];
      for (let offset = 0; offset < stream.length; offset += size) {
        units.push(...splitter.push(stream.subarray(offset, offset + size)));
      }
      const messages = units.filter(({ isMessage }) => isMessage).map(({ bytes }) => bytes);
      expect(messages).toStrictEqual([short, long, parts]);
      expect(Buffer.concat(units.map(({ bytes }) => bytes)).equals(stream)).toBe(true);
    },
  );
});

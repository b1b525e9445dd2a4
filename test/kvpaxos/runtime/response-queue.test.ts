// Tests the limits on a replica's responses. The sockets use `inproc`, which has no kernel buffers.

// @module-tag slow

import { setImmediate } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Context, Dealer, Router } from 'zeromq';
import { ResponseQueue, SEND_FRAMES_MAX } from '../../../src/kvpaxos/runtime/response-queue.ts';

const MIB = 1 << 20;

test('clients that do not read hold limited memory in total, and other clients get responses', async () => {
  const context = new Context();
  // The limit of an `inproc` connection is the sum of the limits at its ends.
  const router = new Router({
    context,
    linger: 0,
    mandatory: true,
    sendTimeout: 0,
    sendHighWaterMark: SEND_FRAMES_MAX - 1,
  });
  await router.bind('inproc://replica');
  let sentBytes = 0;
  const queue = new ResponseQueue({
    clientBytes: () => 4 * MIB,
    encode: (_route, _kind, parts) => Buffer.concat(parts),
    async send({ connection }, frame) {
      await router.send([connection, frame]);
      sentBytes += frame.length;
    },
  });
  onTestFinished(() => {
    queue.close();
    router.close();
  });
  const connect = async (name: string) => {
    const dealer = new Dealer({ context, linger: 0, routingId: name, receiveHighWaterMark: 1 });
    onTestFinished(() => dealer.close());
    dealer.connect('inproc://replica');
    await Promise.all([dealer.send(''), router.receive()]);
    const respond = (bytes: number): Promise<void> => {
      queue.push({ name, connection: Buffer.from(name), readsCrc: false }, 'reply', () =>
        Buffer.alloc(bytes),
      );
      queue.flush();
      return setImmediate();
    };
    return { dealer, respond };
  };
  const stalled: Dealer[] = [];
  for (let client = 0; client < 10; client++) {
    const { dealer, respond } = await connect(String(client));
    stalled.push(dealer);
    for (let response = 0; response < 10; response++) await respond(MIB);
  }
  expect(sentBytes).toBe(8 * MIB);
  expect(queue.dropped).toBeGreaterThanOrEqual(100 - 8 - 9);

  const reader = await connect('reader');
  const expectResponse = async (bytes: number): Promise<void> => {
    await reader.respond(bytes);
    let length = 0;
    while (length === 0) length = Buffer.concat(await reader.dealer.receive()).length;
    expect(length).toBe(bytes);
  };
  await expectResponse(100);
  for (const dealer of stalled) dealer.close();
  // ZeroMQ releases a closed connection only while its socket is being read.
  router.receive().catch(() => undefined);
  for (let response = 0; response < 20; response++) await expectResponse(MIB);
});

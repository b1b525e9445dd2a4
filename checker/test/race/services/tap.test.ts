// @module-tag slow

import { once } from 'node:events';
import net from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { Tap } from '../../../src/race/services/tap.ts';

// On a TLS socket, overlapping writes abort the process. On a plain one, they change the order.
it("a removed tap finishes its writes before the application's next write", async () => {
  const server = net.createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const socket = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
  const tap = new Tap(socket, {
    onData: () => undefined,
    onEnd: (finish) => finish(),
    onEvent: (_, emit) => emit(),
  });
  tap.write(Buffer.alloc(2 ** 25, ' '));
  tap.write(Buffer.from('tap, '));
  tap.remove();
  socket.end('application');
  expect((await text(accepted as net.Socket)).trim()).toBe('tap, application');
});

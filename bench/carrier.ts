// A baseline process for the `values` benchmark. On request, it writes and syncs bytes to its own file,
// or receives them over its own connection.

import { once } from 'node:events';
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:net';

export interface TransferRequest {
  readonly by: 'disk' | 'loopback';
  readonly bytes: number;
}

const CHUNK = Buffer.alloc(4 << 20, 'x');

const [, , file = ''] = process.argv;

function* chunks(bytes: number): Generator<Buffer> {
  for (let remaining = bytes; remaining > 0; remaining -= CHUNK.length)
    yield CHUNK.subarray(0, remaining);
}

function writeAndSync(bytes: number): void {
  const fd = openSync(file, 'w');
  for (const chunk of chunks(bytes)) {
    writeSync(fd, chunk);
    fdatasyncSync(fd);
  }
  closeSync(fd);
  rmSync(file);
}

async function sendToSelf(bytes: number): Promise<void> {
  const server = createServer((socket) => {
    for (const chunk of chunks(bytes)) socket.write(chunk);
    socket.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(connect(port, '127.0.0.1').resume(), 'end');
  server.close();
}

process.on('message', ({ by, bytes }: TransferRequest) => {
  const transfer = by === 'disk' ? writeAndSync(bytes) : sendToSelf(bytes);
  void Promise.resolve(transfer).then(() => process.send?.('done'));
});

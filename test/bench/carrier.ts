// A baseline process for the `values` benchmark. On request, it writes and syncs bytes to its own file,
// or receives them over its own connection.

import { once } from 'node:events';
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:net';

export interface Burden {
  readonly by: 'disk' | 'loopback';
  readonly bytes: number;
}

const PIECE = Buffer.alloc(4 << 20, 'x');

const [, , file = ''] = process.argv;

function* pieces(bytes: number): Generator<Buffer> {
  for (let left = bytes; left > 0; left -= PIECE.length) yield PIECE.subarray(0, left);
}

function writeAndSync(bytes: number): void {
  const fd = openSync(file, 'w');
  for (const piece of pieces(bytes)) {
    writeSync(fd, piece);
    fdatasyncSync(fd);
  }
  closeSync(fd);
  rmSync(file);
}

async function sendToSelf(bytes: number): Promise<void> {
  const server = createServer((socket) => {
    for (const piece of pieces(bytes)) socket.write(piece);
    socket.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(connect(port, '127.0.0.1').resume(), 'end');
  server.close();
}

process.on('message', ({ by, bytes }: Burden) => {
  const carried = by === 'disk' ? writeAndSync(bytes) : sendToSelf(bytes);
  void Promise.resolve(carried).then(() => process.send?.('done'));
});

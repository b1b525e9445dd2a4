// Tests the lookup of a connection's owner through /proc.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { connectionKey, findConnectionOwners } from '../../../src/platform/socket-owners.ts';

// Java uses IPv6 sockets even for IPv4 addresses, and Linux lists those in a separate table.
it.each(['127.0.0.1', '::ffff:127.0.0.1'])(
  'identifies the node that opened a connection to %s',
  async (host) => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const script = `require('node:net').connect(${String(port)}, '${host}').resume()`;
    const node = spawn(process.execPath, ['-e', script]);
    onTestFinished(() => {
      node.kill('SIGKILL');
      server.close();
    });
    const [socket] = (await once(server, 'connection')) as [Socket];
    const connection = connectionKey(socket.remotePort ?? 0, port);
    const candidates = [{ node: 2, group: node.pid ?? 0 }];
    // Poll, because Linux may omit a connection from the table while others open or close.
    await expect
      .poll(async () => (await findConnectionOwners(candidates, [connection])).get(connection))
      .toBe(2);
  },
);

// A ShareDB client that reconnects, or the server if there is no upstream address.

import JsonStream from '@teamwork/websocket-json-stream';
import ShareDB from 'sharedb';
import client from 'sharedb/lib/client/index.js';
import { WebSocket, WebSocketServer } from 'ws';
import { port, serve, upstream } from './support/serve.mjs';

if (upstream) {
  const dial = () =>
    new WebSocket(upstream)
      .on('error', () => {})
      .on('close', () => setTimeout(() => connection.bindToSocket(dial()), 200));
  const connection = new client.Connection(dial());
  const doc = connection.get('lists', 'one');
  await new Promise((resolve) => doc.subscribe(resolve));
  serve({ get: () => doc.data.items, put: (_, li) => doc.submitOp({ p: ['items', 0], li }) });
} else {
  const backend = new ShareDB();
  const doc = backend.connect().get('lists', 'one');
  await new Promise((resolve) => doc.create({ items: [] }, resolve));
  const server = new WebSocketServer({ port: Number(port), host: '127.0.0.1' });
  server.on('connection', (socket) => backend.listen(new JsonStream(socket).on('error', () => {})));
}

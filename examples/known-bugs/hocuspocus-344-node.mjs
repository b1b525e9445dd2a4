// A Hocuspocus client, or the server if there is no upstream address. The faulty server stores JSON,
// so every load creates new Yjs items. The fix is to store the binary document.

import { HocuspocusProvider, HocuspocusProviderWebsocket } from '@hocuspocus/provider';
import { Server } from '@hocuspocus/server';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { WebSocket } from 'ws';
import * as Y from 'yjs';
import { dir, fsync, port, serve, upstream } from './support/serve.mjs';

const file = `${dir}/document`;
const isBinary = upstream || process.env.FIXED;

async function load({ document }) {
  if (!existsSync(file)) return;
  if (isBinary) Y.applyUpdate(document, readFileSync(file));
  else document.getArray().push(JSON.parse(readFileSync(file, 'utf8')));
}

async function store({ document }) {
  const data = isBinary ? Y.encodeStateAsUpdate(document) : JSON.stringify(document.getArray());
  writeFileSync(`${file}~`, data);
  fsync(`${file}~`);
  renameSync(`${file}~`, file);
  fsync(dir);
}

if (upstream) {
  const document = new Y.Doc();
  await load({ document });
  document.on('update', () => store({ document }));
  const websocketProvider = new HocuspocusProviderWebsocket({
    url: upstream,
    WebSocketPolyfill: WebSocket,
  });
  new HocuspocusProvider({ name: 'one', document, broadcast: false, websocketProvider });
  const items = document.getArray();
  serve({ get: () => items.toArray(), put: (_, item) => items.push([item]) });
} else {
  await Server.configure({
    port: Number(port),
    address: '127.0.0.1',
    quiet: true,
    onLoadDocument: load,
    onStoreDocument: store,
  }).listen();
}

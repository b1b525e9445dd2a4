// A replica of a list. It acknowledges an item at once, and sends it to its peers in the background.
// Its bug is that it does not retry.

import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ATTEMPTS = 1;
const [port, ...peers] = process.argv.slice(2);
const items = new Set();

async function send(peer, body) {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      await fetch(`${peer}/sync`, { method: 'POST', body, signal: AbortSignal.timeout(500) });
      return;
    } catch {
      await sleep(30_000);
    }
  }
}

createServer(async (request, response) => {
  if (request.method === 'GET') return response.end(JSON.stringify([...items]));
  const item = await text(request).catch(() => null);
  if (item === null) return response.destroy();
  items.add(item);
  if (request.url === '/items') for (const peer of peers) void send(peer, item);
  return response.end('null');
}).listen(Number(port), '127.0.0.1');

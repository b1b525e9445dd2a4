// An HTTP interface for a store: GET /KEY calls get(key), and PUT /KEY calls put(key, body).

import { closeSync, fsyncSync, openSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

export const [port, dir, upstream] = process.argv.slice(2);

export function fsync(path) {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}

/** Handles one request at a time, so that only a fault can break the store. */
export function serve({ get, put }) {
  let queue = Promise.resolve();
  createServer(async (request, response) => {
    try {
      const key = request.url.slice(1);
      const body = await text(request);
      const result = queue.then(async () =>
        request.method === 'GET' ? get(key) : void (await put(key, body)),
      );
      queue = result.catch(() => {});
      response.end(JSON.stringify((await result) ?? null));
    } catch (error) {
      response.writeHead(500).end(String(error));
    }
  }).listen(Number(port), '127.0.0.1');
}

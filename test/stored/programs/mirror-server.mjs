// One node of a store that copies each write to every node, so it cannot write while one is down.
// It keeps each value in a file, which it neither syncs nor verifies.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory, ...nodes] = process.argv.slice(2);
const fileOf = (key) => join(directory, key);

const routes = {
  get: (key) => (existsSync(fileOf(key)) ? readFileSync(fileOf(key), 'utf8') : null),
  copy: (key, value) => writeFileSync(fileOf(key), value),
  async put(key, value) {
    await Promise.all(nodes.map((node) => fetch(`${node}/copy/${key}/${value}`)));
  },
};

createServer(async (request, response) => {
  const [, route, ...args] = request.url.split('/');
  try {
    response.end(JSON.stringify((await routes[route]?.(...args)) ?? null));
  } catch {
    response.writeHead(503).end();
  }
}).listen(Number(port));

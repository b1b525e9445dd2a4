// A store on LevelDB. Its third argument selects one bug:
//   unsynced     It acknowledges writes without `sync: true`.
//   cache        It updates a cache in the order in which overlapping writes call back.
//   write-error  It keeps writing after a write has failed.

import { createServer } from 'node:http';
import { join } from 'node:path';
import { Level } from 'level';

const [port, directory, bug] = process.argv.slice(2);
const db = new Level(join(directory, 'db'));
await db.open();
const cache = new Map();
// Writes after an error are lost once the log crosses a multiple of 32 KiB.
const padding = ' '.repeat(bug === 'write-error' ? 10_000 : 0);

const routes = {
  get: async (key) => cache.get(key) ?? (await db.getMany([key]))[0]?.trimEnd(),
  async put(key, value) {
    await db.put(key, value + padding, { sync: bug !== 'unsynced' });
    if (bug === 'cache') cache.set(key, value);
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

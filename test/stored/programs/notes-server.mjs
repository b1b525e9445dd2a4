// A server that stores each note in its own file. It syncs the file only if its mode is `sync`.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory, mode] = process.argv.slice(2);

const routes = {
  draft: (title) => ({ id: `note-${title}` }),
  publish: (id) => writeFileSync(join(directory, id), '+', { flag: 'a', flush: mode === 'sync' }),
  list: () => readdirSync(directory).filter((id) => readFileSync(join(directory, id)).length > 0),
};

createServer((request, response) => {
  const [, route, argument] = request.url.split('/');
  response.end(JSON.stringify(routes[route]?.(argument) ?? null));
}).listen(Number(port));

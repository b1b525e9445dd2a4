// A server whose reads never end after a restart.

import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory] = process.argv.slice(2);
const lock = join(directory, 'lock');
const isLocked = existsSync(lock);
writeFileSync(lock, '');

createServer(async (_, response) => {
  if (isLocked) await new Promise(() => undefined);
  response.writeHead(404).end();
}).listen(Number(port), '127.0.0.1');

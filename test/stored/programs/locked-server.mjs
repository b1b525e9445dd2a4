// A server that logs an error and exits if it finds the lock file of an earlier process.

import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory] = process.argv.slice(2);
try {
  writeFileSync(join(directory, 'lock'), '', { flag: 'wx' });
  createServer((_, response) => response.end('[]')).listen(Number(port));
} catch (error) {
  console.error(`Error: cannot take the lock: ${error.code}`);
  process.exit(1);
}

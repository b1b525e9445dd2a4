// A server that logs an error and exits if it finds the lock file of an earlier process.

import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory] = process.argv.slice(2);
const lock = join(directory, 'lock');
process.on('SIGTERM', () => {
  rmSync(lock);
  process.exit(0);
});
try {
  writeFileSync(lock, '', { flag: 'wx' });
  createServer((_, response) => response.end('[]')).listen(Number(port));
} catch (error) {
  console.error(`Error: cannot take the lock: ${error.code}`);
  process.exit(1);
}

// A store that acknowledges a write before it reaches the disk. Some seconds after a restart, it
// also discards the value that it has recovered.

import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory] = process.argv.slice(2);
const file = join(directory, 'value');
let value = (existsSync(file) && readFileSync(file, 'utf8')) || null;
if (value !== null) setTimeout(() => (value = null), 3000);

createServer((request, response) => {
  const [, route, argument] = request.url.split('/');
  if (route === 'put') {
    value = argument;
    void writeFile(file, value);
  }
  response.end(JSON.stringify(route === 'get' ? value : null));
}).listen(Number(port));

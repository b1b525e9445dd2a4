// A store that rewrites its files in place. A crash just after the truncation loses the old value.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const [port, directory] = process.argv.slice(2);

createServer(async (request, response) => {
  const file = join(directory, request.url);
  if (request.method === 'PUT') {
    writeFileSync(file, await text(request), { flush: true });
    response.end('null');
  } else {
    response.end(JSON.stringify(existsSync(file) ? readFileSync(file, 'utf8') : null));
  }
}).listen(Number(port));

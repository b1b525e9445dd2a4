// A server that keeps a file outside its directory.

import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';

createServer((_, response) => {
  writeFileSync('outside.txt', 'visited');
  response.end('[]');
}).listen(Number(process.argv[2]));

// A server that appends entries to a journal. Its third argument selects one bug.

import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, directory, bug] = process.argv.slice(2);
const journal = join(directory, 'journal');
const lock = join(directory, 'lock');
const LEASE_MS = 1200;

if (existsSync(lock)) {
  if (bug === 'lock-throw') throw new Error('the journal is locked');
  if (bug === 'lock-exit') {
    console.error('the journal is locked');
    process.exit(1);
  }
}
writeFileSync(lock, '');
process.on('SIGTERM', () => {
  rmSync(lock);
  process.exit(0);
});
appendFileSync(journal, '', { flush: true });

let renewedAt = Date.now();
let lateRenewals = 0;
setInterval(() => {
  if (Date.now() - renewedAt > LEASE_MS) lateRenewals++;
  renewedAt = Date.now();
}, 200);

const list = () => readFileSync(journal, 'utf8').split('\n').filter(Boolean);
const routes = {
  list,
  add(entry) {
    appendFileSync(journal, `${entry}\n`, { flush: bug !== 'zeros' });
    if (bug === 'exception' && list().length === 2) throw new RangeError('the index is full');
  },
  compact: () => writeFileSync(journal, ''),
  status: () => ({ lateRenewals }),
};

createServer((request, response) => {
  const [, route, argument] = request.url.split('/');
  response.end(JSON.stringify(routes[route]?.(argument) ?? null));
}).listen(Number(port));

import { createServer } from 'node:http';
import { openJournal } from './journal.mjs';
import { createPeerServer, linkTo } from './peers.mjs';
import { Replica } from './replica.mjs';

const TICK_MS = 50;
const STATUS_CODES = { 'bad-request': 400, 'not-primary': 421, 'view-changed': 503 };

const id = Number(process.argv[2]);
const [
  directory,
  httpPort = 8000 + id,
  peerPort = 9000 + id,
  peers = '127.0.0.1:9000,127.0.0.1:9001,127.0.0.1:9002',
  listenHost = '127.0.0.1',
] = process.argv.slice(3);

const links = peers.split(',').map((address, peer) => {
  const [host, port] = address.split(':');
  return peer === id ? null : linkTo({ host, port: Number(port) });
});
const transmit = (to, message) => links[to](message);
const replica = new Replica({ id, size: links.length, transmit, ...openJournal(directory) });

function parseOperation(url, body) {
  const kind = url.slice(1);
  if (!['get', 'put', 'append'].includes(kind)) return null;
  try {
    const { key, value, requestId } = JSON.parse(body);
    const required = kind === 'get' ? [key] : [key, value, requestId];
    if (required.some((field) => typeof field !== 'string')) return null;
    return { kind, key, value, requestId };
  } catch {
    return null;
  }
}

function handle(request, response) {
  function respond(result) {
    response.writeHead(STATUS_CODES[result.error] ?? 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(result));
  }
  if (request.url === '/status') {
    const { view, status, primary, isLeading, commit } = replica;
    return respond({ id, view, status, primary, isLeading, commit });
  }
  let body = '';
  request.setEncoding('utf8').on('data', (chunk) => (body += chunk));
  request.on('end', () => {
    const operation = request.method === 'POST' && parseOperation(request.url, body);
    if (operation) replica.request(operation, respond);
    else respond({ error: 'bad-request' });
  });
}

createPeerServer((message) => replica.receive(message)).listen(Number(peerPort), listenHost);
createServer(handle).listen(Number(httpPort), listenHost);
setInterval(() => replica.tick(), TICK_MS);

import { createServer } from 'node:http';
import { TICK_MS } from './protocol.mjs';
import { Replica } from './replica.mjs';
import { Storage } from './storage.mjs';
import { createPeerServer, Link } from './transport.mjs';

const STATUS_CODES = { 'bad-request': 400, 'not-leader': 421, 'leadership-lost': 503 };

const [id, directory, host, httpPort, peerPort, peers, snapshotEvery = 1000] =
  process.argv.slice(2);

const links = peers.split(',').map((address) => {
  const [peerHost, port] = address.split(':');
  return new Link({ host: peerHost, port: Number(port) });
});
const replica = new Replica({
  id: Number(id),
  size: links.length,
  storage: new Storage(directory),
  transmit: (to, message) => links[to].send(message),
  now: () => performance.now(),
  snapshotEvery: Number(snapshotEvery),
});

function parseCommand(url, body) {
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
    const { isLeading, storage, machine } = replica;
    const { applied, digest } = machine;
    return respond({ isLeading, epoch: storage.epochs.acceptedEpoch, applied, digest });
  }
  let body = '';
  request.setEncoding('utf8').on('data', (chunk) => (body += chunk));
  request.on('end', () => {
    const command = request.method === 'POST' && parseCommand(request.url, body);
    if (command) replica.request(command, respond);
    else respond({ error: 'bad-request' });
  });
}

createPeerServer((message) => replica.receive(message)).listen(Number(peerPort), host);
createServer(handle).listen(Number(httpPort), host);
setInterval(() => replica.tick(), TICK_MS);

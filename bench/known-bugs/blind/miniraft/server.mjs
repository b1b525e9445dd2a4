// One replica: clients use HTTP, and replicas talk over ZeroMQ.
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { Dealer, Router } from 'zeromq';
import { createNode } from './raft.mjs';

const [id, httpPort, peerPort, dir, ...endpoints] = process.argv.slice(2),
  file = `${dir}/state.json`,
  folder = openSync(dir);
const peers = endpoints.map((endpoint, i) => {
  const socket = new Dealer({ sendTimeout: 0 });
  if (i !== +id) socket.connect(endpoint);
  return { socket, tail: Promise.resolve() };
});
const node = createNode({
  id: +id,
  n: endpoints.length,
  random: Math.random,
  after: (ms, run) => setTimeout(run, ms),
  saved: existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined,
  save(state) {
    writeFileSync(`${file}.new`, JSON.stringify(state), { flush: true });
    renameSync(`${file}.new`, file);
    fsyncSync(folder);
  },
  send(to, message) {
    const peer = peers[to],
      text = JSON.stringify(message);
    peer.tail = peer.tail.then(() => peer.socket.send(text)).catch(() => {});
  },
});
const router = new Router();
await router.bind(`tcp://127.0.0.1:${peerPort}`);
createServer(async (request, response) => {
  const reply = (body) => response.end(JSON.stringify(body));
  if (request.method === 'GET') return reply(node.status());
  const op = await json(request).catch(() => null);
  if (op) node.request(op, reply);
}).listen(httpPort, '127.0.0.1');
for await (const [, message] of router) node.receive(JSON.parse(message));

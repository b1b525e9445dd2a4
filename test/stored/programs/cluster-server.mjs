// One node of a replicated key-value store. Clients use HTTP, and the nodes talk over ZeroMQ.
// Reads and writes each need a majority of the nodes (the ABD algorithm). The code has one bug.
//
// Usage: node cluster-server.mjs HTTP_PORT PEER_PORT DIRECTORY ENDPOINT_OF_EVERY_NODE...

import { randomUUID } from 'node:crypto';
import { existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { Dealer, Router } from 'zeromq';

const [httpPort, peerPort, directory, ...endpoints] = process.argv.slice(2);
const MAJORITY_TIMEOUT_MS = 200;

const file = `${directory}/entries.json`;
const folder = openSync(directory);
const entries = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
const entryOf = (key) => entries[key] ?? { value: null, version: 0, writer: '' };
const compare = (a, b) => a.version - b.version || a.writer.localeCompare(b.writer);

function store(key, entry) {
  if (compare(entry, entryOf(key)) <= 0) return;
  writeFileSync(`${file}.new`, JSON.stringify({ ...entries, [key]: entry }), { flush: true });
  renameSync(`${file}.new`, file);
  fsyncSync(folder); // Without this, a power loss can undo the rename.
  entries[key] = entry;
}

/** The callback for the responses to each pending request, by request ID. */
const pending = new Map();
const peers = endpoints.map((endpoint) => {
  const socket = new Dealer({ sendTimeout: 0 });
  socket.connect(endpoint);
  return socket;
});

/** Sends a request to every node, and resolves to the newest entry that a majority returns. */
function askMajority(request) {
  const id = randomUUID();
  const responses = [];
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('no majority responded')), MAJORITY_TIMEOUT_MS);
    pending.set(id, (entry) => {
      if (responses.push(entry) > peers.length / 2) resolve(responses.sort(compare).at(-1));
    });
    for (const peer of peers) peer.send(JSON.stringify({ ...request, id })).catch(() => {});
  }).finally(() => pending.delete(id));
}

async function get(key) {
  try {
    const entry = await askMajority({ type: 'query', key });
    await askMajority({ type: 'store', key, entry });
    return entry.value;
  } catch (error) {
    console.log(`get ${key}: ${error.message}`);
    return entryOf(key).value;
  }
}

async function put(key, value) {
  const { version } = await askMajority({ type: 'query', key });
  const entry = { value, version: version + 1, writer: randomUUID() };
  await askMajority({ type: 'store', key, entry });
  return null;
}

async function receiveResponses(peer) {
  for await (const [message] of peer) {
    const { id, entry } = JSON.parse(message);
    pending.get(id)?.(entry);
  }
}

const router = new Router({ sendTimeout: 0 });
await router.bind(`tcp://127.0.0.1:${peerPort}`);
peers.forEach(receiveResponses);

createServer(async (request, response) => {
  const key = request.url.slice(1);
  try {
    const result = request.method === 'GET' ? await get(key) : await put(key, await text(request));
    response.end(JSON.stringify(result));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(httpPort, '127.0.0.1');

for await (const [sender, message] of router) {
  const { type, id, key, entry } = JSON.parse(message);
  if (type === 'store') store(key, entry);
  await router.send([sender, JSON.stringify({ type: `${type}-ok`, id, entry: entryOf(key) })]);
}

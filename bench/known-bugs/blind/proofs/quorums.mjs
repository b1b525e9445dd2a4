// Runs three replicas in this process, on real files and a virtual clock. Each link keeps the order
// of its messages, as TCP does. The proofs judge only the responses to clients.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { TICK_MS } from '../quorums/protocol.mjs';
import { Replica } from '../quorums/replica.mjs';
import { Storage } from '../quorums/storage.mjs';
import { change, prove } from './support.mjs';

const ALL = [0, 1, 2];
const root = fs.mkdtempSync(join(tmpdir(), 'quorums-'));
process.on('exit', () => fs.rmSync(root, { recursive: true }));
const print = console.log;
console.log = () => {};

const nodes = [];
let time = 0;
let network = [];
/** These nodes are connected. Each of the others runs in isolation. */
let group = ALL;

// The disk records how much of each file is durable, and completes background syncs on demand.
const paths = new Map();
const durableBytes = new Map();
const slowDisks = new Set();
let syncs = [];
let crashesAfterEpochs = () => false;
class Crash extends Error {}

const ownerOf = (path) => Number(basename(dirname(path)));
const { openSync, renameSync } = fs;
fs.openSync = (path, ...rest) => {
  const file = openSync(path, ...rest);
  paths.set(file, path);
  return file;
};
fs.fdatasyncSync = (file) => durableBytes.set(paths.get(file), fs.fstatSync(file).size);
fs.fdatasync = (file, done) => {
  const path = paths.get(file);
  syncs.push({ id: ownerOf(path), path, size: fs.fstatSync(file).size, done });
};
fs.renameSync = (from, to) => {
  renameSync(from, to);
  if (basename(to) !== 'epochs') return;
  if (!crashesAfterEpochs(ownerOf(to), JSON.parse(fs.readFileSync(to, 'utf8')))) return;
  crashesAfterEpochs = () => false;
  throw new Crash();
};

function crash(id) {
  nodes[id] = null;
  syncs = syncs.filter((sync) => sync.id !== id);
  network = network.filter(({ to }) => to !== id);
  slowDisks.delete(id);
}

function restart(id) {
  crash(id);
  const directory = join(root, String(id));
  fs.mkdirSync(directory, { recursive: true });
  const storage = new Storage(directory);
  const transmit = (to, message) => network.push({ to, message: structuredClone(message) });
  nodes[id] = new Replica({ id, size: 3, storage, transmit, now: () => time, snapshotEvery: 8 });
}

/** Restarts a node that has lost its unsynced writes, except for their first `tornBytes`. */
function losePower(id, tornBytes = 0) {
  for (const [path, size] of durableBytes)
    if (ownerOf(path) === id && fs.existsSync(path) && fs.statSync(path).size > size)
      fs.truncateSync(path, size + tornBytes);
  restart(id);
}

function step(id, action) {
  try {
    if (nodes[id]) action(nodes[id]);
  } catch (error) {
    if (!(error instanceof Crash)) throw error;
    crash(id);
  }
}

const deliver = ({ to, message }) => step(to, (node) => node.receive(message));

/** Delivers messages and completes syncs until none is left. */
function settle() {
  for (;;) {
    while (network.length > 0) {
      const packet = network.shift();
      if (group.includes(packet.to) && group.includes(packet.message.from)) deliver(packet);
    }
    const position = syncs.findIndex(({ id }) => !slowDisks.has(id));
    if (position < 0) return;
    const [{ id, path, size, done }] = syncs.splice(position, 1);
    durableBytes.set(path, Math.max(size, durableBytes.get(path)));
    step(id, () => done(null));
  }
}

/** Lets up to `ms` pass. Returns whether `isDone` has become true. */
function run(ms, isDone = () => false) {
  for (const end = time + ms; time < end && !isDone();) {
    time += TICK_MS;
    for (const id of ALL) step(id, (node) => node.tick());
    settle();
  }
  return isDone();
}

const findLeader = () => group.find((id) => nodes[id]?.isLeading);

/** Changes the partition, and waits until it has a stable leader. */
function connect(ids) {
  group = ids;
  run(2000);
  assert.notEqual(findLeader(), undefined, 'The election did not finish.');
}

/** Returns an object that stays empty until the response arrives. */
function request(id, kind, value) {
  const response = {};
  const command = { kind, key: 'k', value, requestId: value };
  nodes[id].request(command, (body) => Object.assign(response, body));
  settle();
  return response;
}

const isOk = (response) => 'value' in response;
const write = (value) => assert(isOk(request(findLeader(), 'append', value)));

function judge(read, expected) {
  if ((read.value ?? '').split(expected).length === 2) return null;
  const actual = JSON.stringify(read.value);
  return `A read returns ${actual}, but must contain the acknowledged append "${expected}" once.`;
}

function check(ids, expected) {
  connect(ids);
  const read = request(findLeader(), 'get');
  assert(isOk(read), 'The read did not return.');
  return judge(read, expected);
}

/** Node 0 leads epoch 1 when a scenario starts. */
const scenarios = {
  1() {
    write('c');
    group = [1, 2];
    request(0, 'append', 'a');
    connect([1, 2]);
    write('b');
    connect(ALL);
    restart(0);
    connect(ALL);
    return check([0, 2], 'b');
  },
  2() {
    connect([0, 1]);
    write('a');
    crashesAfterEpochs = (id, { currentEpoch }) => id === 2 && currentEpoch > 1;
    group = [1, 2];
    assert(run(2000, () => !nodes[2]));
    restart(2);
    return check([0, 2], 'a');
  },
  3() {
    // The client misses the first response, and retries after a restart of the leader.
    write('a');
    for (let count = 0; count < 8; count++) write(String(count));
    restart(0);
    connect(ALL);
    write('a');
    return check(ALL, 'a');
  },
  4() {
    // The last acknowledgements before a partition arrive 250 ms late.
    nodes[0].tick();
    network.splice(0).forEach(deliver);
    const delayed = network.splice(0);
    group = [1, 2];
    run(250);
    delayed.forEach(deliver);
    assert(run(2000, () => findLeader() !== undefined));
    write('a');
    const read = request(0, 'get');
    return isOk(read) ? judge(read, 'a') : null;
  },
  5() {
    for (let count = 0; count < 80; count++) write(`${count}.`);
    write('a');
    ALL.forEach(restart);
    return check(ALL, 'a');
  },
  6() {
    connect([0, 1]);
    slowDisks.add(1);
    const response = request(0, 'append', 'a');
    run(TICK_MS);
    losePower(1);
    return isOk(response) ? check([1, 2], 'a') : null;
  },
  7() {
    write('a');
    restart(0);
    crashesAfterEpochs = (id, { acceptedEpoch }) => id === 0 && acceptedEpoch > 1;
    assert(run(2000, () => !nodes[0]));
    restart(0);
    if (run(60_000, () => findLeader() !== undefined)) return check(ALL, 'a');
    return 'All nodes are up and connected, but none has served a client for a minute.';
  },
  8() {
    connect([0, 1]);
    slowDisks.add(1);
    request(0, 'append', 'x');
    losePower(1, 20);
    connect([0, 1]);
    write('a');
    restart(1);
    return check([1, 2], 'a');
  },
};

// Without a runner, the script prints the outcome and exits with code 1 on a violation.
process.send ??= ({ outcome }) => {
  print(outcome?.message ?? 'No violation.');
  process.exitCode = outcome ? 1 : 0;
};

ALL.forEach(restart);
connect(ALL);
assert.equal(findLeader(), 0);
await prove(scenarios[change]);

// Runs three replicas in this process, on real files. Messages may be lost or delayed, but each
// link keeps their order, as TCP does.

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { Replica } from '../registry/paxos.mjs';
import { Storage } from '../registry/storage.mjs';
import { change, prove } from './support.mjs';

const ALL = [0, 1, 2];
const directories = ALL.map(() => fs.mkdtempSync(join(process.env.SERVICE, 'registry-')));
const nodes = [];
const network = [];
const syncedSizes = new Map();

fs.fsyncSync = fs.fdatasyncSync = (file) => {
  const { ino, size } = fs.fstatSync(file);
  syncedSizes.set(ino, size);
};

function restart(id) {
  const storage = new Storage(directories[id]);
  const transmit = (to, message) => network.push({ to, ...structuredClone(message) });
  nodes[id] = new Replica({ id, storage, transmit, resetElectionTimer() {} });
}

function losePower(id) {
  const log = join(directories[id], 'acceptor.jsonl');
  fs.truncateSync(log, syncedSizes.get(fs.statSync(log).ino));
  restart(id);
}

/** Runs `action` on the first node of a partition, and delivers messages only within it. */
function within(group, action) {
  action(nodes[group[0]]);
  while (network.length > 0) {
    const message = network.shift();
    if (group.includes(message.to)) nodes[message.to].receive(message);
  }
}

/** Returns an object that stays empty until the response arrives. */
function request(group, command) {
  const response = {};
  within(group, (node) => node.request(command, (body) => Object.assign(response, body)));
  return response;
}

const elect = (group) => within(group, (node) => node.campaign());
const tick = (group) => within(group, (node) => node.tick());
const get = (group) => request(group, { op: 'get', key: 'k' });
const append = (group, value) => request(group, { op: 'append', key: 'k', id: value, value });

function write(group, letters) {
  for (const letter of letters) assert(append(group, letter).ok);
  tick(group);
}

function check({ error, value }, expected) {
  assert(error || value !== undefined, 'The read did not return.');
  if (error || value === expected) return null;
  return `A read returns ${JSON.stringify(value)}, but the responses to writes imply "${expected}".`;
}

/** Node 0 is the leader when a scenario starts. */
const scenarios = {
  recovery() {
    append([0], 'a');
    elect([1, 2]);
    write([1, 2], 'b');
    tick([0, 2]);
    elect([0, 2]);
    return check(get([0, 2]), 'b');
  },
  commit() {
    append([0], 'a');
    elect([1, 2]);
    write([1, 2], 'b');
    tick([1, 0, 2]);
    elect([0, 2]);
    return check(get([0, 2]), 'b');
  },
  'read-round'() {
    write(ALL, 'a');
    nodes[0].tick();
    nodes[1].receive(network.shift());
    const delayed = network.pop();
    elect([1, 2]);
    write([1, 2], 'b');
    const read = get([0]);
    nodes[0].receive(delayed);
    tick(ALL);
    return check(read, 'ab');
  },
  'step-down'() {
    write(ALL, 'a');
    const pending = append([0], 'b');
    elect([1, 0]);
    return pending.error === 'not-leader' ? check(get([1, 0]), 'a') : null;
  },
  'log-sync'() {
    write(ALL, 'a');
    ALL.forEach(losePower);
    elect(ALL);
    return check(get(ALL), 'a');
  },
  'snapshot-ids'() {
    write(ALL, 'abcdefgh');
    restart(0);
    elect(ALL);
    write(ALL, 'h');
    return check(get(ALL), 'abcdefgh');
  },
  'promise-snapshot'() {
    write([0, 1], 'abcdefgh');
    elect([2, 1]);
    return check(get([2, 1]), 'abcdefgh');
  },
  compaction() {
    elect([1, 2]);
    write([1, 2], 'abcdefgh');
    restart(2);
    return check(get([0, 2]), 'abcdefgh');
  },
};

ALL.forEach(restart);
elect(ALL);
await prove(scenarios[change]);

// Runs three replicas in this process. Each link keeps the order of its messages, as TCP does,
// and loses those in flight when it breaks. The proofs judge only the responses to clients.

import assert from 'node:assert/strict';
import { Replica } from '../views/replica.mjs';
import { change, prove } from './support.mjs';

const ALL = [0, 1, 2];
const journals = ALL.map(() => []);
const nodes = [];
let network = [];

function restart(id) {
  const persist = (record) => journals[id].push(structuredClone(record));
  const transmit = (to, message) => network.push({ to, ...structuredClone(message) });
  nodes[id] = new Replica({ id, records: journals[id], persist, transmit });
}

/** Delivers the messages in flight to one node, and breaks the links that carry any others. */
function deliverTo(id) {
  for (const message of network.splice(0)) if (message.to === id) nodes[id].receive(message);
}

/** Delivers messages within a partition until none is left. */
function settle(group) {
  while (network.length > 0) {
    const message = network.shift();
    if (group.includes(message.to)) nodes[message.to].receive(message);
  }
}

function tick(group) {
  for (const id of group) {
    nodes[id].tick();
    settle(group);
  }
}

/** Lets time pass until the first node of the partition leads. The other node is paused. */
function elect(group) {
  const { view } = nodes[group[0]];
  for (let round = 0; round < 30; round++) {
    tick(group);
    if (nodes[group[0]].isLeading && nodes[group[0]].view > view) return;
  }
  assert.fail('The view change did not finish.');
}

function timeOut(id) {
  while (nodes[id].status === 'normal') nodes[id].tick();
}

/** Node 1 starts view 1 with the vote of node 2, but its startView messages are lost. */
function electWithoutStartView() {
  timeOut(1);
  deliverTo(2);
  deliverTo(1);
  network = [];
  assert(nodes[1].isLeading);
}

/** Returns an object that stays empty until the response arrives. */
function request(id, kind, value) {
  const response = {};
  const operation = { kind, key: 'k', value, requestId: value };
  nodes[id].request(operation, (body) => Object.assign(response, body));
  return response;
}

function append(group, value) {
  const response = request(group[0], 'append', value);
  settle(group);
  return response;
}

const isOk = (response) => 'value' in response;
const write = (group, value) => assert(isOk(append(group, value)));

function check(group, expected) {
  const read = request(group[0], 'get');
  settle(group);
  assert(isOk(read), 'The read did not return.');
  if ((read.value ?? '').split(expected).length === 2) return null;
  const actual = JSON.stringify(read.value);
  return `A read returns ${actual}, but must contain the acknowledged append "${expected}" once.`;
}

/** Leaves uncommitted writes on node 0 while view 1 commits "b". Returns their responses. */
function diverge(...values) {
  const responses = values.map((value) => append([0], value));
  elect([1, 2]);
  write([1, 2], 'b');
  return responses;
}

/** Node 0 is the primary when a scenario starts. */
const scenarios = {
  'longest-log'() {
    diverge('x', 'y');
    elect([2, 0]);
    return check([2, 0], 'b');
  },
  'tie-break'() {
    write([0, 2], 'a');
    elect([1, 2]);
    return check([1, 2], 'a');
  },
  'unsaved-view'() {
    electWithoutStartView();
    restart(2);
    return isOk(append([0, 2], 'a')) ? check([1, 2], 'a') : null;
  },
  'early-truncation'() {
    write([0, 2], 'a');
    electWithoutStartView();
    nodes[1].tick();
    deliverTo(2);
    elect([2, 0]);
    return check([2, 0], 'a');
  },
  'restart-status'() {
    write([0, 2], 'a');
    timeOut(1);
    network = [];
    restart(1);
    tick([1, 2]);
    return check([1, 2], 'a');
  },
  'stale-votes'() {
    elect([1, 2]);
    elect([2, 0]);
    elect([0, 1]);
    write([0, 2], 'a');
    elect([1, 2]);
    return check([1, 2], 'a');
  },
  'stale-waiters'() {
    const [response] = diverge('a');
    tick(ALL);
    return check([1, 2], isOk(response) ? 'a' : 'b');
  },
  'kept-suffix'() {
    diverge('a');
    tick(ALL);
    elect([2, 0]);
    elect([0, 1]);
    return check([0, 1], 'b');
  },
  'journal-replay'() {
    diverge('a');
    tick(ALL);
    restart(0);
    write([1, 0, 2], 'c');
    elect([2, 0]);
    elect([0, 1]);
    return check([0, 1], 'b');
  },
  'request-table'() {
    request(0, 'append', 'a');
    deliverTo(1);
    elect([1, 2]);
    write([1, 2], 'a');
    return check([1, 2], 'a');
  },
};

// Without a runner, the script prints the outcome and exits with code 1 on a violation.
process.send ??= ({ outcome }) => {
  console.log(outcome?.message ?? 'No violation.');
  process.exitCode = outcome ? 1 : 0;
};

ALL.forEach(restart);
await prove(scenarios[change]);

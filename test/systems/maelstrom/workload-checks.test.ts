// Tests the transaction and Kafka workload checks, which do not use a sequential model.

import { expect, it } from 'vitest';
import { systemNamed } from '../../../src/systems/maelstrom/command-line.ts';
import type { ClientEvent } from '../../../src/systems/shared/clients.ts';
import { NODES_DIRECTORY, fixtureSystem, workloadNamed } from './nodes.ts';

/**
 * Builds a sequential history with one client per operation. An `undefined` output means that the
 * operation failed.
 */
function history(
  ...operations: (readonly [kind: string, given: object, output: unknown])[]
): ClientEvent[] {
  return operations.flatMap(([kind, args, output], process): ClientEvent[] => [
    { process, type: 'invoke', time: 2 * process, input: { kind, ...args } },
    output === undefined
      ? { process, type: 'fail', time: 2 * process + 1 }
      : { process, type: 'ok', time: 2 * process + 1, output },
  ]);
}

const checkInput = (events: ClientEvent[], hasFinalReads = false) => ({
  history: events,
  hasFinalReads,
  nodeOf: () => 'n0',
  isFinalReader: (process: number) => process === events.length / 2 - 1,
});

const txn = (steps: unknown[], result: unknown = steps) => ['txn', { txn: steps }, result] as const;
const READ = [['r', 0, null]];

it.each([
  ['read-committed', [['w', 0, 1]], [['w', 0, 1]], 1, null],
  ['read-committed', [['w', 0, 1]], undefined, 1, /aborted read/],
  [
    'read-committed',
    [
      ['w', 0, 1],
      ['w', 0, 2],
    ],
    null,
    1,
    /intermediate read.*changed that key again/,
  ],
  ['read-uncommitted', [['w', 0, 1]], undefined, 1, null],
  ['read-uncommitted', [['w', 0, 1]], null, 5, /no transaction wrote 5/],
])(
  '%s: reports a read after the writes %j only if the isolation level forbids it',
  (model, steps, result, valueRead, expectedMessage) => {
    const writes = ['txn', { txn: steps }, result === undefined ? undefined : steps] as const;
    const violation = workloadNamed('txn-rw-register', {
      'consistency-models': model,
    }).findViolation?.(checkInput(history(writes, txn(READ, [['r', 0, valueRead]]))));
    if (expectedMessage === null) expect(violation).toBeNull();
    else expect(violation?.sentence).toMatch(expectedMessage);
  },
);

const send = (msg: number, offset: number) => ['send', { key: '0', msg }, offset] as const;
const poll = (...entries: [number, number][]) =>
  ['poll', { offsets: { 0: 0 } }, { 0: entries }] as const;

it.each([
  [[send(1, 0), send(2, 1), poll([0, 1], [1, 2])], null],
  // The workload does not require a message to become visible promptly.
  [[send(1, 0), send(2, 1), poll([0, 1])], null],
  [[send(1, 0), send(2, 1), poll([1, 2])], 'lost-value'],
  [
    [send(1, 0), send(2, 1), send(3, 2), poll([0, 1], [2, 3]), poll([0, 1], [1, 2], [2, 3])],
    'lost-value',
  ],
  [[send(1, 0), send(2, 0)], 'reused-offset'],
  [[send(1, 0), poll([0, 1], [1, 1])], 'duplicate-message'],
  [[send(1, 0), poll([0, 7])], 'invented-value'],
  [[send(1, 0), send(2, 1), poll([1, 2], [0, 1])], 'disordered-offsets'],
])('kafka: classifies the history %j as %s', (operations, anomaly) => {
  const violation = workloadNamed('kafka').findViolation?.(checkInput(history(...operations)));
  expect(violation?.anomaly ?? null).toBe(anomaly);
});

const commit = (offset: number) => ['commit_offsets', { offsets: { 0: offset } }, null] as const;
const list = (offsets: object) => ['list_committed_offsets', { keys: ['0'] }, offsets] as const;

it.each([
  [[send(1, 0), poll()], 'lost-value'],
  [[commit(2), list({ 0: 2 })], null],
  [[commit(2), list({ 0: 3 })], null],
  [[commit(2), list({ 0: 4 })], 'wrong-committed-offset'],
  [[list({ 0: 2 }), commit(2), list({ 0: 2 })], 'wrong-committed-offset'],
  [[list({ 0: 0 })], null],
  [[commit(2), list({})], 'wrong-committed-offset'],
  [[commit(1), commit(2), list({ 0: 1 })], 'wrong-committed-offset'],
  [[commit(2), commit(1), list({ 0: 1 })], null],
  [[commit(2), commit(1), list({ 0: 2 })], null],
])('kafka: classifies the finished history %j as %s', (operations, anomaly) => {
  const violation = workloadNamed('kafka').findViolation?.(
    checkInput(history(...operations), true),
  );
  expect(violation?.anomaly ?? null).toBe(anomaly);
});

it('the consistency model round-trips through the system name, and an unknown one is rejected', () => {
  const options = {
    workload: 'txn-rw-register',
    flags: { 'consistency-models': 'read-committed' },
  };
  const { name } = fixtureSystem('txn.cjs', options);
  expect(systemNamed(name, NODES_DIRECTORY).name).toBe(name);
  expect(() =>
    fixtureSystem('txn.cjs', { ...options, flags: { 'consistency-models': 'eventual' } }),
  ).toThrow(/read-committed/);
});

// Tests what Maelstrom's flags generate, and the values that pass through the built-in services.

import { expect, it } from 'vitest';
import { operationsIn } from '../../../src/systems/shared/probes.ts';
import { canonicalJson, formatJson, parseJson } from '../../../src/systems/maelstrom/json.ts';
import type { Message } from '../../../src/systems/maelstrom/message.ts';
import { formatMessage, readMessage } from '../../../src/systems/maelstrom/message.ts';
import { topologyOf } from '../../../src/systems/maelstrom/topology.ts';
import { casesOf, fixtureSystem } from './nodes.ts';

it.each([
  '[9007199254740993,-9223372036854775808,18446744073709551615]',
  '{"a\\"12345678901234567890":"12345678901234567890","b":0.1234567890123456}',
])('parses and formats %s without a change', (text) => {
  expect(formatJson(parseJson(text))).toBe(text);
});

it('distinguishes large integers that round to the same double', () => {
  const [first, second] = ['9007199254740992', '9007199254740993'].map(parseJson);
  expect(canonicalJson(first)).not.toBe(canonicalJson(second));
});

it('forwards the bytes of a message, and adds an id', () => {
  const fields = '"src": "n0", "dest": "n1", "body": [1.0, 1e400, "\\u00e9"]}';
  expect(formatMessage(readMessage(`{${fields}\r`) as Message, 7)).toBe(`{"id":7,${fields}`);
});

it.each([
  ['grid', { a: 'db', b: 'eca', c: 'b', d: 'ae', e: 'bd' }],
  ['line', { a: 'b', b: 'ac', c: 'bd', d: 'ce', e: 'd' }],
  ['tree3', { a: 'bcd', b: 'ae', c: 'a', d: 'a', e: 'b' }],
  ['total', { a: 'bcde', b: 'acde', c: 'abde', d: 'abce', e: 'abcd' }],
] as const)('builds the topology %s', (name, expected) => {
  const lists = Object.entries(topologyOf(name, [...'abcde']));
  expect(Object.fromEntries(lists.map(([node, list]) => [node, list.join('')]))).toEqual(expected);
});

it('generates every shape of transaction within the limits of the flags', async () => {
  const flags = {
    rate: '100',
    concurrency: '3n',
    'max-txn-length': '3',
    'max-writes-per-key': '5',
  };
  const scenario = (
    await casesOf(fixtureSystem('txn.cjs', { workload: 'txn-rw-register', flags }))
  )(0);
  const transactions = operationsIn(scenario).map(({ txn }) => txn as [string, number, unknown][]);
  const shapes = new Set(transactions.map((steps) => steps.map(([action]) => action).join('')));
  expect(shapes.size).toBe(2 + 4 + 8);
  const writes = transactions.flat().filter(([action]) => action === 'w');
  const counts = writes.map(([, key]) => writes.filter((write) => write[1] === key).length);
  expect(Math.max(...counts)).toBe(5);
  expect(new Set(writes.map(([, , value]) => value)).size).toBe(writes.length);
  expect(scenario.clients).toHaveLength(9);
});

it('alternates partitions and healthy periods at the nemesis interval', async () => {
  const flags = { 'time-limit': '300', 'nemesis-interval': '3' };
  const { faults } = (await casesOf(fixtureSystem('txn.cjs', { nemesis: ['partition'], flags })))(
    0,
  );
  expect(Math.abs(faults.length - 300 / 6)).toBeLessThan(8);
  expect(
    faults.every(({ atMs, forMs }, nth) => atMs + forMs <= (faults[nth + 1]?.atMs ?? Infinity)),
  ).toBe(true);
});

it('every sixth short case belongs to the swarm, and has the requested faults', async () => {
  const caseAt = await casesOf(fixtureSystem('txn.cjs', { nemesis: ['partition'] }));
  const faults = [6, 12, 18, 24].flatMap((index) => caseAt(index).faults);
  expect([6, 7].map((index) => caseAt(index).clients[0]?.oneShot)).toEqual([true, undefined]);
  // Other cases have at most eight faults.
  expect(faults.length).toBeGreaterThan(4 * 8);
  expect(new Set(faults.map(({ kind }) => kind))).toEqual(new Set(['partition']));
});

it('short cases isolate the leader while messages overtake each other, as the bugs of Raft need', async () => {
  const caseAt = await casesOf(fixtureSystem('raft.cjs', { nemesis: ['partition'] }));
  const partitions = Array.from({ length: 30 }, (_, nth) => caseAt(1 + nth))
    .filter(({ noise }) => (noise?.delayMsMax ?? 0) >= 50)
    .flatMap(({ faults }) => faults.filter(({ forMs }) => forMs > 300));
  expect(partitions).toContainEqual(
    expect.objectContaining({ shape: { kind: 'isolate', target: 'leader' } }),
  );
});

it('the nemesis `duplicate` repeats messages in cases that write and read', async () => {
  const caseAt = await casesOf(fixtureSystem('primary.py', { nemesis: ['duplicate'] }));
  const kinds = Array.from({ length: 10 }, (_, index) => caseAt(index))
    .filter(
      ({ noise, faults }) =>
        noise?.duplicatePerMille || faults.some(({ kind }) => kind === 'duplicate'),
    )
    .flatMap(operationsIn)
    .map(({ kind }) => kind);
  expect(kinds).toEqual(expect.arrayContaining(['put', 'get']));
});

// Tests the fields with which the parts of a scenario refer to events and to each other.

import { expect, it } from 'vitest';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import { defineSystem, fc } from '../../../src/index.ts';
import { SERVER_FAULTS } from '../../../src/lab/faults/server-faults.ts';
import { describeFault } from '../../../src/lab/narrative/descriptions.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { remapReplicas } from '../../../src/lab/shrink/replicas.ts';

const TIMING = { atMs: 0, forMs: 10 };
const crash = (fields: object): object => ({ kind: 'crash', target: 0, ...TIMING, ...fields });
const ends = (fault: string): object => ({ event: 'ends', fault, nth: 1 });

function parse(faults: object[], fields = {}, format = 'linlab/system-scenario@1'): Scenario {
  const clients = [{ operations: [{ operation: { kind: 'get', key: 'x' }, ...fields }] }];
  return parseScenario(JSON.stringify({ format, replicas: 3, clients, faults }), 's.json');
}

const FAULTS = [
  { kind: 'partition', id: 'a', shape: { kind: 'link', target: 'follower', peer: 1 }, ...TIMING },
  {
    kind: 'drop',
    connections: 'reset',
    most: 1,
    perMille: 1000,
    only: { target: 'event', direction: 'in' },
    after: ends('a'),
    ...TIMING,
  },
  crash({
    target: 'event',
    after: { event: 'changes', field: 'role', nth: 2, replica: 1, to: { 'a"b': [1] } },
  }),
];

it('a scenario with references survives formatting and parsing', () => {
  const scenario = parse(FAULTS, { node: 'event', after: ends('a') });
  expect(scenario.faults).toEqual(FAULTS);
  expect(parseScenario(formatScenario(scenario), 's.json')).toEqual(scenario);
});

it('descriptions name the links, targets and events', () => {
  expect(
    parse(FAULTS).faults.map((fault) => describeFault({ faults: SERVER_FAULTS }, fault)),
  ).toEqual([
    'the link between a follower and r1 is cut (the fault "a"), from 0 to 10 ms',
    `the next message to the event's node is lost, and its connection is reset for 10 ms, when the fault "a" ends`,
    expect.stringContaining(
      'when the field role of r1 changes to {"a\\"b":[1]} for the second time',
    ),
  ]);
});

it('renumbering changes the peer of a link, the replica of a change and the node of an operation', () => {
  const mapping = { has: () => true, name: (id: number) => (id + 1) % 3 };
  expect(remapReplicas(parse(FAULTS, { node: 1 }), mapping, SERVER_FAULTS)).toMatchObject({
    faults: [{ shape: { peer: 2 } }, {}, { after: { replica: 2 } }],
    clients: [{ operations: [{ node: 2 }] }],
  });
});

it.each<[string, object[], object?]>([
  [
    'faults.1.id: expected an `id` that no other fault has',
    [crash({ id: 'a' }), crash({ id: 'a' })],
  ],
  ['faults.0.after.fault: expected the `id` of a fault', [crash({ after: ends('a') })]],
  [
    'does not wait for this one',
    [crash({ id: 'a', after: ends('b') }), crash({ id: 'b', after: ends('a') })],
  ],
  [
    'faults.0.target: expected a target other than event, because there is no `after`',
    [crash({ target: 'event' })],
  ],
  ['the event answers has no node', [], { node: 'event', after: { event: 'answers', nth: 1 } }],
  [
    'the fault "a" has no target',
    [{ kind: 'idle', id: 'a', ...TIMING }],
    { node: 'event', after: ends('a') },
  ],
  ['operations.0.node: expected a replica index less than', [], { node: 3 }],
])('a file is refused with: %s', (message, faults, fields) => {
  expect(() => parse(faults, fields)).toThrow(message);
});

const SERVER_FIELDS: [string, object[], object?][] = [
  ['faults.0.target', [crash({ target: 'follower' })]],
  ['faults.0.after.event', [crash({ after: { event: 'changes', field: 'role', nth: 1 } })]],
  ['faults.0.connections', [{ kind: 'drop', connections: 'reset', perMille: 1000, ...TIMING }]],
  ['clients.0.operations.0.node', [], { node: 'leader' }],
];

it.each(SERVER_FIELDS)('kvpaxos and objects refuse %s', async (field, faults, fields) => {
  expect(() => parse(faults, fields, 'linlab/scenario@1')).toThrow(field);
  const host = await defineSystem({
    name: 'object',
    model: { name: 'anything', init: () => null, step: () => null },
    operations: { get: { key: fc.constant('x') } },
    open: () => ({}),
    perform: () => null,
  }).start('sim');
  await expect(host.execute(parse(faults, fields))).rejects.toThrow(`${field}: expected`);
  await host.stop();
});

// Tests how the plan aims at background work, without starting any server.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { defineSystem, fresh, resultOf } from '../../../src/index.ts';
import { DEFAULT_LIMITS } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../../src/lab/generate/generate.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import { observe } from '../../../src/lab/plan/observation.ts';
import { plannerFor } from '../../../src/lab/plan/prepare.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../../../src/lab/run/outcome.ts';
import { operationsIn } from '../../../src/systems/shared/probes.ts';

const [QUEUE, BANK, WORKER] = [0, 1, 2];
const node = { entry: 'server.mjs' };

const sends = (site: string, peer: number, label: string, timesMs: number[]) => ({
  replica: WORKER,
  call: 'send' as const,
  stack: [site],
  timesMs,
  requests: timesMs.map(() => ({ peer, label })),
});

/** The worker polls every 250 ms, and its third poll finds a job. */
const OUTCOME: RunOutcome = {
  ...EMPTY_OUTCOME,
  virtualMs: 3000,
  waitedMs: 5000,
  nodeNames: ['n0', 'bank0', 'worker0'],
  activity: {
    calls: [
      sends(
        'worker.mjs:1',
        QUEUE,
        'POST /take',
        Array.from({ length: 32 }, (_, nth) => 250 * (nth + 1)),
      ),
      sends('worker.mjs:2', BANK, 'POST /charge', [752]),
    ],
    timers: [
      { place: 'bank.mjs:1', ms: 500, hasFired: true },
      { place: 'worker.mjs:2', ms: 800, hasFired: true, isSignal: true },
      { place: 'pool.mjs:1', ms: 10_000, hasFired: false },
    ],
    unobserved: [],
  },
};

const CANCEL = { kind: 'cancel', id: { $result: 'place', path: 'id' } };
const PROBE = { clients: [{ operations: [{ operation: CANCEL }] }], faults: [] } as never;

/** Three orders are placed, and the worker then makes the request `text` to the bank. */
function withOrders(text: string): RunOutcome {
  const history = [41, 7, 1].flatMap((id, nth) => [
    { type: 'invoke', process: 0, time: 600 + 10 * nth, input: { kind: 'place' } },
    { type: 'ok', process: 0, time: 605 + 10 * nth, output: { id } },
  ]);
  const [poll, charge] = OUTCOME.activity?.calls ?? [];
  const requests = [{ peer: BANK, label: 'POST /charge', text }];
  const calls = [poll, { ...charge, requests }];
  return { ...OUTCOME, history, activity: { ...OUTCOME.activity, calls } } as never;
}

async function plannedCases(name: string, changes = {}, outcome = OUTCOME) {
  const system = defineSystem({
    name: 'shop',
    node,
    roles: { bank: { node }, worker: { node } },
    operations: { place: { cart: fresh() }, cancel: { id: resultOf('place', 'id') } },
    perform: () => null,
    faults: ['crash', 'partition'],
    rules: { holds: () => true },
    ...changes,
  });
  const settings = await generatorSettingsFor(system, 'sim', 3);
  const request = { system, host: 'sim', seed: 1, guarantees: ['linearizable'] } as const;
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...settings });
  const planner = plannerFor(request, generator, 0);
  if (planner === null) throw new Error('the campaign has no planner');
  return Array.from({ length: 30 }).flatMap(() => {
    for (let due = planner.due; due; due = planner.due)
      planner.learn(due[0], observe(PROBE, outcome));
    const { family, entry } = planner.next();
    return family === name && entry ? { ...entry, ...entry.scenario(null) } : [];
  });
}

const plannedPoints = (changes = {}, outcome = OUTCOME) => plannedCases('points', changes, outcome);

it('a probe ends with a workflow that no later step cancels', async () => {
  const [probe] = await plannedPoints();
  const kinds = probe && operationsIn(probe).map(({ kind }) => kind);
  // The last write is the follow-up of every probe.
  expect(kinds).toEqual([
    'place',
    'cancel',
    'place',
    'cancel',
    'place',
    'cancel',
    'place',
    'place',
  ]);
});

it("a job's call to a service comes first, and a rival acts while its outcome is unknown", async () => {
  const first = (await plannedPoints()).slice(2, 6);
  expect(first.map(({ place, fault, clients }) => [place, fault, clients.length])).toEqual(
    [
      ['crash', 1],
      ['one lost request', 2],
      ['reset for 300 ms', 2],
      ['silent for 960 ms', 2],
    ].map((rest) => ['worker0 → bank0: POST /charge, in the background', ...rest]),
  );
});

it('a crash interrupts the poll that found work', async () => {
  const crash = (await plannedPoints()).find(({ place }) => place.includes('POST /take'));
  expect(crash?.faults).toMatchObject([{ kind: 'crash', atMs: 500, point: { nth: 2 } }]);
});

it.each([
  ['client-link', ['partition', 'client-link'], { kind: 'client-link', point: { node: QUEUE } }],
  ['partitions alone', ['partition'], { kind: 'partition', point: { node: BANK } }],
])('with %s, a replica loses an answer and gets a second write', async (_, faults, fault) => {
  const calls = [
    { ...sends('replica.mjs:1', BANK, '', [41]), replica: QUEUE },
    { ...sends('bank.mjs:1', QUEUE, '', [42]), replica: BANK, requests: [null] },
  ];
  const outcome = { ...OUTCOME, activity: { calls, timers: [], unobserved: [] } };
  const points = await plannedPoints({ faults, operations: { add: { item: fresh() } } }, outcome);
  expect(points).toContainEqual(
    expect.objectContaining({
      fault: 'reset for 300 ms',
      faults: [expect.objectContaining({ ...fault, point: expect.objectContaining(fault.point) })],
      clients: [expect.anything(), expect.objectContaining({ firstReplica: QUEUE })],
    }),
  );
});

it.each([
  ['a path', 'POST /charge/7 HTTP/1.1\r\nhost: bank\r\n\r\n', 1],
  ['a body, but not in a header', 'POST /charge HTTP/1.1\r\nlength: 7\r\n\r\n{"id":41}', 0],
  ['the parameters of a statement', 'update orders set n = $1 limit 1\0\u00017', 1],
  ['no part of a longer number', 'POST /charge/417', -1],
])('a rival continues the workflow whose value is in %s', async (_, text, nth) => {
  const points = await plannedPoints({}, withOrders(text));
  const { clients = [] } = points.find(({ fault }) => fault === 'reset for 300 ms') ?? {};
  const rival = clients[1]?.operations.map(({ operation }) => operation as { kind: string });
  expect(rival?.find(({ kind }) => kind === 'cancel')).toMatchObject({ id: { nth } });
});

it("a job's write is held while each kind of write is sent, dependent ones first", async () => {
  const held = await plannedCases('held writes', {}, withOrders('POST /charge/7'));
  expect(held.map(({ fault }) => fault)).toEqual(['held during cancel', 'held during place']);
  const { faults = [], clients = [] } = held[0] ?? {};
  expect(faults).toMatchObject([
    { kind: 'partition', connections: 'hold', point: { node: WORKER, stack: ['worker.mjs:2'] } },
  ]);
  const [place, cancel] = clients[0]?.operations ?? [];
  expect([place?.operation.kind, cancel?.operation.kind]).toEqual(['place', 'cancel']);
  // The write came 142 ms after its order in the probe, and can come one poll later.
  expect(cancel?.afterMs).toBeGreaterThan(142 + 250);
  expect(faults[0]?.forMs).toBeGreaterThan(cancel?.afterMs ?? Infinity);
});

it("a job's request to a service is held while a rival acts, and then lost", async () => {
  const lost = (await plannedPoints()).find(({ fault }) => fault === 'one lost request');
  const shape = { kind: 'link', target: WORKER, peer: BANK };
  expect(lost?.faults).toMatchObject([
    { id: 'held', shape, connections: 'hold', point: { stack: ['worker.mjs:2'] } },
    { shape, connections: 'reset', after: { event: 'starts', fault: 'held' }, forMs: 1 },
  ]);
  expect(lost?.clients).toHaveLength(2);
});

it('the workflows of a probe, and the later probes, have different arguments', async () => {
  const operations = { place: { seats: fc.nat() }, cancel: { id: resultOf('place', 'id') } };
  const probes = (await plannedPoints({ operations, faults: ['crash'] })).filter(
    ({ expand }) => expand,
  );
  const seats = probes.map((probe) => operationsIn(probe).flatMap((each) => each['seats'] ?? []));
  expect(new Set(seats[0]).size).toBeGreaterThan(3);
  expect(new Set(seats.map(([first]) => first)).size).toBeGreaterThan(2);
});

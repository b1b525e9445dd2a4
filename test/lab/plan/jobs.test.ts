// Tests how the plan aims at background work, without starting any server.

import { expect, it } from 'vitest';
import { DEFAULT_LIMITS, defineSystem, fresh, resultOf } from '../../../src/index.ts';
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

async function plannedPoints(changes = {}, outcome = OUTCOME) {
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
  const running = { execute: async () => EMPTY_OUTCOME, stop: async () => undefined };
  const request = { system, host: 'sim', seed: 1, guarantees: ['linearizable'] } as const;
  const generator = newGenerator({ ...DEFAULT_LIMITS, ...settings });
  const planner = await plannerFor(request, generator, running, 0);
  if (planner === null) throw new Error('the campaign has no planner');
  return Array.from({ length: 30 }).flatMap(() => {
    for (let due = planner.due; due; due = planner.due)
      planner.learn(due[0], observe({ faults: [] } as never, outcome));
    const { family, entry } = planner.next();
    return family === 'points' && entry ? { ...entry, ...entry.scenario(null) } : [];
  });
}

it('a probe ends with a workflow that no later step cancels', async () => {
  const [probe] = await plannedPoints();
  const kinds = probe && operationsIn(probe).map(({ kind }) => kind);
  // The last write is the follow-up of every probe.
  expect(kinds).toEqual(['place', 'cancel', 'place', 'cancel', 'place', 'place']);
});

it("a job's call to a service comes first, and a rival acts while it is in doubt", async () => {
  const first = (await plannedPoints()).slice(2, 5);
  expect(first.map(({ place, fault, clients }) => [place, fault, clients.length])).toEqual(
    [
      ['crash', 1],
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

// Tests the families of cases that build on storms and on the definition's own faults.

import { describe, expect, it } from 'vitest';
import type { Scenario } from '../../../src/index.ts';
import { targetOf, turnOf } from '../../../src/lab/faults/fault.ts';
import { crashedIn, plan } from './plan.ts';

describe('sequences', () => {
  const apply = () => null;
  const customFaults = { transfer: { apply }, leave: { apply, undo: apply } };
  const actionsIn = ({ faults }: Scenario) => faults.filter((fault) => fault.kind === 'custom');

  it('interrupt most actions, and send requests to every node', async () => {
    const sequences = (await plan(40, { customFaults, failoverMs: 1000 })).scenarios('actions');
    const gapsMs = sequences.flatMap((scenario) =>
      actionsIn(scenario).map(({ atMs }) => {
        const others = scenario.faults.filter((fault) => fault.kind !== 'custom' && fault.atMs > 0);
        return Math.min(...others.map((fault) => Math.abs(fault.atMs - atMs)));
      }),
    );
    expect(gapsMs.length).toBeGreaterThan(20);
    expect(gapsMs.filter((ms) => ms < 250).length).toBeGreaterThan(gapsMs.length / 2);
    for (const { clients } of sequences)
      expect(clients).toMatchObject(
        [0, 1, 2].map((firstReplica) => ({ firstReplica, oneShot: true })),
      );
  });

  it('need a custom fault', async () => {
    expect((await plan(40)).entries('actions')).toEqual([]);
  });

  it('share their actions with some rotations', { tags: 'slow' }, async () => {
    const rotations = (await plan(60, { customFaults })).scenarios('rotations');
    expect(new Set(rotations.map((each) => actionsIn(each).length > 0)).size).toBe(2);
  });

  describe('with a lasting end', { tags: 'slow' }, () => {
    async function unrecovered(options: object) {
      const { entries } = await plan(120, { customFaults, ...options });
      const dense = entries('lasting faults').filter(({ fault }) => fault === 'lasting fault');
      const lasts = ({ faults }: Scenario) => faults.some((fault) => turnOf(fault) === 0);
      const groups = [dense, entries('actions')].map((group) =>
        group.map(({ scenario }) => scenario(null)).filter(lasts),
      );
      for (const group of groups) expect(group.length).toBeGreaterThan(2);
      return groups.flat();
    }

    it('take out as many nodes as are tolerated, and need no `undo`', async () => {
      for (const { faults } of await unrecovered({
        nodes: 5,
        nodesDownMax: 5,
        toleratedFailures: 2,
      })) {
        const lasting = faults.filter((fault) => turnOf(fault) === 0);
        expect(new Set(lasting.map(targetOf)).size).toBe(2);
        expect(faults.some((fault) => fault.atMs < (lasting[0]?.atMs ?? 0))).toBe(true);
        expect(faults).not.toContainEqual(expect.objectContaining({ name: 'leave' }));
      }
    });

    it('crash no other node of a cluster that keeps its data in memory', async () => {
      for (const scenario of await unrecovered({ nodesDownMax: 1, toleratedFailures: 1 })) {
        const faults = scenario.faults.filter((fault) => turnOf(fault) === undefined);
        expect(crashedIn({ ...scenario, faults }).size).toBe(0);
      }
    });
  });
});

it('a line of `sometimes` triggers a fault on each node that prints it', async () => {
  const [first] = (await plan(40, { sometimes: { seen: /seen/ } })).scenarios('triggers');
  const triggered = first?.faults.filter(({ after }) => after !== undefined) ?? [];
  expect(triggered.map((fault) => [targetOf(fault), fault.after])).toMatchObject(
    [0, 1, 2].map((replica) => [replica, { event: 'marks', mark: 'seen', replica }]),
  );
});

it(
  'some rotations have clients that retry, and some have slow disks',
  { tags: 'slow' },
  async () => {
    const rotations = (await plan(30)).scenarios('rotations');
    const variety = (test: (scenario: Scenario) => boolean) => new Set(rotations.map(test)).size;
    expect(variety(({ clients }) => clients.some(({ oneShot }) => !oneShot))).toBe(2);
    expect(variety(({ faults }) => faults.some((fault) => 'diskMs' in fault))).toBe(2);
  },
);

it('a blackout cuts the power of all nodes while the disks of most are slow', async () => {
  const [first] = (await plan(30)).scenarios('blackouts');
  const faults = first?.faults ?? [];
  const lossMs = faults.find(({ kind }) => kind !== 'pause')?.atMs ?? 0;
  expect(faults.filter(({ atMs }) => atMs === lossMs).map(targetOf)).toEqual([0, 1, 2]);
  const slow = faults.filter((fault) => 'diskMs' in fault && fault.atMs < lossMs);
  expect(slow.filter(({ atMs, forMs }) => atMs + forMs > lossMs).length).toBeGreaterThan(1);
  expect((await plan(30, { faults: ['pause', 'crash'] })).entries('blackouts')).toEqual([]);
});

it('rotations get most of the work of replicas, and leave spares alone', async () => {
  const { cases, scenarios } = await plan(30, {
    nodes: 4,
    spares: 1,
    nodesDownMax: 4,
    faults: ['partition'],
  });
  expect(cases[3]?.family).toBe('rotations');
  expect(scenarios('rotations').length).toBeGreaterThan(cases.length / 2);
  const targets = scenarios('rotations').flatMap(({ faults }) =>
    faults.filter((fault) => !turnOf(fault)).map(targetOf),
  );
  expect(new Set(targets)).toEqual(new Set([0, 1, 2]));
});

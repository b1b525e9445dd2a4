// Tests the cases of the general generator, without starting any server.

// @module-tag sampled

import { kvModel } from 'porcupine-ts';
import { describe, expect, it } from 'vitest';
import { formatScenario, parseScenario } from '../../../src/builtin/formats.ts';
import type { Scenario } from '../../../src/index.ts';
import type { Fault } from '../../../src/lab/faults/fault.ts';
import { fc, fresh, resultOf } from '../../../src/index.ts';
import { targetOf, turnOf } from '../../../src/lab/faults/fault.ts';
import { composite, sample } from '../../../src/lab/generate/draw.ts';
import { NO_OBSERVATION } from '../../../src/lab/plan/observation.ts';
import { referencesIn } from '../../../src/lab/run/references.ts';
import { PROCESS_FAULTS } from '../../../src/systems/server/definition.ts';
import { assertSupported } from '../../../src/systems/server/run.ts';
import { operationsIn } from '../../../src/systems/shared/probes.ts';
import { runs } from '../../support/runs.ts';
import { crashedIn, node, plan } from './plan.ts';

const apply = () => null;
const customFaults = { transfer: { apply }, leave: { apply, undo: apply } };
const SINGLE = { nodes: 1, leader: undefined };
const JOBS = {
  ...SINGLE,
  model: undefined,
  rules: { holds: () => true },
  roles: { bank: { node, faults: ['partition', 'client-link'] }, worker: { node, nodes: 2 } },
  operations: {
    place: { seats: fc.integer({ min: 1, max: 9 }), cart: fresh() },
    cancel: { id: resultOf('place', 'id') },
  },
};

/** In every probe, the nodes report a role, and the first worker of an application calls the bank. */
const SEEN = {
  ...NO_OBSERVATION,
  stateFields: ['role'],
  steps: [
    {
      node: 2,
      phase: 'background',
      point: { call: 'send', stack: ['worker.mjs:2'] },
      request: { peer: 1, label: 'POST /charge' },
      atMs: 1,
      timeMs: 2,
      operations: 2,
      shape: 'place',
    },
  ],
} as const;

/** Returns cases of the generator as it is after the first probes. */
async function swarm(count: number, options: object = {}, host: 'sim' | 'live' = 'sim') {
  const { cases } = await plan(30, options, host, () =>
    'roles' in options ? SEEN : { ...SEEN, steps: [] },
  );
  const own = cases.findLast(
    ({ family, entry }) => family === 'swarm' && entry?.place !== 'an aging cluster',
  );
  const arbitrary = own?.entry && composite(own.entry.scenario);
  if (arbitrary) return Array.from({ length: count }, (_, nth) => sample(arbitrary, 1, nth));
  return (await plan(4 * count, options, host)).scenarios('swarm');
}

const faultsIn = (cases: Scenario[]) => cases.flatMap(({ faults }) => faults);
const endOf = ({ atMs, forMs }: Fault) => atMs + forMs;
const shapeOf = (fault: Fault) => ('shape' in fault ? fault.shape : undefined);
const shareOf = (cases: Scenario[], test: (each: Scenario) => boolean) =>
  cases.filter(test).length / cases.length;

/** Returns the planned time of the last request, if all requests have one. */
const lastRequestMs = ({ clients }: Scenario) =>
  Math.max(
    ...clients.map(({ oneShot, operations }) => {
      const times = operations.map(({ after, afterMs }) => (after ? Infinity : afterMs));
      return oneShot ? Math.max(...times) : times.reduce((sum, ms) => sum + ms);
    }),
  );

it('a seed fixes the cases', async () => {
  const [first, second] = [await plan(8), await plan(8)];
  expect(first.scenarios('swarm').length).toBeGreaterThan(1);
  expect(first.scenarios('swarm')).toEqual(second.scenarios('swarm'));
});

describe('every case', { tags: 'slow' }, () => {
  const everything = {
    faults: PROCESS_FAULTS,
    customFaults,
    sometimes: { seen: /seen/, so: () => true },
    state: apply,
  };

  it.each([
    ['replicas', 'sim', { ...everything, toleratedFailures: 1 }],
    ['real replicas', 'live', { ...everything, toleratedFailures: 1 }],
    [
      'five replicas with a spare',
      'sim',
      { ...everything, nodes: 6, spares: 1, toleratedFailures: 2 },
    ],
    ['one node', 'sim', { ...everything, ...SINGLE }],
    ['an application', 'sim', { ...JOBS, state: apply }],
  ] as const)('of %s is a valid scenario', async (_, host, options) => {
    for (const scenario of await swarm(runs(300), options, host)) {
      assertSupported(scenario);
      expect(parseScenario(formatScenario(scenario), 'case.json')).toEqual(scenario);
      const destructive = scenario.faults.filter(
        ({ kind }) => kind === 'wipe' || kind === 'damage',
      );
      expect(destructive.length).toBeLessThan(2);
    }
  });

  it('respects the faults of each role', async () => {
    const onBank = faultsIn(await swarm(100, JOBS)).filter((fault) => targetOf(fault) === 1);
    expect(new Set(onBank.map(({ kind }) => kind))).toEqual(new Set(['partition', 'client-link']));
  });

  it('has only short faults if the data may expire', async () => {
    const faults = faultsIn(await swarm(60, { ...SINGLE, faults: ['crash', 'pause'] }));
    const lengths = faults.filter((fault) => !('diskMs' in fault)).map(({ forMs }) => forMs);
    expect(Math.max(...lengths)).toBe(2500);
  });

  it('ends its faults before they would call `failover`', async () => {
    const options = {
      leader: undefined,
      failover: apply,
      failoverMs: 400,
      faults: ['pause', 'crash'],
    };
    const faults = faultsIn(await swarm(60, options)).filter((fault) => !('diskMs' in fault));
    expect(Math.max(...faults.map(({ forMs }) => forMs))).toBe(200);
  });

  it('loses no single message on real processes, whose namespaces could not do that', async () => {
    const drops = async (host: 'sim' | 'live') =>
      faultsIn(await swarm(40, { faults: ['drop'] }, host));
    expect((await drops('sim')).some((fault) => 'connections' in fault)).toBe(true);
    expect((await drops('live')).some((fault) => 'connections' in fault)).toBe(false);
  });

  it.each([
    [undefined, 'the built-in model', kvModel],
    [5, 'another model', { ...kvModel }],
  ])('has %s as the limit on open writes of %s', async (limit, _, model) => {
    for (const { openWritesMax } of await swarm(10, { model })) expect(openWritesMax).toBe(limit);
  });
});

describe('the cases of replicas', { tags: 'slow' }, () => {
  it.each([
    [3, 1, 'pause'],
    [5, 2, 'partition'],
  ])('on %i nodes mostly keep exactly %i out, with only %s', async (nodes, absent, kind) => {
    const rotates = ({ faults }: Scenario) => {
      const absences = faults.filter(
        (fault) => !('diskMs' in fault) && shapeOf(fault)?.kind !== 'one-way',
      );
      const countAt = (ms: number) =>
        new Set(absences.filter((fault) => fault.atMs <= ms && ms < endOf(fault)).map(targetOf))
          .size;
      return absences.length > 8 && absences.slice(4).every(({ atMs }) => countAt(atMs) === absent);
    };
    expect(shareOf(await swarm(60, { nodes, faults: [kind] }), rotates)).toBeGreaterThan(0.4);
  });

  it('differ in their faults, their length and their clients', async () => {
    const cases = await swarm(200);
    const subsets = cases.map(({ faults }) =>
      [...new Set(faults.map(({ kind }) => kind))].sort().join(),
    );
    expect(new Set(subsets).size).toBeGreaterThan(40);
    const isShort = ({ faults }: Scenario) => Math.max(...faults.map(endOf)) < 16 * 1000;
    const retries = ({ clients }: Scenario) => clients.some(({ oneShot }) => !oneShot);
    const hasSlowDisk = ({ faults }: Scenario) => faults.some((fault) => 'diskMs' in fault);
    for (const test of [isShort, retries, hasSlowDisk]) {
      expect(shareOf(cases, test), test.name).toBeGreaterThan(0.05);
      expect(shareOf(cases, test), test.name).toBeLessThan(0.6);
    }
  });

  it('connect only a minority, split three ways, and cut single links', async () => {
    const shapes = faultsIn(await swarm(200, { nodes: 5, faults: ['partition'] })).map(shapeOf);
    const splits = shapes.flatMap((shape) => (shape?.kind === 'groups' ? [shape.groups] : []));
    expect(splits.some((groups) => groups.length === 3)).toBe(true);
    expect(splits.some((groups) => groups.length === 1 && groups[0]?.length === 2)).toBe(true);
    expect(shapes.some((shape) => shape?.kind === 'link')).toBe(true);
  });

  it('use every kind of target and trigger, for faults and for operations', async () => {
    const cases = await swarm(400, { state: apply, sometimes: { seen: /seen/ } });
    const steps = cases.flatMap(({ clients }) => clients.flatMap(({ operations }) => operations));
    const events = ['answers', 'leads', 'marks', 'starts', 'ends', 'changes'];
    expect(faultsIn(cases).map(targetOf)).toEqual(
      expect.arrayContaining(['leader', 'follower', 'event']),
    );
    expect(faultsIn(cases).map(({ after }) => after?.event)).toEqual(
      expect.arrayContaining(events),
    );
    expect([...new Set(steps.map((step) => step.node))]).toEqual(
      expect.arrayContaining(['leader', 'event']),
    );
    expect(steps.some(({ after }) => after?.event === 'starts')).toBe(true);
  });

  it('interrupt most actions, and keep them in effect for different times', async () => {
    const cases = await swarm(60, { customFaults, failoverMs: 1000 });
    const actions = cases.flatMap(({ faults }) =>
      faults
        .filter(({ kind }) => kind === 'custom')
        .map(({ atMs, forMs }) => {
          const others = faults.filter(
            (fault) => fault.kind !== 'custom' && !fault.after && fault.atMs > 0,
          );
          return {
            forMs,
            isInterrupted: others.some((fault) => Math.abs(fault.atMs - atMs) < 250),
          };
        }),
    );
    expect(actions.filter(({ isInterrupted }) => isInterrupted).length).toBeGreaterThan(
      actions.length / 2,
    );
    expect(
      actions.some(({ forMs }) => forMs < 10) && actions.some(({ forMs }) => forMs > 1000),
    ).toBe(true);
  });

  it('cut the power of all nodes while disks are slow', async () => {
    const isOutage = (scenario: Scenario) => {
      const losses = scenario.faults.filter(({ kind }) => kind === 'power-loss');
      const together = losses.filter(({ atMs }) => atMs === losses[0]?.atMs);
      return together.length === 3 && scenario.faults.some((fault) => 'diskMs' in fault);
    };
    expect(
      shareOf(await swarm(300, { faults: ['pause', 'power-loss'] }), isOutage),
    ).toBeGreaterThan(0.03);
  });

  it('let a follower miss dozens of writes, and crash it when it has returned', async () => {
    const isLaggard = ({ faults, clients }: Scenario) => {
      const absence = faults.find((fault) => targetOf(fault) === 'follower' && fault.id);
      if (absence === undefined) return false;
      const missed = clients
        .flatMap(({ operations }) => operations)
        .filter(({ node, afterMs }) => node === 'leader' && afterMs < endOf(absence));
      const strikesOnReturn = (fault: Fault) =>
        fault.after?.event === 'ends' && targetOf(fault) === 'event';
      return missed.length >= 40 && faults.some(strikesOnReturn);
    };
    expect(shareOf(await swarm(300), isLaggard)).toBeGreaterThan(0.02);
  });

  describe('with a lasting end', () => {
    async function unrecovered(options: object) {
      const cases = (await swarm(60, { customFaults, ...options })).filter(({ faults }) =>
        faults.some((fault) => turnOf(fault) === 0),
      );
      expect(cases.length).toBeGreaterThan(5);
      return cases;
    }

    it('take out as many nodes as are tolerated, and need no `undo`', async () => {
      for (const { faults } of await unrecovered({
        nodes: 5,
        nodesDownMax: 5,
        toleratedFailures: 2,
      })) {
        expect(new Set(faults.filter((fault) => turnOf(fault) === 0).map(targetOf)).size).toBe(2);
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

describe('the cases of a service', { tags: 'slow' }, () => {
  it('strike seconds after the last request, and again without a request in between', async () => {
    const cases = await swarm(200, JOBS);
    const lateFaults = (scenario: Scenario) =>
      scenario.faults.filter(({ after, atMs }) => !after && atMs > lastRequestMs(scenario) + 3000);
    expect(shareOf(cases, (each) => lateFaults(each).length > 1)).toBeGreaterThan(0.04);
    expect(cases.every(({ backgroundMs }) => backgroundMs !== undefined)).toBe(true);
  });

  it('wait for the calls that a probe has seen, on every node of that role', async () => {
    const points = faultsIn(await swarm(60, JOBS)).flatMap((fault) =>
      'point' in fault && fault.point.stack ? (fault.point.node ?? targetOf(fault)) : [],
    );
    expect(new Set(points)).toEqual(new Set([2, 3]));
  });

  it('vary the arguments and the mix of operations', async () => {
    const loads = (await swarm(40, JOBS)).map(operationsIn);
    const shares = loads.map(
      (load) => load.filter(({ kind }) => kind === 'cancel').length / load.length,
    );
    expect([Math.min(...shares) < 0.1, Math.max(...shares) > 0.6]).toEqual([true, true]);
    expect(new Set(loads.flat().map((operation) => operation['seats'])).size).toBe(10);
  });

  it('let each step of a workflow outnumber all other writes in some cases', async () => {
    const step = { id: resultOf('place', 'id') };
    const operations = { ...JOBS.operations, pay: step, retry: step, rename: step };
    const cases = await swarm(100, { ...JOBS, operations });
    for (const name of ['cancel', 'pay', 'retry', 'rename']) {
      const dominates = (scenario: Scenario) => {
        const load = operationsIn(scenario);
        return load.filter(({ kind }) => kind === name).length > load.length / 2;
      };
      expect(shareOf(cases, dominates), name).toBeGreaterThan(0.04);
    }
  });

  it('continue only recent workflows in some cases, and much older ones in others', async () => {
    const oldest = (await swarm(40, JOBS))
      .map((scenario) => referencesIn(operationsIn(scenario)).map(({ nth = -1 }) => nth))
      .flatMap((positions) => (positions.length > 20 ? Math.min(...positions) : []));
    expect([Math.max(...oldest), Math.min(...oldest) < -8]).toEqual([-3, true]);
  });

  it('often lose several responses of the nodes that serve clients', async () => {
    const losesResponses = ({ faults }: Scenario) =>
      faults.filter(
        (fault) => fault.kind === 'client-link' && fault.direction === 'out' && fault.target === 0,
      ).length > 8;
    expect(shareOf(await swarm(100, JOBS), losesResponses)).toBeGreaterThan(0.12);
  });

  it('end quietly on a single node, unless its data may expire', async () => {
    const quietShare = async (faults: string[]) =>
      shareOf(await swarm(60, { ...SINGLE, faults }), ({ quietMs }) => quietMs !== undefined);
    expect(await quietShare(['crash', 'idle'])).toBeGreaterThan(0.05);
    expect(await quietShare(['crash'])).toBe(0);
  });
});

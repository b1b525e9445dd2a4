import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { FaultTools, SystemUnderTest } from '../../../src/index.ts';
import { httpSystem } from '../../../src/index.ts';
import type { Fault, Target } from '../../../src/lab/faults/fault.ts';
import { targetOf } from '../../../src/lab/faults/fault.ts';
import type { WorkloadSettings } from '../../../src/lab/generate/interpreter-types.ts';
import { generatorSettingsFor } from '../../../src/lab/generate/settings.ts';
import { stageOf } from '../../../src/lab/generate/stage.ts';
import { Durations } from '../../../src/lab/plan/durations.ts';
import type { Step } from '../../../src/lab/plan/observation.ts';
import { NO_OBSERVATION } from '../../../src/lab/plan/observation.ts';
import { Points } from '../../../src/lab/plan/points.ts';
import { OperationSequences } from '../../../src/lab/plan/sequences.ts';
import { openingTable } from '../../../src/lab/plan/opening.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { around, runOn } from '../server/fragile.ts';

/** Nodes 0 to 2 hold the data. Any other node only forwards requests to them. */
const quorum = (options: object, mode = 'safe'): SystemUnderTest =>
  httpSystem({
    name: 'quorum',
    nodes: 4,
    spares: 1,
    progressWithinMs: 2000,
    faults: ['crash'],
    node: {
      entry: new URL('./fixtures/quorum.mjs', import.meta.url),
      args({ id, port, dir, nodes }) {
        const members = nodes.slice(0, 3).map(({ url }) => url);
        return [mode, id, port, dir, ...members];
      },
    },
    operations: {
      get: { request: 'GET /{key}', answers: { 200: '{body}', 204: null } },
      put: { request: 'PUT /{key}', body: '{value}', answers: { 204: null } },
    },
    ...options,
  });

const mark = (target: Target, nth = 0): Fault => ({
  kind: 'custom',
  name: 'mark',
  target,
  atMs: 100 + 100 * nth,
  forMs: 10,
});

/** Returns the IDs of the nodes that the targets mean. `leaders` has the leader after each fault. */
async function idsOf(targets: Target[], leaders: number[], options = {}): Promise<number[]> {
  const ids: number[] = [];
  const system = quorum({
    // The simulator repeats its first run.
    setup: () => ids.splice(0),
    leader: () => leaders[ids.length] ?? leaders.at(-1),
    customFaults: { mark: { apply: ({ node }: FaultTools) => ids.push(node.id) } },
    ...options,
  });
  await runOn('sim', system, around(targets.map(mark)));
  return ids;
}

/** Returns the targets of the opening table's rows, such as `0,1` for a row that strikes two nodes. */
async function openingTargets(system: SystemUnderTest, place: string): Promise<Set<string>> {
  const settings = await generatorSettingsFor(system, 'sim', 0);
  const workload = settings.workload as WorkloadSettings;
  const table = openingTable({
    workload,
    stage: stageOf(workload, settings.replicas, ['pause']),
    pollMs: 300,
    draftOf: () => ({ seed: 1, operations: [] }) as never,
    complete: (parts) => parts as Scenario,
  });
  const rows = table.filter((row) => row.place.startsWith(place));
  return new Set(rows.map(({ scenario }) => scenario(null).faults.map(targetOf).join()));
}

describe('spares', () => {
  it('follow the members in a scenario, whichever member leads', async () => {
    expect(await idsOf([0, 1, 2, 3], [2])).toEqual([2, 0, 1, 3]);
  });

  it('are numbered like any other node unless the definition declares them', async () => {
    expect(await idsOf([0, 1, 2, 3], [2], { spares: undefined })).toEqual([2, 3, 0, 1]);
  });

  it('can be the leader later in a case', async () => {
    expect(await idsOf([1, 'leader'], [2, 3])).toEqual([0, 3]);
  });

  it('never stand in for an old leader that no fault has seen', async () => {
    expect(await idsOf([1, 'old-leader'], [0, 2])).toEqual([1, 0]);
  });

  it('must not lead at the start', async () => {
    await expect(idsOf([], [3])).rejects.toThrow('node 3 leads at the start');
  });

  it('are struck in the opening table only together with all nodes', async () => {
    expect(await openingTargets(quorum({}), 'a majority')).toEqual(new Set(['0,1']));
    expect(await openingTargets(quorum({}), 'all nodes')).toEqual(new Set(['0,1,2,3']));
    expect(await openingTargets(quorum({ spares: 3 }), 'each role')).toEqual(new Set(['leader']));
  });

  it('leave a planned point to the follower that reaches it later', async () => {
    const { workload: given } = await generatorSettingsFor(quorum({ leader: () => 0 }), 'sim', 0);
    const workload = given as WorkloadSettings;
    const settings = {
      stage: stageOf(workload, 4, ['crash']),
      sequences: new OperationSequences(workload.operations, 0),
      settles: false,
      onCappedOutage: () => undefined,
      onDurations: () => undefined,
      nameOf: (node: number) => `n${String(node)}`,
      scenarioOf: () => around([]),
    };
    const point = { call: 'write', stack: ['log.js:1'] } as const;
    const steps = [3, 1].map((node): Step => ({
      node,
      point,
      phase: 'operation',
      atMs: 1,
      timeMs: 2,
      operations: 1,
      shape: 'put',
    }));
    const points = new Points(settings, new Durations(NO_OBSERVATION, NO_OBSERVATION, false));
    const entries = points.entriesFor(around([]), { ...NO_OBSERVATION, steps });
    expect(new Set(entries.map(({ place }) => place.split(':')[0]))).toEqual(new Set(['n1']));
  });

  it('do not hide that a cluster needs every member', async () => {
    const turns = [1, 2, 3, 0].map((target, nth): Fault => ({
      kind: 'crash',
      target,
      turn: nth + 1,
      atMs: 0,
      forMs: 0,
    }));
    const { outcome } = await runOn('sim', quorum({}, 'unanimous'), around(turns));
    expect(outcome.undecided).toContain('whenever one of its 3 nodes was out');
  });

  it('do not raise the number of nodes that may be damaged', async () => {
    const faults = [1, 2].map((target): Fault => ({
      kind: 'damage',
      target,
      atMs: 100 * target,
      forMs: 10,
    }));
    const { outcome } = await runOn(
      'sim',
      quorum({ nodes: 5, spares: 2 }, 'exits'),
      around(faults),
    );
    expect(outcome.faultPeriods.map(({ replica }) => replica)).toEqual([1]);
  });

  it('get new real processes after a custom fault, and only then', { tags: 'search' }, async () => {
    const setup = vi.fn();
    const system = quorum({ setup, customFaults: { mark: { apply: () => undefined } } });
    const running = await system.start('live');
    onTestFinished(() => running.stop());
    const clusters: number[] = [];
    for (const faults of [[], [mark(0)], []]) {
      await running.execute({ ...around(faults), replicas: 4 });
      clusters.push(setup.mock.calls.length);
    }
    expect(clusters).toEqual([1, 1, 2]);
  });

  it.for<[object, string]>([
    [{ spares: [3] }, '`spares` must be a non-negative integer'],
    [{ spares: 4 }, '`spares` is 4, but must be less than `nodes`'],
    [{ toleratedFailures: 3 }, 'less than `nodes` minus `spares`, which is 3'],
  ])('are rejected in %j', ([options, message]) => {
    expect(() => quorum(options)).toThrow(message);
  });
});

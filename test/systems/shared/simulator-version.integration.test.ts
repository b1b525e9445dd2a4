// Fails if a change gives a scenario another trace within one version of the simulator. To accept the
// change, raise SIMULATOR_VERSION, run this file to record the new hashes, and delete the old ones.

import { kvModel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import { defineSystem, fc, fresh } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import type { SystemUnderTest } from '../../../src/lab/run/system.ts';
import type { Scenario } from '../../../src/lab/scenario/scenario.ts';
import { SIMULATOR_VERSION } from '../../../src/systems/shared/simulator-version.ts';
import { fixtureSystem } from '../maelstrom/nodes.ts';
import { scenarioOf } from '../object/scenarios.ts';
import { fragile } from '../server/fragile.ts';
import { recovering } from '../simulated/recovering.ts';
import { agents, durable, scenarioWith } from '../simulated/systems.ts';

const NOISE = { delayMsMax: 20, dropPerMille: 0, duplicatePerMille: 0, diskMsMax: 5 };
const ISOLATE = { kind: 'partition', shape: { kind: 'isolate', target: 0 } };

/** Two clients write and read while each fault lasts for 100 ms, one after the other. */
function workload(
  write: object,
  read: object,
  replicas: number,
  faults: readonly object[],
): Scenario {
  const client = (name: string) =>
    Array.from({ length: 8 }, (_, nth) => {
      const operation = nth % 2 === 0 ? { ...write, value: name + String(nth) } : read;
      return [70, operation as { kind: string }] as const;
    });
  return scenarioOf([client('a'), client('b')], {
    replicas,
    noise: NOISE,
    faults: faults.map((fault, nth) => ({ ...fault, atMs: 80 + 200 * nth, forMs: 100 })) as never,
  });
}

const PUT = { kind: 'put', key: 'x' };
const GET = { kind: 'get', key: 'x' };
const on = (kind: string) => ({ kind, target: 0 });

const register = () =>
  defineSystem({
    name: 'register',
    model: kvModel,
    operations: { put: { key: fc.constant('x'), value: fresh() }, get: { key: fc.constant('x') } },
    open: () => new Map<string, unknown>(),
    async perform(values: Map<string, unknown>, { kind, key, value }: Record<string, string>) {
      await new Promise((resume) => setTimeout(resume, 10 * Math.random()));
      return kind === 'put'
        ? void values.set(String(key), value)
        : (values.get(String(key)) ?? null);
    },
  } as never);

const CASES: Record<string, () => readonly [SystemUnderTest, Scenario]> = {
  http: () => [fragile('deaf', { nodes: 2 }), workload(PUT, GET, 2, [on('pause'), on('crash')])],
  files: () => [
    durable('none'),
    workload({ kind: 'append', key: 'x' }, GET, 1, [on('disk-full'), on('power-loss'), on('tear')]),
  ],
  recovery: () => [recovering('plain'), workload(PUT, GET, 2, [ISOLATE, on('crash')])],
  zeromq: () => [
    agents(),
    scenarioWith(
      [
        { kind: 'call', path: 'pull', node: 1 },
        { kind: 'call', path: 'heartbeat', node: 0 },
      ],
      { replicas: 2, noise: NOISE, zeromqThreadMs: 1 },
    ),
  ],
  object: () => [register(), workload(PUT, GET, 1, [])],
  maelstrom: () => [
    fixtureSystem('stale-read.cjs', { nemesis: ['partition'] }),
    workload({ kind: 'put', key: '0' }, { kind: 'get', key: '0' }, 3, [ISOLATE]),
  ],
};

it('the traces stay the same within one version of the simulator', async () => {
  const lines: string[] = [];
  for (const [name, create] of Object.entries(CASES)) {
    const [system, scenario] = create();
    const outcome = await withSystem(system, 'sim', (running) => running.execute(scenario));
    expect(outcome, name).toMatchObject({
      simulatorVersion: SIMULATOR_VERSION,
      traceHash: expect.any(String),
      history: expect.arrayContaining([expect.objectContaining({ type: 'ok' })]),
    });
    lines.push(`${name} ${String(outcome.traceHash)}\n`);
  }
  await expect(lines.join('')).toMatchFileSnapshot(`traces/${String(SIMULATOR_VERSION)}.txt`);
});

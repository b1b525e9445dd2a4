// A campaign starts no more real clusters than its cases need, and leaves none running.

import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { withHandover } from '../../../src/lab/run/handover.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { during, get, put, scenario, STORE } from '../server/store.ts';

function countingSystem(options: Partial<ProcessDefinition> = {}) {
  const counts = { starts: 0, stops: 0 };
  const system = processSystem({
    ...STORE,
    timeoutMs: 20_000,
    setup: () => void counts.starts++,
    teardown: () => void counts.stops++,
    ...options,
  });
  return { system, counts };
}

it('start claims the cluster that has probed the faults', async () => {
  const { system, counts } = countingSystem({ nodes: 2 });
  await withHandover(async () => {
    await system.impossible?.(['delay', 'tear', 'power-loss']);
    await withSystem(system, 'live', (running) => running.execute(scenario([[get()]])));
  });
  expect(counts).toEqual({ starts: 1, stops: 1 });
});

it('the cluster of a probe stops if no campaign claims it', async () => {
  const { system, counts } = countingSystem({ nodes: 2, faults: ['delay'] });
  await expect(runCampaign({ system, untilPlan: true })).rejects.toThrow('no plan to finish');
  expect(counts).toEqual({ starts: 1, stops: 1 });
  const alone = countingSystem({ nodes: 2 });
  await alone.system.impossible?.(['delay']);
  expect(alone.counts).toEqual({ starts: 1, stops: 1 });
});

const RESTART = scenario(
  [[during(0, 10, put('a')), during(40, 50, get())]],
  [{ kind: 'crash', target: 0, atMs: 20, forMs: 10 }],
);

it.each([
  ['keeps a cluster that has recovered', {}, 1],
  ['replaces a cluster that need not recover', { strict: false }, 2],
])('the case after a fault %s', async (_, options, starts) => {
  const { system, counts } = countingSystem(options);
  await withSystem(system, 'live', async (running) => {
    await running.execute(RESTART);
    await running.execute(scenario([[get()]]));
  });
  expect(counts.starts).toBe(starts);
});

it('a new cluster is kept if its first election takes more than a second', async () => {
  let electedMs: number | undefined;
  const { system, counts } = countingSystem({
    leader: () => (performance.now() > (electedMs ??= performance.now() + 1200) ? 0 : null),
  });
  await withSystem(system, 'live', (running) => running.execute(scenario([[get()]])));
  expect(counts.starts).toBe(1);
});

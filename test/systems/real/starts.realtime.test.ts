// A campaign starts no more real clusters than its cases need, and leaves none running.

import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { withHandover } from '../../../src/lab/run/handover.ts';
import type { ProcessDefinition } from '../../../src/systems/server/definition.ts';
import { processSystem } from '../../../src/systems/real/system.ts';
import { command, during, get, put, scenario, STORE } from '../server/store.ts';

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

const TRIAL = scenario(
  [[during(0, 10, put('a')), during(40, 50, get())]],
  [{ kind: 'crash', target: 0, atMs: 20, forMs: 10 }],
);

it.each([
  ['keeps the cluster of a trial that passes', command(), 1],
  ['replaces the cluster of a trial that fails', `rm -f {dir}/log; ${command()}`, 2],
])('the first case %s', async (_, commandLine, starts) => {
  const { system, counts } = countingSystem({ command: commandLine });
  await withSystem(system, 'live', async (running) => {
    await running.execute(TRIAL, { purpose: { kind: 'trial' } });
    await running.execute(scenario([[get()]]));
  });
  expect(counts.starts).toBe(starts);
});

it('the fault of a trial does not excuse an exit in the first case', async () => {
  const server = `http.createServer((q, s) => q.method === 'PUT' ? process.exit(3) : s.writeHead(404).end()).listen({port})`;
  const { system } = countingSystem({ command: `node -e "${server}"` });
  const trial = scenario(
    [[during(0, 10, get()), during(40, 50, get())]],
    [{ kind: 'pause', target: 0, atMs: 20, forMs: 10 }],
  );
  const { failures } = await withSystem(system, 'live', async (running) => {
    await running.execute(trial, { purpose: { kind: 'trial' } });
    return running.execute(scenario([[put('a')]]));
  });
  expect(failures[0]?.detail).toContain('No fault can explain that');
});

it('a new cluster is kept if its first election takes more than a second', async () => {
  let electedMs: number | undefined;
  const { system, counts } = countingSystem({
    leader: () => (performance.now() > (electedMs ??= performance.now() + 1200) ? 0 : null),
  });
  await withSystem(system, 'live', (running) => running.execute(scenario([[get()]])));
  expect(counts.starts).toBe(1);
});

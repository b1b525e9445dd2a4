// Tests the modules, threads and globals of simulated nodes against those of real processes.

import http from 'node:http';
import { expect, it } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { agents, runAgents, scenarioWith } from './systems.ts';

const system = agents({ entry: new URL('fixtures/runtime.mjs', import.meta.url) });

async function expectSameResults(...steps: [path: string, node: number][]) {
  const scenario = scenarioWith(
    steps.map(([path, node]) => ({ kind: 'call', path, node })),
    { replicas: 2 },
  );
  const resultsOn = async (host: 'live' | 'sim') => {
    const { history, failures, undecided } = await withSystem(system, host, (running) =>
      running.execute(scenario),
    );
    expect([failures, undecided]).toEqual([[], undefined]);
    return history.filter(({ type }) => type === 'ok').map(({ output }) => output);
  };
  const real = await resultsOn('live');
  expect(real).toHaveLength(steps.length);
  expect(await resultsOn('sim')).toEqual(real);
}

it('a change to a built-in object affects neither other nodes, later runs nor the caller', async () => {
  const { get } = http;
  await expectSameResults(
    ['patches', 0],
    ['patch', 0],
    ['patches', 1],
    ['patches', 0],
    ['patch', 1],
    ['patches', 1],
  );
  expect([http.get, 'patches' in Math, 'undeclared' in globalThis]).toEqual([get, false, false]);
  expect(http.METHODS).not.toContain('PROBE');
});

it('the adapter keeps its own change to a built-in object', async () => {
  let isFirst = true;
  const env = () => {
    if (isFirst) Object.assign(Math, { fromAdapter: 1 });
    isFirst = false;
    return {};
  };
  await agents({ env }).start('sim');
  expect(Math).toHaveProperty('fromAdapter', 1);
});

it.each([
  'writtenModules',
  'requireHooks',
  'envFile',
  'threadEvents',
  'sharedMemory',
  'threadPool',
])('the action %s has the result of a real process', (action) => expectSameResults([action, 0]));

it.each([
  ['crash', 2],
  ['pause', 4],
])('a %s stops the worker threads too', async (kind, ticks) => {
  const faults = [{ kind, target: 0, atMs: 250, forMs: 1000 }];
  const { results } = await runAgents(
    [
      [0, 'ticker'],
      [1400, 'ticks'],
    ],
    { faults },
    system,
  );
  expect(results[1]).toBe(ticks);
});

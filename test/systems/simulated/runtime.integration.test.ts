// Tests the modules, threads and globals of simulated nodes against those of real processes.

import http from 'node:http';
import { expect, it } from 'vitest';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { agents, runAgents, scenarioWith } from './systems.ts';
import { sampleOf } from '../../support/runs.ts';

const modules = `${import.meta.dirname}/fixtures/modules`;
const system = agents({
  entry: new URL('fixtures/runtime.mjs', import.meta.url),
  env: ({ id }: { id: number }) =>
    id === 1
      ? { TZ: 'America/Lima' }
      : { NODE_PATH: modules, NODE_OPTIONS: `--no-deprecation -r "${modules}/preload.cjs"` },
});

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

it('a change that a node later undoes does not affect other nodes', () =>
  expectSameResults(['borrow', 0], ['isBorrowed', 1]));

it('a change that a node undoes during its start does not fail the start of another', async () => {
  const entry = new URL('fixtures/borrowing-start.mjs', import.meta.url);
  const { results } = await runAgents([[0, 'pid']], {}, agents({ entry }));
  expect(results).toEqual([null]);
});

it('a node does not see the global variables of the caller', async () => {
  const { cachedClient } = Object.assign(globalThis, { cachedClient: ['caller'] });
  await expectSameResults(['singleton', 0], ['singleton', 1], ['singleton', 0]);
  expect(cachedClient).toEqual(['caller']);
  expect(Object.getOwnPropertyDescriptor(globalThis, 'cachedClient')?.value).toBe(cachedClient);
});

it('each node has the time zone and the home directory of its own environment', async () => {
  const hours = new Date(0).getHours();
  await expectSameResults(
    ['variables', 0],
    ['setVariables', 0],
    ['variables', 1],
    ['variables', 0],
  );
  expect(new Date(0).getHours()).toBe(hours);
});

it.each([
  [{ NODE_OPTIONS: '--max-http-header-size=99' }, '--max-http-header-size in NODE_OPTIONS'],
  [{ LC_ALL: 'fo_FO.UTF-8' }, 'another locale'],
])('the environment %j is refused', (env, name) =>
  expect(agents({ env }).start('sim')).rejects.toThrow(`uses ${name}`),
);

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

it.each(
  sampleOf([
    'compiledGlobals',
    'startupVariables',
    'globalObject',
    'processEvents',
    'timestamps',
    'writtenModules',
    'requireHooks',
    'envFile',
    'threadEvents',
    'sharedMemory',
    'threadPool',
  ]),
)('the action %s has the result of a real process', { tags: 'sampled' }, (action) =>
  expectSameResults([action, 0]),
);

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

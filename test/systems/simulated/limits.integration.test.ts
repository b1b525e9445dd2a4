// Tests the behavior that a real process shows only after minutes, by chance or under another user.

import { expect, it, onTestFinished } from 'vitest';
import type { Step } from './systems.ts';
import { agents, runAgents } from './systems.ts';

it.each([
  ['startConnect', 120_000, null],
  ['startConnect', 130_000, 'ETIMEDOUT'],
  ['write', 900_000, null],
  ['write', 930_000, 'ETIMEDOUT'],
])('%s in a partition of %i ms ends with the error %s', async (action, forMs, error) => {
  const shape = { kind: 'isolate', target: 0 };
  const faults = [{ kind: 'partition', atMs: 100, forMs, shape, connections: 'hold' }];
  const steps: Step[] = [
    [0, 'connect'],
    [200, action],
    [forMs + 30_000, 'peerError'],
  ];
  expect((await runAgents(steps, { faults })).results[2]).toBe(error);
});

it.each([
  [400, null],
  [1500, 'disconnect'],
])('a pause of %i ms gives a ZeroMQ peer with heartbeats the event %s', async (forMs, event) => {
  const faults = [{ kind: 'pause', target: 1, atMs: 200, forMs }];
  const steps: Step[] = [
    [0, 'pull', 1],
    [0, 'heartbeat'],
    [3000, 'peerError'],
  ];
  expect((await runAgents(steps, { faults })).results[2]).toBe(event);
});

const observe = (traceHash: string) =>
  runAgents(
    [[0, 'observe']],
    { expected: { traceHash } },
    agents({ entry: new URL('fixtures/legacy.mjs', import.meta.url) }),
  );

it('a subscriber misses what precedes the arrival of its subscription, and alternates between peers', async () => {
  expect((await observe('another hash')).results).toEqual([expect.stringMatching(/^(?:bd|db)c$/)]);
});

it('a run that linlab 0.3.0 saved keeps its result and its trace hash', async () => {
  const traceHash = '46c55438bc671e65';
  expect(await observe(traceHash)).toMatchObject({ results: ['abc'], traceHash });
});

it.each([
  ['reuseBuffer', ['changes to a buffer that ZeroMQ may still be sending']],
  ['reuseBuffer/50', []],
])('after %s, the result notes %j', async (action, notes) => {
  const steps: Step[] = [
    [0, 'pull', 1],
    [0, action],
    [100, 'pid'],
  ];
  expect((await runAgents(steps)).activity?.unobserved).toEqual(notes);
});

it.each([
  '@d:f 200 readFileSync @d:f',
  '@d:f 400 truncateSync @d:f',
  '@d 500 unlinkSync @d:f',
  '@d 500 mkdirSync @d:g',
  '@d 300 readdirSync @d',
  '@d 600 statSync @d:f',
])('the access "%s" works for root, and is refused for another user', async (access) => {
  const { geteuid } = process;
  onTestFinished(() => void Object.assign(process, { geteuid }));
  process.geteuid = () => 0;
  const run = (text: string) => runAgents([[0, `restricted/${text}`]]);
  expect((await run(access)).results).toEqual([null]);
  process.geteuid = () => 1000;
  expect((await run(access.replace(/\d+/, '700'))).results).toEqual([null]);
  await expect(run(access)).rejects.toThrow('an access that the file permissions deny');
});

// Tests the behavior that a real process shows only after minutes, by chance or under another user.

import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import type { Step } from './systems.ts';
import { agents, sharedAgents } from './systems.ts';

const runAgents = sharedAgents();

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

it('a subscriber misses what precedes the arrival of its subscription, and alternates between peers', async () => {
  const system = agents({ entry: new URL('fixtures/late-subscriber.mjs', import.meta.url) });
  const { results } = await runAgents([[0, 'observe']], {}, system);
  expect(results).toEqual([expect.stringMatching(/^(?:bd|db)c$/)]);
});

it.each([
  ['reuseBuffer', [0, 1]],
  ['reuseBuffer/5', [0]],
])('after %s, a ZeroMQ peer receives the bytes %j', async (action, bytes) => {
  const steps: Step[] = [
    [0, 'pull', 1],
    [0, action],
    [500, 'firstBytes', 1],
  ];
  expect((await runAgents(steps, { noise: { delayMsMax: 20 } })).results[2]).toEqual(bytes);
});

it('ZeroMQ heartbeats are refused only if a receive queue stays full until they could expire', async () => {
  const readAfter = (ms: number) =>
    runAgents([
      [0, 'pull/2', 1],
      [0, 'heartbeat/5'],
      [ms, 'firstBytes', 1],
      [2000, 'peerError'],
    ]);
  expect((await readAfter(300)).results.slice(2)).toEqual([[97], null]);
  await expect(readAfter(700)).rejects.toThrow('n1 uses ZeroMQ heartbeats behind a full');
});

it('a loopback source for the address of another node is refused', () =>
  expect(
    runAgents([
      [0, 'loopbackSource'],
      [100, 'pid'],
    ]),
  ).rejects.toThrow('bound to 127.0.0.1'));

it('a context of node:vm has the virtual time and the seeded random numbers', async () => {
  const run = async () => (await runAgents<number[]>([[0, 'contextValues']])).results[0];
  const values = await run();
  expect(values.slice(0, 2).map((ms) => new Date(ms).toISOString().slice(0, 10))).toEqual([
    '2025-01-01',
    '2025-01-01',
  ]);
  expect(await run()).toEqual(values);
});

it.each([
  [['readFileSync', '#'], null],
  [['writeFileSync', '#.new', ''], null],
  [['writeFileSync', '#', ''], 'an access that the file permissions deny'],
  [['accessSync', '#', 2], 'EACCES'],
  [['unlinkSync', '#'], 'an access that the file permissions deny'],
  [['chmodSync', '#', 0o600], "chmod on another user's file"],
  [['chownSync', '@', 54_322, -1], 'fs.chown to another user'],
  [['chownSync', '@', -1, 54_322], 'fs.chown to another group'],
])('the call %j by another user ends with %s', async (call, refusal) => {
  const [{ geteuid }, folder] = [process, mkdtempSync('/tmp/linlab-owner-')];
  onTestFinished(() => {
    Object.assign(process, { geteuid });
    rmSync(folder, { recursive: true });
  });
  writeFileSync(`${folder}/file`, '');
  chmodSync(`${folder}/file`, 0o644);
  chmodSync(folder, 0o1777);
  process.geteuid = () => 54_321;
  const text = JSON.stringify(call).replace('#', `${folder}/file`);
  const outcome = await runAgents([[0, `callFs/${encodeURIComponent(text)}`]]).then(
    ({ results }) => results[0],
    String,
  );
  expect(outcome).toEqual(refusal && expect.stringContaining(refusal));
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

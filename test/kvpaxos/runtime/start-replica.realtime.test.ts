// Tests `startReplica`, which embeds a replica in the calling process.

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import type { WatchEvent } from 'linlab/client';
import { connect } from 'linlab/client';
import type { ReplicaConfig, RunningReplica } from 'linlab/replica';
import { formatMetrics, startReplica } from 'linlab/replica';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { changeCluster } from '../../../src/kvpaxos/runtime/client/admin.ts';
import { findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { bytesUsed } from './bytes-used.ts';
import { waitUntil } from './cluster-harness.ts';

let directory: string;
let config: ReplicaConfig;
const running: RunningReplica[] = [];

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  const [peer, client] = [await freePort(), await freePort()].map(
    (port) => `tcp://127.0.0.1:${String(port)}`,
  );
  const replicas = [{ id: 0, peer: peer as string, client: client as string }];
  config = {
    cluster: '00000000000000ab',
    replica: 0,
    dir: join(directory, 'r0'),
    voters: [0],
    replicas,
  };
});
afterEach(async () => {
  for (const replica of running.splice(0)) await replica.stop();
  rmSync(directory, { recursive: true });
});

async function start(...args: Parameters<typeof startReplica>): Promise<RunningReplica> {
  const replica = await startReplica(...args);
  running.push(replica);
  return replica;
}

it('an embedded replica serves clients and keeps its data across a restart', async () => {
  const first = await start(config);
  const store = await connect({ endpoints: [first.client] });
  await store.put('x', '1');
  const swap = { if: { x: '1', y: null }, set: { x: null, y: '2' } };
  expect(await store.commit(swap)).toEqual({ done: true });
  expect(await store.commit(swap)).toEqual({ done: false, values: { x: null, y: '2' } });
  await store.put('short', '1', { ttlMs: 1 });
  while ((await store.get('short')) !== null);
  await store.close();
  await first.stop();
  expect(await first.ended).toBeNull();
  const second = await start(config);
  const secondClient = await connect({ endpoints: [second.client] });
  expect(await secondClient.get('x')).toBeNull();
  expect(await secondClient.get('y')).toBe('2');
  await secondClient.close();
});

it(
  'a replica frees the memory of values recovered from disk after they are deleted',
  { tags: 'search' },
  async () => {
    const keys = Array.from({ length: 128 }, (_, nth) => String(nth));
    const value = 'x'.repeat(1 << 19);
    const frequentSnapshots = {
      ...config,
      settings: { snapshotEverySlots: keys.length, keepSlots: 1 },
    };
    const first = await start(frequentSnapshots);
    const store = await connect({ endpoints: [first.client] });
    for (const key of keys) await store.put(key, value);
    await store.close();
    await first.stop();
    const before = bytesUsed();
    const secondClient = await connect({ endpoints: [(await start(frequentSnapshots)).client] });
    const halfDataBytes = (keys.length * value.length) / 2;
    expect(await secondClient.get('0')).toBe(value);
    expect(bytesUsed() - before).toBeGreaterThan(halfDataBytes);
    await waitUntil('a new snapshot has released the deleted values', async () => {
      await Promise.all(keys.map((key) => secondClient.delete(key)));
      return bytesUsed() - before < halfDataBytes;
    });
    await secondClient.close();
  },
);

it('watch() streams changes under a prefix, resumes from a revision and stops when aborted', async () => {
  const replica = await start(config);
  const store = await connect({ endpoints: [replica.client] });
  await store.put('a/1', 'old');
  const abort = new AbortController();
  const events = store.watch('a/', { signal: abort.signal });
  const next = async (): Promise<WatchEvent | undefined> =>
    (await events.next()).value ?? undefined;
  const first = await next();
  expect(first).toMatchObject({ kind: 'state', entries: new Map([['a/1', 'old']]) });
  const writes = [
    store.append('a/1', 'er'),
    store.put('b', 'outside the prefix'),
    store.commit({ set: { 'a/1': null, 'a/2': 'new' } }),
  ];
  await Promise.all(writes);
  const second = await next();
  expect(second).toMatchObject({ kind: 'change', changes: [['a/1', 'older']] });
  const third = {
    changes: [
      ['a/1', null],
      ['a/2', 'new'],
    ],
  };
  expect(await next()).toMatchObject(third);
  const resumedWatch = store.watch('a/', { after: second?.revision ?? 0 });
  expect((await resumedWatch.next()).value).toMatchObject(third);
  const pendingEvent = next();
  abort.abort('enough');
  await expect(pendingEvent).rejects.toMatchObject({ code: 'fail', cause: 'enough' });
  await expect(store.put('a/3', '', { signal: abort.signal })).rejects.toMatchObject({
    code: 'fail',
  });
  expect(await store.get('a/3')).toBeNull();
  await store.close();
  await expect(resumedWatch.next()).rejects.toThrow('the client is closed');
});

it('the status of an embedded replica can be formatted as Prometheus metrics', async () => {
  const replica = await start(config);
  await waitUntil('the replica is the leader', () => replica.status().role === 'leader');
  expect(formatMetrics(replica.status())).toContain('\nkvpaxos_leads{replica="0"} 1\n');
});

it('a replica with an empty directory starts as a learner if the cluster has other voters', async () => {
  const replica = await start({
    ...config,
    voters: [0, 1],
    replicas: [
      ...config.replicas,
      { id: 1, peer: 'tcp://127.0.0.1:1', client: 'tcp://127.0.0.1:1' },
    ],
  });
  expect(replica.status()).toMatchObject({ role: 'learner', leader: null });
});

it('a sole initial voter founds a cluster only if every other replica is known to be empty', async () => {
  const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
  const replicas = [...config.replicas];
  for (const id of [1, 2]) replicas.push({ id, peer: await endpoint(), client: await endpoint() });
  const lines: string[] = [];
  const startOne = (replica: number): Promise<RunningReplica> =>
    start(
      { ...config, replica, replicas, dir: join(directory, `r${String(replica)}`) },
      { logger: (line) => lines.push(line) },
    );
  const first = [await startOne(0), await startOne(1), await startOne(2)];
  const endpoints = first.map(({ client }) => client);
  const store = await connect({ endpoints, timeoutMs: 60_000 });
  onTestFinished(() => store.close());
  await store.put('balance', '100');
  const admin = await findCluster(endpoints, 60_000);
  onTestFinished(() => admin.close());
  await changeCluster(admin, { kind: 'set', voters: [replicaId(1)] }, 60_000);
  for (const replica of first) await replica.stop();
  for (const name of ['r0', 'r2']) rmSync(join(directory, name), { recursive: true });

  // Two of three replicas are empty, and the one with the data is down.
  lines.length = 0;
  await startOne(2);
  const emptied = await startOne(0);
  await waitUntil('it waits', () => lines.some((line) => line.includes('may already exist')));
  expect(readdirSync(config.dir)).toEqual([]);
  await startOne(1);
  await waitUntil('it has copied the data', () => emptied.status().keys === 1);
  expect(emptied.status().role).toBe('learner');
  expect(await store.get('balance')).toBe('100');
}, 120_000);

it('startReplica keeps a file named manifest that it did not write', async () => {
  mkdirSync(config.dir);
  writeFileSync(join(config.dir, 'manifest'), 'cargo');
  await expect(start(config)).rejects.toThrow('move it away');
  expect(readFileSync(join(config.dir, 'manifest'), 'utf8')).toBe('cargo');
});

it('startReplica rejects bootstrap on a directory that already has data', async () => {
  await (await start(config, { bootstrap: true })).stop();
  await expect(start(config, { bootstrap: true })).rejects.toThrow(
    /already has kvpaxos files .* omit `bootstrap`/,
  );
});

it('a replica sends log messages to the `logger` option', async () => {
  const lines: string[] = [];
  const replica = await start(config, { logger: (line: string) => lines.push(line) });
  const store = await connect({ endpoints: [replica.client] });
  await store.put('x', '1');
  await store.close();
  expect(lines).not.toEqual([]);
});

it.each<[object, object, string]>([
  [{}, { loger: () => undefined }, 'startReplica: unknown option `loger`. Did you mean `logger`?'],
  [{}, { tell: () => undefined }, 'Valid options: bootstrap, logger'],
  [{ key: {} }, {}, 'configuration: unknown option `key`. Did you mean `keys`?'],
  [{ settings: { quota: 1 } }, {}, 'settings: unknown option `quota`. Did you mean `quotaBytes`?'],
  [{ keys: { readonly: [] } }, {}, 'keys: unknown option `readonly`. Did you mean `readOnly`?'],
  [{}, { bootstrap: 'false' }, 'bootstrap must be true or false'],
  [{ voters: [0, 1], quorums: { phase1: 1, phase2: 1 } }, {}, 'need not intersect'],
  // The port is invalid, so that nothing listens even if the check is missing.
  [
    { listen: { peer: 'tcp://127.0.0.1:*', client: 'tcp://*:none' } },
    {},
    'the replica has no keys',
  ],
])('startReplica rejects the field in %j or %j', async (fields, options, message) => {
  await expect(start({ ...config, ...fields }, options)).rejects.toThrow(message);
  expect(readdirSync(directory)).toEqual([]);
});

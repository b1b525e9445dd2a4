// Tests views, which are consistent point-in-time reads of a replica's data, while keys change and
// snapshots are taken.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { StateView } from '../../../src/kvpaxos/runtime/client/view.ts';
import { openView } from '../../../src/kvpaxos/runtime/client/view.ts';
import type { RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import type { KeyRange } from '../../../src/kvpaxos/protocol/queries.ts';
import { freePort } from '../../cli/queue/redis.ts';

const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
let config: Parameters<typeof startReplica>[0];
let replica: RunningReplica;
let client: KvClient;

beforeAll(async () => {
  const [peer, clientEndpoint] = [await freePort(), await freePort()].map(
    (port) => `tcp://127.0.0.1:${String(port)}`,
  );
  config = {
    cluster: '00000000000000ab',
    replica: 0,
    dir: join(directory, 'r0'),
    voters: [0],
    replicas: [{ id: 0, peer: peer as string, client: clientEndpoint as string }],
    settings: { snapshotEverySlots: 7, keepSlots: 1, chunkEntries: 3, ...{ messageEntries: 4 } },
  };
  replica = await startReplica(config);
  client = await connect({ endpoints: [replica.client] });
});
afterAll(async () => {
  await client.close();
  await replica.stop();
  rmSync(directory, { recursive: true });
});

/** Each view has its own connection, because a view takes over the handlers of its connection. */
async function open(mode: 'here' | 'stale', range: KeyRange = {}): Promise<StateView> {
  const own = await findCluster([replica.client], 10_000);
  onTestFinished(() => own.close());
  return openView(own, mode, { range, withValues: true }, 10_000);
}

async function readView(view: StateView): Promise<Map<string, string>> {
  const allEntries: (readonly [string, string])[] = [];
  for await (const { entries } of view.pages) allEntries.push(...entries);
  const contents = new Map(allEntries);
  // The pages must not contain duplicate keys.
  expect(contents.size).toBe(allEntries.length);
  return contents;
}

it('a view contains the data from when it was opened, regardless of later writes', async () => {
  const model = new Map<string, string>();
  const views: (readonly [StateView, ReadonlyMap<string, string>])[] = [];
  for (let index = 0; index < 60; index++) {
    const key = `k${String((index * 7) % 20)}`;
    if (index % 5 === 4) {
      await client.delete(key);
      model.delete(key);
    } else {
      await client.append(key, String(index));
      model.set(key, (model.get(key) ?? '') + String(index));
    }
    if (index % 9 === 0) views.push([await open('here'), new Map(model)]);
  }
  expect(replica.status().marks['snapshot-taken']).toBeGreaterThan(3);
  expect(views).toHaveLength(7);
  for (const [view, contents] of views) expect(await readView(view)).toStrictEqual(contents);
  const last = await open('stale', { from: 'k2', to: 'k4' });
  expect([...(await readView(last)).keys()]).toStrictEqual(
    [...model.keys()].filter((key) => key >= 'k2' && key < 'k4').sort(),
  );
});

it('a large view is split into several pages', async () => {
  const largeValue = 'x'.repeat(400_000);
  await Promise.all(['a', 'b', 'c', 'd', 'e'].map((key) => client.put(`long/${key}`, largeValue)));
  const view = await open('here', { prefix: 'long/' });
  const sizes: number[] = [];
  for await (const { entries } of view.pages) {
    sizes.push(entries.length);
  }
  expect(sizes.length).toBeGreaterThan(1);
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBe(5);
});

it('hundreds of overlapping listings on one client each see the write that preceded them', async () => {
  const tasks = Array.from({ length: 200 }, async (_, task) => {
    await client.put(`own/${String(task)}`, 'v');
    const keys: string[] = [];
    for await (const [key] of client.entries({ prefix: 'own/' })) keys.push(key);
    return keys.includes(`own/${String(task)}`);
  });
  expect(await Promise.all(tasks)).not.toContain(false);
});

it('a listing fails with an explanation if its replica restarts, although newer listings are open', async () => {
  const firstEntry = async () => {
    const listing = client.entries();
    await listing.next();
    return listing;
  };
  const restart = async () => {
    await replica.stop();
    replica = await startReplica(config);
  };
  await restart();
  const interrupted = await firstEntry();
  await restart();
  await Promise.all(Array.from({ length: 20 }, firstEntry));
  await expect(async () => {
    for await (const _ of interrupted);
  }).rejects.toThrow(/no longer has the view .*; retry from the start/);
});

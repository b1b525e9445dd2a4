// Tests that a replica catches up over real sockets after missing more maximum-size values than fit
// in one message or send queue.

import { afterAll, afterEach, expect, it, onTestFinished, vi } from 'vitest';
import type { TestCluster } from './cluster-harness.ts';
import { Connection } from '../../../src/kvpaxos/runtime/client/connection.ts';
import type { ReplicaStatus } from '../../../src/kvpaxos/runtime/status.ts';
import { invokeOk, waitUntil, ClusterHarness } from './cluster-harness.ts';

/** These tests run in real time, so they take much longer on a loaded machine. */
vi.setConfig({ testTimeout: 400_000 });

const harness = new ClusterHarness();
afterEach(() => harness.cleanUp(), 30_000);
afterAll(() => harness.close(), 30_000);

/** Each character encodes to three bytes, so the 24 writes total 72 MiB. */
const LARGEST_VALUE = '\uffff'.repeat(1 << 20);
const WRITES = 24;
const LAGGING_REPLICA = 2;

/** The retry interval is long because resending a large request only slows the cluster down. */
const RETRY_MS = 5000;

/** Kills one replica, writes all the values, then restarts the replica. */
async function writeWhileReplicaIsDown(cluster: TestCluster): Promise<void> {
  await cluster.kill(LAGGING_REPLICA);
  const client = harness.createClient(cluster, 0, RETRY_MS);
  for (let nth = 0; nth < WRITES; nth++) {
    await invokeOk(client, { kind: 'put', key: `k${String(nth)}`, value: LARGEST_VALUE });
  }
  await cluster.start(LAGGING_REPLICA);
}

/**
 * Waits until the lagging replica has every key. Uses a direct connection, because a client would
 * fail over to another replica.
 */
async function waitForCatchUp({ store }: TestCluster): Promise<void> {
  const endpoint = store.endpoint(null, LAGGING_REPLICA);
  const connection = new Connection({ endpoint, cluster: store.id, onReply: () => undefined });
  onTestFinished(() => connection.close());
  await waitUntil('the lagging replica has every key', async () => {
    const status = (await connection.query('status', RETRY_MS)) as ReplicaStatus | null;
    return status?.keys === WRITES;
  });
}

async function expectCatchUp(settings: object): Promise<void> {
  const cluster = await harness.startCluster({ cluster: { settings } });
  await writeWhileReplicaIsDown(cluster);
  await waitForCatchUp(cluster);
  // After the leader is killed, every quorum needs the replica that has just caught up.
  await cluster.kill(cluster.leader() ?? 0);
  await waitUntil('another replica is the leader', () => cluster.leader() !== null);
  const client = harness.createClient(cluster, LAGGING_REPLICA, RETRY_MS);
  await invokeOk(client, { kind: 'put', key: 'x', value: 'a' });
  expect(await invokeOk(client, { kind: 'get', key: `k${String(WRITES - 1)}` })).toBe(
    LARGEST_VALUE,
  );
  expect(cluster.unexpectedExits).toStrictEqual([]);
}

it(
  'a replica that missed large values catches up from a snapshot and can then join a quorum',
  { tags: 'search' },
  () => expectCatchUp({ snapshotEverySlots: 8, keepSlots: 0 }),
);

it('a replica that missed large values also catches up from the log', { tags: 'search' }, () =>
  expectCatchUp({}),
);

// Kills, pauses and partitions real replica processes under load. No acknowledged write may be
// lost, and every history must be linearizable.

// @module-tag sampled

import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { deepOnly, runs } from '../../support/runs.ts';
import { invokeOk, WatchVerifier, Workload, waitUntil, ClusterHarness } from './cluster-harness.ts';

/** These tests run in real time, so they take much longer on a loaded machine. */
vi.setConfig({ testTimeout: 400_000 });

const harness = new ClusterHarness();
afterEach(() => harness.cleanUp(), 30_000);
afterAll(() => harness.close(), 30_000);

describe('a cluster under load', () => {
  it(
    'loses no acknowledged write when replicas are killed and restarted one at a time',
    { tags: 'search' },
    async () => {
      const cluster = await harness.startCluster();
      const watcher = new WatchVerifier(cluster);
      const load = new Workload([0, 1, 2, 0].map((first) => harness.createClient(cluster, first)));
      await load.waitForOperations(10);
      for (let kill = 0; kill < runs(60); kill++) {
        // Even iterations kill the leader. Odd iterations cycle through the replicas.
        const victim = kill % 2 === 0 ? (cluster.leader() ?? 0) : kill % 3;
        await cluster.kill(victim);
        await load.waitForOperations(5);
        await cluster.start(victim);
        await load.waitForOperations(2);
      }
      await load.stop();
      expect(cluster.unexpectedExits).toStrictEqual([]);
      await load.verify(harness.createClient(cluster));
      await watcher.verify();
    },
  );

  it('keeps serving requests while the leader is paused and after it resumes', async () => {
    const cluster = await harness.startCluster();
    const load = new Workload([0, 1, 2].map((first) => harness.createClient(cluster, first)));
    await load.waitForOperations(10);
    const leader = cluster.leader() ?? 0;
    const { program } = cluster.host.nodeAt(leader);
    await program.pause();
    await waitUntil('another replica is the leader', () => cluster.leader() !== leader);
    await load.waitForOperations(20);
    program.resume();
    await load.waitForOperations(20);
    await load.stop();
    await load.verify(harness.createClient(cluster));
  });

  it.each(['cannot receive', ...deepOnly('cannot send', 'is isolated')])(
    'keeps serving requests while the leader %s',
    async (condition) => {
      const cluster = await harness.startCluster();
      const load = new Workload([0, 1, 2].map((first) => harness.createClient(cluster, first)));
      await load.waitForOperations(10);
      const leader = cluster.leader() ?? 0;
      for (const resetsConnections of [true, false]) {
        const heal = await cluster.partition((from, to) => {
          if (condition === 'cannot receive') return to === leader;
          return from === leader || (condition === 'is isolated' && to === leader);
        }, resetsConnections);
        await load.waitForOperations(20);
        await heal();
        await load.waitForOperations(5);
      }
      await load.stop();
      await load.verify(harness.createClient(cluster));
    },
  );
});

it('the host sees that an isolated leader has stepped down', async () => {
  const cluster = await harness.startCluster();
  await cluster.partition(() => true);
  await waitUntil('the leader steps down', () => cluster.leader() === null);
  expect(cluster.store.leaders.terms).toBeGreaterThan(0);
});

describe('a crash of the whole cluster', () => {
  it('all acknowledged writes survive when every replica is killed at the same time', async () => {
    const cluster = await harness.startCluster();
    const load = new Workload([0, 1, 2, 0].map((first) => harness.createClient(cluster, first)));
    for (let round = 0; round < 3; round++) {
      await load.waitForOperations(15);
      await Promise.all([0, 1, 2].map((id) => cluster.kill(id)));
      await Promise.all([0, 1, 2].map((id) => cluster.start(id)));
    }
    await load.waitForOperations(5);
    await load.stop();
    await load.verify(harness.createClient(cluster));
  });
});

describe('snapshots', () => {
  it('a restarted replica catches up from a snapshot when the log entries it missed were compacted', async () => {
    const settings = { snapshotEverySlots: 50, keepSlots: 10 };
    const cluster = await harness.startCluster({ cluster: { settings } });
    const client = harness.createClient(cluster);
    const victim = ((cluster.leader() ?? 0) + 1) % 3;
    await cluster.kill(victim);
    for (let nth = 0; nth < 150; nth++) {
      await invokeOk(client, { kind: 'put', key: `k${String(nth % 20)}`, value: String(nth) });
    }
    await cluster.start(victim);
    // After this kill, every quorum needs the restarted replica.
    const other = (victim + 1) % 3;
    await cluster.kill(other);
    expect(await invokeOk(client, { kind: 'get', key: 'k9' })).toBe('149');
    await invokeOk(client, { kind: 'put', key: 'k9', value: 'again' });
    expect(await invokeOk(client, { kind: 'get', key: 'k9' })).toBe('again');
  });
});

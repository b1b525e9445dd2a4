// Tests real replica processes whose data directories are corrupted, wiped, outdated or already
// locked.

import { cpSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { openFiles, recoverFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { formatLearner } from '../../../src/kvpaxos/runtime/bootstrap.ts';
import type { ReplicaStatus } from '../../../src/kvpaxos/runtime/status.ts';
import type { ReplicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { isDamage } from '../../../src/kvpaxos/storage/finding.ts';
import { invokeOk, Workload, waitUntil, ClusterHarness } from './cluster-harness.ts';

/** These tests run in real time, so they take much longer on a loaded machine. */
vi.setConfig({ testTimeout: 400_000 });

const harness = new ClusterHarness();
afterEach(() => harness.cleanUp(), 30_000);
afterAll(() => harness.close(), 30_000);

const SECTOR_BYTES = 512;

/**
 * Corrupts each log segment by flipping one bit in every third sector, starting at sector 5. Skips
 * empty sectors.
 */
function damageLog(dir: string): void {
  const segments = readdirSync(dir).filter((name) => /^segment-\d+$/.test(name));
  for (const name of segments) {
    const path = join(dir, name);
    const bytes = readFileSync(path);
    for (let offset = 5 * SECTOR_BYTES; offset < bytes.length; offset += 3 * SECTOR_BYTES) {
      const isEmpty = bytes.subarray(offset, offset + SECTOR_BYTES).every((byte) => byte === 0);
      if (!isEmpty) bytes[offset + 40] = (bytes[offset + 40] ?? 0) ^ 4;
    }
    writeFileSync(path, bytes);
  }
}

/**
 * Returns true if any replica reports that replica `id` has rejoined as a voter after losing its
 * data, which gives it an acceptor generation above 0.
 */
function hasNewGeneration(
  statuses: ReadonlyMap<number, ReplicaStatus | null>,
  id: ReplicaId,
): boolean {
  return [...statuses.values()].some((status) => {
    const voter = status?.configuration?.voters.find(({ replica }) => replica === id);
    return voter !== undefined && voter.life > 0;
  });
}

describe('replica data directories', () => {
  it('a replica with a corrupted log restarts, and the cluster loses no acknowledged write', async () => {
    const cluster = await harness.startCluster();
    const load = new Workload([0, 1, 2].map((first) => harness.createClient(cluster, first)));
    await load.waitForOperations(40);
    const victim = ((cluster.leader() ?? 0) + 1) % 3;
    await cluster.kill(victim);
    const { dir } = cluster.store.configOf(victim);
    damageLog(dir);
    const { findings } = await recoverFiles(dir);
    expect(findings.filter(isDamage).length).toBeGreaterThan(0);
    await cluster.start(victim);
    await load.waitForOperations(40);
    await load.stop();
    expect(cluster.unexpectedExits).toStrictEqual([]);
    await load.verify(harness.createClient(cluster));
  });

  it('a wiped replica rejoins as a learner and becomes a voter again after catching up', async () => {
    const cluster = await harness.startCluster();
    const load = new Workload([0, 1, 2].map((first) => harness.createClient(cluster, first)));
    await load.waitForOperations(20);
    const leader = cluster.leader() ?? 0;
    const [victim, other] = [(leader + 1) % 3, (leader + 2) % 3];
    await cluster.kill(victim);
    const config = cluster.store.configOf(victim);
    rmSync(config.dir, { recursive: true });
    await formatLearner(config);
    await cluster.start(victim);
    await load.waitForOperations(20);
    const connection = cluster.connect();
    const id = replicaId(victim);
    try {
      await waitUntil('the replica votes with a new acceptor generation', async () =>
        hasNewGeneration(await connection.statuses(1000), id),
      );
    } finally {
      connection.close();
    }
    // After this kill, every quorum needs the wiped replica.
    await cluster.kill(other);
    await load.waitForOperations(20);
    await load.stop();
    const client = harness.createClient(cluster);
    expect(await invokeOk(client, { kind: 'put', key: 'new', value: 'life' })).toBeNull();
    await load.verify(client);
  });

  it('restarting a replica from an outdated directory loses no write if an up-to-date peer is reachable', async () => {
    const cluster = await harness.startCluster();
    const client = harness.createClient(cluster);
    await invokeOk(client, { kind: 'put', key: 'x', value: 'before' });
    const [witness, victim, laggingReplica] = [0, 1, 2] as const;
    const { dir } = cluster.store.configOf(victim);
    await cluster.kill(victim);
    cpSync(dir, `${dir}.copy`, { recursive: true, filter: (name) => !name.endsWith('.socket') });
    await cluster.start(victim);
    await cluster.kill(laggingReplica);
    // Only `witness` and `victim` accept this write.
    await invokeOk(client, { kind: 'put', key: 'x', value: 'after' });
    await cluster.kill(victim);
    rmSync(dir, { recursive: true });
    renameSync(`${dir}.copy`, dir);
    // Cut the peer links of the only replica that still has the write. It can respond to startup
    // probes but cannot vote.
    const heal = await cluster.partition((from, to) => from === witness || to === witness);
    await Promise.all([cluster.start(victim), cluster.start(laggingReplica)]);
    const connection = cluster.connect();
    const pendingRead = invokeOk(client, { kind: 'get', key: 'x' });
    await waitUntil(
      'the outdated replica starts a new generation, or a restarted replica becomes leader',
      async () => {
        const { life = 0 } = (await connection.statuses(1000)).get(victim) ?? {};
        return life > 0 || (cluster.leader() ?? witness) !== witness;
      },
    );
    connection.close();
    await heal();
    expect(await pendingRead).toBe('after');
  });

  it('a data directory stays locked until its replica process exits', async () => {
    const cluster = await harness.startCluster();
    const { dir } = cluster.store.configOf(0);
    await expect(openFiles(dir, () => undefined)).rejects.toMatchObject({ code: 'locked' });
    await cluster.kill(0);
    const { close } = await openFiles(dir, () => undefined);
    await close();
  });
});

// Follows the procedures of docs/kvpaxos/runbook.md without a pause, on real processes.

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { Recorder } from '../../kvpaxos/runtime/recorder.ts';
import { Deployment, PATIENT } from './deployment.ts';

const KEYS = Array.from({ length: 16 }, (_, index) => `k${String(index)}`);

/** Two clients append to each key, at up to 800 writes a second in all, and sometimes read it. */
async function startLoad(cluster: Deployment) {
  const recorder = new Recorder();
  const load = { recorder, writes: 0, isStopped: false };
  onTestFinished(() => void (load.isStopped = true));
  let invocations = 0;
  const clients = [await cluster.connect(), await cluster.connect()];
  const loops = clients.flatMap((client) =>
    KEYS.map(async (key) => {
      const process = invocations;
      for (let count = 1; !load.isStopped; count++) {
        const value = `${String(invocations++)}.`;
        const isRead = count % 8 === 0;
        recorder.invoke(process, isRead ? { kind: 'get', key } : { kind: 'append', key, value });
        const output = await (isRead
          ? client.get(key, { read: 'here' })
          : client.append(key, value));
        recorder.complete(process, { kind: 'ok', output: output ?? null });
        if (!isRead) load.writes++;
        await sleep(35);
      }
    }),
  );
  const results = Promise.allSettled(loops);
  const stop = async () => {
    load.isStopped = true;
    expect((await results).filter(({ status }) => status === 'rejected')).toEqual([]);
  };
  return Object.assign(load, { stop });
}

/** The log keeps format 3 while the third voter is down. A short session would lose the last put. */
async function writeOldLog(cluster: Deployment) {
  cluster.start([0, 1]);
  const client = await cluster.connect();
  await client.put('job', 'started');
  await sleep(300);
  await client.put('job', 'done');
}

async function restartAll(cluster: Deployment, ids: number[], settings: Deployment['settings']) {
  await cluster.kill(...ids);
  cluster.settings = { ...cluster.settings, ...settings };
  cluster.start(ids);
  await cluster.untilConfigured(ids, { settings });
}

it('the procedures work back to back under continuous writes', { tags: 'search' }, async () => {
  const cluster = await Deployment.create(4, 3);
  cluster.settings = { snapshotEverySlots: 1000, keepSlots: 200 };
  cluster.start([0, 1, 3]);
  const load = await startLoad(cluster);
  await expect.poll(() => load.writes, PATIENT).toBeGreaterThan(300);

  // The last voter completes the upgrade.
  await cluster.run('backup', 'backup');
  cluster.start([2]);
  await cluster.untilConfigured([0, 1, 2, 3], { format: 4 });
  await restartAll(cluster, [0, 1, 2], { sessionTtlMs: 90_000, reads: 'lease', leaseMs: 500 });

  await cluster.run('member', 'replace', '0', '3');
  await cluster.kill(0, 1);
  cluster.wipe(1);
  cluster.start([1]);
  await cluster.untilRole([1]);
  await restartAll(cluster, [1, 2, 3], { reads: 'index' });
  cluster.wipe(0);
  cluster.start([0]);
  await cluster.run('member', 'add', '0', '--timeout', '60');
  await cluster.run('member', 'remove', '3');

  // A rolling restart raises a limit.
  cluster.settings = { ...cluster.settings, valueUnitsMax: 4_000_000 };
  for (const id of [0, 1, 2]) {
    await cluster.run('transfer', String((id + 1) % 3));
    await cluster.kill(id);
    cluster.start([id]);
    await cluster.untilRole([id]);
  }
  await cluster.untilConfigured([0, 1, 2], { settings: { valueUnitsMax: 4_000_000 } });
  await cluster.run('backup', 'backup', '--replace');
  await cluster.run('verify', 'backup');

  // Only the recovery from a lost majority requires the clients to stop.
  await load.stop();
  await cluster.run('backup', 'backup', '--replace');
  await cluster.kill(...cluster.ids);
  cluster.cluster = '00000000000000cd';
  for (const id of cluster.ids) cluster.wipe(id);
  await cluster.run('restore', 'backup', '--config', cluster.writeConfig(0));
  cluster.start([0, 1]);
  await cluster.run('member', 'add', '1', '--timeout', '60');

  const reader = await cluster.connect();
  for (const key of KEYS) {
    load.recorder.invoke(0, { kind: 'get', key });
    load.recorder.complete(0, { kind: 'ok', output: await reader.get(key) });
  }
  expect(checkRun({ history: load.recorder.events, failures: [] }).verdict).toBe('linearizable');
  expect(cluster.log).not.toContain('ERROR');
});

it('a setting that is changed before the upgrade has finished does not apply to the old log', async () => {
  const cluster = await Deployment.create(3, 3);
  await writeOldLog(cluster);
  await cluster.kill(0, 1);
  cluster.settings = { sessionTtlMs: 200 };
  cluster.start([0, 1]);
  expect(await (await cluster.connect()).get('job')).toBe('done');
  expect(await cluster.run('status')).toContain('the upgrade to format 4 must finish first');
});

it('a diverged replica stays out of service across a restart, until it is repaired', async () => {
  const cluster = await Deployment.create(3, 3);
  await writeOldLog(cluster);
  cluster.settings = { sessionTtlMs: 200, electionMs: 5000 };
  cluster.start([2]);
  await cluster.untilRole([2], 'diverged');
  expect(await cluster.health(2)).toBe(503);
  expect(await (await cluster.connect([2])).get('job', { read: 'here' })).toBe('done');
  const staleData = ['--read', 'stale', '--endpoints', cluster.endpoint(2)];
  expect((await cluster.cli.run('backup', 'backup', ...staleData)).stderr).toContain('differs');
  expect(await cluster.run('export', ...staleData)).toContain('started');

  // The checkpoint after this write makes the peers remember the revision of replica 2.
  await cluster.run('put', 'x', 'v');
  await sleep(1500);
  await cluster.kill(0, 1, 2);
  cluster.settings = {};
  cluster.start([2]);
  await cluster.untilRole([2], 'diverged');
  await cluster.kill(2);
  cluster.wipe(2);
  // The peers start too late to answer the empty replica's first query.
  cluster.start([2]);
  await cluster.untilRole([2], 'starting');
  cluster.start([0, 1]);
  await cluster.untilRole([2]);
  expect(await cluster.run('export', ...staleData)).toContain('done');
  await cluster.run('status');
});

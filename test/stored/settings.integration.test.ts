// Versions up to 0.3.0 execute the log with each replica's own settings and do not record them.
// These tests upgrade the directories in settings.zip. The server of 0.3.0 wrote them while it executed
// `writeInTwoSessions`: `single-0` alone, and `diverged-0` to `diverged-2` as one cluster.

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFailed, onTestFinished } from 'vitest';
import { connect } from 'linlab/client';
import { formatMetrics } from 'linlab/replica';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { NEWEST_FORMAT } from '../../src/kvpaxos/protocol/configuration.ts';
import { findCluster } from '../../src/kvpaxos/runtime/client/cluster.ts';
import type { ProcessHandle } from '../cli/child-processes.ts';
import { spawnProgram, until } from '../cli/child-processes.ts';
import { freePort } from '../cli/queue/redis.ts';
import { createStoreCli } from '../cli/store/cli-harness.ts';
import { unpack } from './releases.ts';

const timeoutMs = 60_000;
const store = createStoreCli();
afterAll(store.cleanUp);
const folder = unpack('0.3.0', 'settings', store.directory);

function run(...args: string[]) {
  const { flags, file } = ownProgram('kvpaxos');
  const child = spawnProgram(process.execPath, ...flags, file, ...args);
  onTestFinished(() => child.kill('SIGKILL'));
  if (args[0] === 'serve') onTestFailed(() => console.log(child.stderr()));
  return child;
}

async function newCluster(name: string, digit: string, voters: number[]) {
  const address = async () => `tcp://127.0.0.1:${String(await freePort())}`;
  const replicas = await Promise.all(
    voters.map(async (id) => ({ id, peer: await address(), client: await address() })),
  );
  const endpoints = replicas.map(({ client }) => client);
  const running: ProcessHandle[] = [];
  const dirOf = (id: number) => join(folder, `${name}-${String(id)}`);
  const configure = (replica: number, settings = {}) => {
    const config = {
      cluster: digit.repeat(16),
      replica,
      dir: dirOf(replica),
      voters,
      replicas,
      settings,
    };
    writeFileSync(
      `${dirOf(replica)}.json`,
      JSON.stringify({ format: 'kvpaxos/config@1', ...config }),
    );
    return `${dirOf(replica)}.json`;
  };
  const stop = async (id: number) => {
    running[id]?.kill('SIGTERM');
    await running[id]?.ended;
  };
  const serve = async (id: number, settings = {}) => {
    await stop(id);
    return (running[id] = run('serve', '--config', configure(id, settings)));
  };
  const client = async () => {
    const connection = await connect({ endpoints, timeoutMs });
    onTestFinished(() => connection.close());
    return connection;
  };
  const statusOf = async (id: number) => {
    const connection = await findCluster(endpoints, timeoutMs);
    return (await connection.statuses(2000).finally(() => connection.close())).get(id);
  };
  const cli = async (...args: string[]) => {
    const { code, stdout, stderr } = await store.run(...args, '--endpoints', endpoints.join(','));
    return { code, output: stdout + stderr };
  };
  /** Writes four keys. With `sessionsMax: 1`, a replica executes only the first two. */
  const writeInTwoSessions = async () => {
    const [first, second] = [await client(), await client()];
    await first.put('a', '1');
    await second.put('b', '2');
    await first.put('c', '3');
    await first.put('d', '4');
  };
  return { serve, stop, dirOf, client, statusOf, cli, writeInTwoSessions };
}

it('a lower session limit is refused during the upgrade, and loses nothing after it', async () => {
  const { serve, client, statusOf, writeInTwoSessions } = await newCluster('single', 'a', [0]);
  const refusing = await serve(0, { sessionsMax: 1 });
  expect(await refusing.ended).toBe(254);
  expect(refusing.stderr()).toContain('settings.sessionsMax: 1 would drop an acknowledged write');

  await serve(0);
  await until(async () => (await statusOf(0))?.configuration?.format === NEWEST_FORMAT);
  expect(await (await client()).get('d')).toBe('4');
  await writeInTwoSessions();
  await serve(0, { sessionsMax: 1 });
  await until(async () => (await statusOf(0))?.configuration?.settings?.sessionsMax === 1);
  expect(await (await client()).get('d')).toBe('4');
});

it('a replica that diverged before the upgrade is reported until it is repaired', async () => {
  const { serve, stop, dirOf, statusOf, cli } = await newCluster('diverged', 'd', [0, 1, 2]);
  // Replica 2 ran with these settings. It never leads, and its snapshots hide the writes that it dropped.
  const odd = {
    sessionsMax: 1,
    snapshotEverySlots: 1,
    keepSlots: 1,
    electionMs: 600_000,
    electionJitterMs: 600_000,
  };
  for (const id of [0, 1]) await serve(id);
  const diverged = await serve(2, odd);

  await until(() => diverged.stderr().includes('state differs from that of the leader'));
  expect(diverged.stderr()).toContain(
    "is 1 in this replica's configuration, but 10000 is in effect",
  );
  await until(async () => (await cli('status')).output.includes('DIVERGED: replicas 2'));
  const { code, output } = await cli('status');
  expect(code).toBe(1);
  // A diverged replica saves no snapshot, so its durable configuration still has the old format.
  expect(output).toContain('replica 2 requests sessionsMax: 1, but');
  const status = await statusOf(2);
  expect(status && formatMetrics(status)).toContain('kvpaxos_diverged{replica="2"} 1');

  await stop(2);
  rmSync(dirOf(2), { recursive: true });
  await serve(2, odd);
  await until(async () => (await statusOf(2))?.comparison?.matches === true);
  expect((await statusOf(2))?.keys).toBe(4);
  await until(async () => (await cli('status')).code === 0);
});

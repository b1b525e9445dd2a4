// Versions up to 0.3.0 execute the log with each replica's own settings and do not record them.
// These tests upgrade clusters that the released server has written.

import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { connect } from 'linlab/client';
import { formatMetrics } from 'linlab/replica';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { findCluster } from '../../src/kvpaxos/runtime/client/cluster.ts';
import type { ProcessHandle } from '../cli/child-processes.ts';
import { ROOT, spawnProgram, until } from '../cli/child-processes.ts';
import { freePort } from '../cli/queue/redis.ts';
import { newFolder, unpack } from './releases.ts';

const timeoutMs = 60_000;
const folder = newFolder();
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
const RELEASED = [join(unpack('0.3.0', 'kvpaxos', folder), 'dist/cli/kvpaxos.js')];
const CURRENT = [...ownProgram('kvpaxos').flags, ownProgram('kvpaxos').file];

function run(program: string[], ...args: string[]) {
  const child = spawnProgram(process.execPath, ...program, ...args);
  onTestFinished(() => child.kill('SIGKILL'));
  if (args[0] === 'serve') onTestFailed(() => console.log(child.stderr()));
  return child;
}

async function newCluster(digit: string, voters: number[]) {
  const address = async () => `tcp://127.0.0.1:${String(await freePort())}`;
  const replicas = await Promise.all(
    voters.map(async (id) => ({ id, peer: await address(), client: await address() })),
  );
  const endpoints = replicas.map(({ client }) => client);
  const running: ProcessHandle[] = [];
  const dirOf = (id: number) => join(folder, `${digit}-${String(id)}`);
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
  const serve = async (program: string[], id: number, settings = {}) => {
    const flags = running[id] === undefined ? ['--bootstrap'] : [];
    await stop(id);
    return (running[id] = run(program, 'serve', '--config', configure(id, settings), ...flags));
  };
  const client = async () => {
    const store = await connect({ endpoints, timeoutMs });
    onTestFinished(() => store.close());
    return store;
  };
  const statusOf = async (id: number) => {
    const connection = await findCluster(endpoints, timeoutMs);
    return (await connection.statuses(2000).finally(() => connection.close())).get(id);
  };
  const cli = async (program: string[], ...args: string[]) => {
    const child = run(program, ...args, '--endpoints', endpoints.join(','));
    return { code: await child.ended, output: child.stdout() + child.stderr() };
  };
  /** Writes four keys. With `sessionsMax: 1`, a replica executes only the first two. */
  const writeInTwoSessions = async () => {
    const [first, second] = [await client(), await client()];
    await first.put('a', '1');
    await second.put('b', '2');
    await first.put('c', '3');
    await first.put('d', '4');
  };
  return { configure, serve, stop, dirOf, client, statusOf, cli, writeInTwoSessions };
}

it('a lower session limit is refused during the upgrade, and loses nothing after it', async () => {
  const { serve, client, statusOf, cli, writeInTwoSessions } = await newCluster('a', [0]);
  await serve(RELEASED, 0);
  await writeInTwoSessions();
  const refusing = await serve(CURRENT, 0, { sessionsMax: 1 });
  expect(await refusing.ended).toBe(254);
  expect(refusing.stderr()).toContain('settings.sessionsMax: 1 would drop an acknowledged write');

  await serve(CURRENT, 0);
  await until(async () => (await statusOf(0))?.configuration?.format === 4);
  await writeInTwoSessions();
  await serve(CURRENT, 0, { sessionsMax: 1 });
  await until(async () => (await statusOf(0))?.configuration?.settings?.sessionsMax === 1);
  expect(await (await client()).get('d')).toBe('4');

  // The released version can restore a backup of the upgraded cluster, whichever version takes it.
  for (const [digit, program] of [
    ['b', RELEASED],
    ['c', CURRENT],
  ] as const) {
    const backup = join(folder, `backup-${digit}`);
    expect(await cli(program, 'backup', backup)).toMatchObject({ code: 0 });
    const config = (await newCluster(digit, [0])).configure(0);
    const restore = run(RELEASED, 'restore', backup, '--config', config);
    expect(await restore.ended, restore.stderr()).toBe(0);
    expect(restore.stdout()).toContain('4 keys');
  }
});

it('a replica that diverged before the upgrade is reported until it is repaired', async () => {
  const { serve, stop, dirOf, statusOf, cli, writeInTwoSessions } = await newCluster(
    'd',
    [0, 1, 2],
  );
  // Replica 2 never leads, and its snapshots hide the writes that it has dropped.
  const odd = {
    sessionsMax: 1,
    snapshotEverySlots: 1,
    keepSlots: 1,
    electionMs: 600_000,
    electionJitterMs: 600_000,
  };
  for (const id of [0, 1]) await serve(RELEASED, id);
  await writeInTwoSessions();
  await serve(RELEASED, 2, odd);
  // The log is compacted only when a snapshot is durable.
  const end = Math.max(
    (await statusOf(0))?.appliedUpTo ?? 0,
    (await statusOf(1))?.appliedUpTo ?? 0,
  );
  await until(async () => ((await statusOf(2))?.logFrom ?? -1) >= end - odd.keepSlots);
  expect((await statusOf(2))?.keys).toBe(2);
  for (const id of [2, 1, 0]) await stop(id);
  for (const id of [0, 1]) await serve(CURRENT, id);
  const diverged = await serve(CURRENT, 2, odd);

  await until(() => diverged.stderr().includes('state differs from that of the leader'));
  expect(diverged.stderr()).toContain(
    "is 1 in this replica's configuration, but 10000 is in effect",
  );
  await until(async () => (await cli(CURRENT, 'status')).output.includes('DIVERGED: replicas 2'));
  const { code, output } = await cli(CURRENT, 'status');
  expect(code).toBe(1);
  // A diverged replica saves no snapshot, so its durable configuration still has the old format.
  expect(output).toContain('replica 2 requests sessionsMax: 1, but');
  const status = await statusOf(2);
  expect(status && formatMetrics(status)).toContain('kvpaxos_diverged{replica="2"} 1');

  await stop(2);
  rmSync(dirOf(2), { recursive: true });
  await serve(CURRENT, 2, odd);
  await until(async () => (await statusOf(2))?.comparison?.matches === true);
  expect((await statusOf(2))?.keys).toBe(4);
  await until(async () => (await cli(CURRENT, 'status')).code === 0);
});

// Tests disaster recovery with `kvpaxos restore`, which creates a new cluster from the data of an
// old one.

// @module-tag own-process

import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from 'linlab/client';
import { startReplica } from 'linlab/replica';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { formatFiles } from '../../../src/kvpaxos/runtime/files/files.ts';
import { formatConfig, parseConfig } from '../../../src/kvpaxos/schemas/config.ts';
import {
  fireTimer,
  newWriter,
  replicaOf,
  smallCluster,
} from '../../kvpaxos/replica/small-cluster.ts';
import { waitUntil } from '../../kvpaxos/runtime/cluster-harness.ts';
import { parseJsonOutput } from '../cli-harness.ts';
import { freePort } from '../queue/redis.ts';
import type { DevCluster } from './cli-harness.ts';
import { createStoreCli, startDevCluster } from './cli-harness.ts';

const cli = createStoreCli();
afterAll(() => cli.cleanUp());

it('restore creates a new cluster from the data directory of one surviving replica', async () => {
  const oldCluster = await startDevCluster(cli, '--dir', 'old', '--port', '0');
  cli.env['KVPAXOS_ENDPOINTS'] = oldCluster.endpoints.join(',');
  for (const key of ['a', 'b', 'c']) await cli.run('put', key, `value of ${key}`);
  await cli.run('append', 'a', ', and more');
  const { leader } = parseJsonOutput(await cli.run('status', '--json')) as { leader: number };
  await oldCluster.stop('SIGTERM');
  const others = [0, 1, 2].filter((id) => id !== leader);
  for (const id of others) rmSync(join(cli.directory, `old/r${String(id)}`), { recursive: true });

  const survivor = `old/r${String(leader)}`;
  const file = `new/r${String(leader)}.yaml`;
  mkdirSync(join(cli.directory, 'new'));
  for (const id of [0, 1, 2]) {
    const name = `r${String(id)}.yaml`;
    const config = parseConfig(readFileSync(join(cli.directory, 'old', name), 'utf8'), name);
    const newConfig = { ...config, cluster: '00000000000000cd' };
    writeFileSync(join(cli.directory, 'new', name), formatConfig(newConfig));
  }
  const sameNameResult = await cli.run('restore', survivor, '--config', `${survivor}.yaml`);
  expect(sameNameResult).toMatchObject({ code: 254 });
  expect(sameNameResult.stderr).toContain('Give the new cluster a different name');
  expect(await cli.run('restore', survivor, '--config', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(`new/r${String(leader)} has 3 keys; `) as string,
  });
  expect(await cli.run('restore', survivor, '--config', file)).toMatchObject({
    code: 254,
    stderr: expect.stringMatching(
      /already has kvpaxos files .*; set dir in the configuration to an empty directory/,
    ) as string,
  });

  const dev = await startDevCluster(cli, '--dir', 'new');
  expect(dev.leader).toBe(leader);
  for (const id of others) {
    await waitUntil('the replica is added as a voter', async () => {
      return (await cli.run('member', 'add', String(id))).code === 0;
    });
  }
  // The two new voters must form a quorum without the restored replica.
  process.kill(dev.pids[leader] ?? -1, 'SIGSTOP');
  expect(await cli.run('get', 'a')).toMatchObject({ stdout: 'value of a, and more\n' });
  expect(await cli.run('put', 'd', 'new')).toMatchObject({ code: 0 });
  process.kill(dev.pids[leader] ?? -1, 'SIGCONT');
  await dev.stop('SIGTERM');
}, 180_000);

it('a replica stops if two directories were restored into the same new cluster', async () => {
  const oldCluster = await startDevCluster(cli, '--dir', 'whole', '--port', '0');
  cli.env['KVPAXOS_ENDPOINTS'] = oldCluster.endpoints.join(',');
  await cli.run('put', 'a', 'b');
  await oldCluster.stop('SIGTERM');
  mkdirSync(join(cli.directory, 'twice'));
  for (const id of [0, 1, 2]) {
    const name = `r${String(id)}.yaml`;
    const config = parseConfig(readFileSync(join(cli.directory, 'whole', name), 'utf8'), name);
    const newConfig = { ...config, cluster: '00000000000000ce' };
    writeFileSync(join(cli.directory, 'twice', name), formatConfig(newConfig));
    if (id === 2) continue;
    // The log of a follower may have a gap.
    const flags = ['--config', `twice/${name}`, '--salvage'];
    const restored = await cli.run('restore', `whole/r${String(id)}`, ...flags);
    expect(restored).toMatchObject({ code: 0 });
  }
  const stop = new AbortController();
  const serving = [0, 1].map((id) => {
    const listenForInterrupt = (): AbortSignal => stop.signal;
    return cli.runWith({ listenForInterrupt }, 'serve', '--config', `twice/r${String(id)}.yaml`);
  });
  // The replica that starts later detects the conflict. If they start together, both detect it.
  const firstExit = await Promise.race(serving);
  stop.abort();
  expect(firstExit).toMatchObject({ code: 254 });
  expect(firstExit.stderr).toMatch(
    /replica [01] is already a voter\. Only one directory can bootstrap a cluster/,
  );
  await Promise.all(serving);
}, 180_000);

it('restore takes a directory that is in use or damaged only with --salvage', async () => {
  const endpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;
  const replicas = [{ id: 0, peer: await endpoint(), client: await endpoint() }];
  const dir = join(cli.directory, 'damaged');
  const config = { cluster: '00000000000000ab', replica: 0, dir, voters: [0], replicas };
  const target = { ...config, cluster: '00000000000000cd', dir: 'salvaged' };
  writeFileSync(join(cli.directory, 'salvaged.yaml'), formatConfig(target));
  const restore = (...flags: string[]) =>
    cli.run('restore', 'damaged', '--config', 'salvaged.yaml', ...flags);
  const replica = await startReplica(config);
  onTestFinished(() => replica.stop());
  const client = await connect({ endpoints: replica.client, timeoutMs: 60_000 });
  for (const key of ['a', 'b', 'c', 'd']) await client.put(key, `value of ${key}`);
  await client.close();
  expect(await restore()).toMatchObject({ code: 1, stderr: expect.stringContaining('in use') });
  await replica.stop();

  const segment = join(dir, 'segment-00000001');
  const bytes = readFileSync(segment);
  bytes.write('V', bytes.indexOf('value of c'));
  writeFileSync(segment, bytes);
  expect((await cli.run('verify', 'damaged')).code).toBe(1);
  const losses = /record \d+ damaged.*\n.* later commands? cannot be restored/;
  const refusal = await restore();
  expect(refusal).toMatchObject({ code: 1, stderr: expect.stringMatching(losses) });
  expect(refusal.stderr).toMatch(/the 2 keys that can be read.*--salvage/);
  expect(existsSync(join(cli.directory, 'salvaged'))).toBe(false);
  const salvage = await restore('--salvage');
  expect(salvage).toMatchObject({ code: 0, stdout: expect.stringMatching(losses) });
  expect(salvage.stdout).toContain('salvaged has 2 keys');
}, 180_000);

it('restore refuses settings that skip the last write of a log before format 4', async () => {
  const cluster = smallCluster(3, { format: 3 });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  newWriter(cluster, 0, true, 2);
  write({ kind: 'put', key: 'a', value: '1' });
  const { acceptor, snapshot } = replicaOf(cluster, 0);
  const contents = { records: liveRecords(acceptor), snapshot };
  await formatFiles(join(cli.directory, 'format-3'), contents, { format: 3 });
  const restore = (sessionsMax: number) => {
    const replicas = [{ id: 0, peer: 'tcp://127.0.0.1:1', client: 'tcp://127.0.0.1:2' }];
    const config = { cluster: '00000000000000cd', replica: 0, dir: 'format-4', voters: [0] };
    const text = formatConfig({ ...config, replicas, settings: { sessionsMax } });
    writeFileSync(join(cli.directory, 'format-4.yaml'), text);
    return cli.run('restore', 'format-3', '--config', 'format-4.yaml');
  };
  const stderr = expect.stringContaining(
    'settings.sessionsMax of --config skips a write',
  ) as string;
  expect(await restore(1)).toMatchObject({ code: 1, stderr });
  expect((await restore(2)).stdout).toContain('format-4 has 1 key');
});

/** Restores the backup `saved` into a cluster like the one in `source`, and returns its warnings. */
async function restoreSaved(dir: string, cluster: string): Promise<string> {
  mkdirSync(join(cli.directory, dir));
  for (const name of ['r0.yaml', 'r1.yaml', 'r2.yaml']) {
    const config = parseConfig(readFileSync(join(cli.directory, 'source', name), 'utf8'), name);
    const settings = { snapshotEverySlots: 20, keepSlots: 5 };
    writeFileSync(join(cli.directory, dir, name), formatConfig({ ...config, cluster, settings }));
  }
  const { code, stderr } = await cli.run('restore', 'saved', '--config', `${dir}/r0.yaml`);
  expect(code, stderr).toBe(0);
  return stderr;
}

it(
  'a watch that resumes on a restored cluster starts with the restored state',
  { tags: 'search', timeout: 180_000 },
  async () => {
    const start = async (...argv: string[]): Promise<DevCluster> => {
      const dev = await startDevCluster(cli, '--dir', ...argv);
      onTestFinished(async () => void (await dev.stop('SIGTERM')));
      return dev;
    };
    let dev = await start('source', '--port', '0');
    const { endpoints } = dev;
    cli.env['KVPAXOS_ENDPOINTS'] = endpoints.join(',');
    /** Writes `count` keys, then returns the first event of a watch. */
    const writeAndWatch = async (
      prefix: string,
      count: number,
      options: { after?: number } = {},
    ) => {
      const client = await connect({ endpoints, timeoutMs: 60_000 });
      for (let index = 0; index < count; index++)
        await client.put(`${prefix}${String(index)}`, '1');
      const signal = AbortSignal.timeout(30_000);
      const { value } = await client
        .watch('', { ...options, signal })
        .next()
        .finally(() => client.close());
      if (value?.kind !== 'state') throw new Error('the watch did not start with a state event');
      return { after: value.revision, keys: value.entries.size };
    };
    await writeAndWatch('kept', 1);
    expect(await cli.run('backup', 'saved')).toMatchObject({ code: 0 });
    let seen = await writeAndWatch('lost', 5);

    // The second restore of the same backup must not reuse the revisions of the first.
    for (const [dir, cluster] of Object.entries({
      first: '00000000000000d1',
      second: '00000000000000d2',
    })) {
      await dev.stop('SIGTERM');
      expect(await restoreSaved(dir, cluster)).toBe('');
      dev = await start(dir);
      seen = await writeAndWatch(dir, 8, { after: seen.after });
      expect(seen.keys).toBe(9);
    }

    // A voter with an empty directory must catch up from slot 0.
    for (const id of ['1', '2']) {
      await waitUntil(
        'the replica is a voter',
        async () => (await cli.run('member', 'add', id)).code === 0,
      );
    }
    await writeAndWatch('more', 50);
    await dev.stop('SIGTERM');
    rmSync(join(cli.directory, 'second/r2'), { recursive: true });
    dev = await start('second');
    await waitUntil('the replica votes again', async () =>
      /^2 +(follower|leader)/m.test((await cli.run('status')).stdout),
    );
    rmSync(join(cli.directory, 'saved'), { recursive: true });
    expect(await cli.run('backup', 'saved')).toMatchObject({ code: 0 });
    await dev.stop('SIGTERM');
    expect(await restoreSaved('third', '00000000000000d3')).toBe('');
    await start('third');
    expect(await writeAndWatch('third', 1, { after: seen.after })).toMatchObject({ keys: 60 });

    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2021, 0));
    onTestFinished(() => clock.mockRestore());
    expect(await restoreSaved('early', '00000000000000d4')).toContain('the system clock is behind');
  },
);

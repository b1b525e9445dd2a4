// Tests a rolling upgrade from each release that can share a cluster with this version, and the
// way back, while clients of both versions write.

import { execFileSync } from 'node:child_process';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { KvClient } from 'linlab/client';
import { connect } from 'linlab/client';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { formatConfig } from '../../src/kvpaxos/schemas/config.ts';
import { findCluster } from '../../src/kvpaxos/runtime/client/cluster.ts';
import type { ProcessHandle } from '../cli/child-processes.ts';
import { ROOT, spawnProgram, until } from '../cli/child-processes.ts';
import { LAZY_JIT_FLAGS } from '../setup/own-program.ts';
import { newFolder, releasesWith, unpack } from './releases.ts';
import { claimPorts } from '../../src/platform/ports.ts';

/** This test runs in real time and takes much longer on a busy machine. */
vi.setConfig({ testTimeout: 400_000 });
const timeoutMs = 60_000;
/** Each status query costs CPU time on every replica. */
const POLLING = { timeout: 180_000, interval: 200 };

const folder = newFolder();
// The released program loads ZeroMQ through this link.
symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
const { flags, file } = ownProgram('kvpaxos');
const currentProgram = [...flags, file];

function serve(program: readonly string[], config: string): ProcessHandle {
  const argv = [...program, 'serve', '--config', config, '--with-parent'];
  const replica = spawnProgram(process.execPath, ...argv);
  onTestFinished(() => replica.kill('SIGKILL'));
  return replica;
}

/** Writes the configurations of a new cluster, which compacts its log often. */
async function createCluster(
  parent: string,
  program: readonly string[],
): Promise<{ configs: string[]; endpoints: string[] }> {
  const { ports } = await claimPorts(6);
  const endpoint = (index: number): string => `tcp://127.0.0.1:${String(ports[index])}`;
  const voters = [0, 1, 2];
  const replicas = voters.map((id) => ({ id, peer: endpoint(id), client: endpoint(3 + id) }));
  const settings = { snapshotEverySlots: 20, keepSlots: 5 };
  const configs = voters.map((replica) => {
    const dir = join(parent, `r${String(replica)}`);
    const config = { cluster: '00000000000000ab', replica, dir, voters, replicas, settings };
    writeFileSync(`${dir}.yaml`, formatConfig(config));
    execFileSync(process.execPath, [...program, 'init', '--config', `${dir}.yaml`]);
    return `${dir}.yaml`;
  });
  return { configs, endpoints: replicas.map(({ client }) => client) };
}

/** Extends the value of one key with appends and commits, until `stop` is called. */
function startWriter(client: KvClient, key: string) {
  const writer = { count: 0, acknowledged: '', stop };
  let shouldStop = false;
  async function write(): Promise<void> {
    while (!shouldStop) {
      const before = writer.acknowledged;
      const text = `${String(writer.count)}.`;
      if (writer.count % 2 === 0) await client.append(key, text);
      else {
        const result = await client.commit({
          if: { [key]: before },
          set: { [key]: before + text },
        });
        expect(result).toEqual({ done: true });
      }
      writer.acknowledged += text;
      writer.count++;
      // Without a pause, the writes would take most of the CPU time from the restarts.
      await sleep(25);
    }
  }
  const ended = write();
  function stop(): Promise<void> {
    shouldStop = true;
    return ended;
  }
  return Object.assign(writer, { client, key, ended });
}

it.for(releasesWith('kvpaxos'))(
  'a rolling upgrade from %s and a rollback lose no acknowledged write',
  async (release) => {
    const released = unpack(release, 'kvpaxos', join(folder, release));
    const releasedProgram = [...LAZY_JIT_FLAGS, join(released, 'dist/cli/kvpaxos.js')];
    const { configs, endpoints } = await createCluster(join(folder, release), releasedProgram);
    const processes = configs.map((config) => serve(releasedProgram, config));
    const library = pathToFileURL(join(released, 'dist/kvpaxos/runtime/client/connect.js')).href;
    const old = (await import(library)) as { connect: typeof connect };
    const cluster = await findCluster(endpoints, timeoutMs);
    // A replica that is still loading has no handler for SIGTERM.
    const answering = async () =>
      [...(await cluster.statuses(1000)).values()].filter(Boolean).length;
    await expect.poll(answering, POLLING).toBe(configs.length);
    const writers = [
      startWriter(await old.connect({ endpoints, timeoutMs }), 'log/released'),
      startWriter(await connect({ endpoints, timeoutMs }), 'log/current'),
    ];
    onTestFinished(async () => {
      cluster.close();
      for (const { client } of writers) await client.close();
    });
    const untilWritten = (): Promise<unknown> =>
      Promise.all(
        writers.map((writer) => {
          const target = writer.count + 15;
          return Promise.race([writer.ended, until(() => writer.count > target)]);
        }),
      );

    for (const program of [currentProgram, releasedProgram]) {
      for (const [id, config] of configs.entries()) {
        processes[id]?.kill('SIGTERM');
        expect(await processes[id]?.ended).toBe(0);
        // The others compact their logs meanwhile, so the restarted replica needs a snapshot.
        await untilWritten();
        const statuses = [...(await cluster.statuses(500)).values()];
        const slot = Math.max(...statuses.map((status) => status?.appliedUpTo ?? 0));
        processes[id] = serve(program, config);
        const status = async () => (await cluster.statuses(1000)).get(id);
        await expect
          .poll(async () => (await status())?.appliedUpTo ?? 0, POLLING)
          .toBeGreaterThan(slot);
        expect((await status())?.counters.badFrames ?? 0).toBe(0);
      }
      // A client of either version connects to, lists and watches a cluster of one version.
      for (const { connect: connectAgain } of [old, { connect }]) {
        const client = await connectAgain({ endpoints, timeoutMs });
        const keys = writers.map(({ key }) => key).sort();
        const listed: string[] = [];
        for await (const [key] of client.entries()) listed.push(key);
        expect(listed).toEqual(keys);
        const watch = client.watch('log/');
        expect((await watch.next()).value?.kind).toBe('state');
        expect((await watch.next()).value?.kind).toBe('change');
        await client.close();
      }
    }
    for (const writer of writers) await writer.stop();
    for (const { client, key, acknowledged } of writers)
      expect(await client.get(key)).toBe(acknowledged);
  },
);

// Tests a rolling upgrade from each past release while old and new clients use the cluster.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from 'linlab/client';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { formatConfig, parseConfig } from '../../src/kvpaxos/schemas/config.ts';
import { findCluster } from '../../src/kvpaxos/runtime/client/cluster.ts';
import { NEWEST_FORMAT } from '../../src/kvpaxos/protocol/configuration.ts';
import type { ProcessHandle } from '../cli/child-processes.ts';
import { ROOT, spawnProgram, until } from '../cli/child-processes.ts';
import { LAZY_JIT_FLAGS } from '../setup/own-program.ts';
import { newFolder, RELEASES, unpack, unpackStore } from './releases.ts';

/** This test runs in real time and takes much longer on a busy machine. */
vi.setConfig({ testTimeout: 400_000 });
const timeoutMs = 60_000;
/** Each status query costs CPU time on every replica. */
const POLLING = { timeout: 180_000, interval: 200 };

describe.each(RELEASES)('a cluster running release %s', (release) => {
  const folder = newFolder();
  // The released program loads ZeroMQ through this link.
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'));
  const releasedProgram = [
    ...LAZY_JIT_FLAGS,
    join(unpack(release, 'kvpaxos', folder), 'dist/cli/kvpaxos.js'),
  ];
  const { flags, file } = ownProgram('kvpaxos');
  const currentProgram = [...flags, file];

  const serve = (program: readonly string[], config: string): ProcessHandle => {
    const argv = [...program, 'serve', '--config', config, '--with-parent'];
    const replica = spawnProgram(process.execPath, ...argv);
    onTestFinished(() => replica.kill('SIGKILL'));
    return replica;
  };

  it('stays available during a rolling upgrade and switches to the newest format afterwards', async () => {
    const configs = await unpackStore(release, folder);
    const [first = ''] = configs;
    const { replicas } = parseConfig(readFileSync(first, 'utf8'), first);
    const endpoints = replicas.map(({ client }) => client);
    const processes = configs.map((config) => serve(releasedProgram, config));
    const cluster = await findCluster(endpoints, timeoutMs);
    const store = await connect({ endpoints, timeoutMs });
    const format = async (): Promise<number> => {
      const statuses = [...(await cluster.statuses(timeoutMs)).values()];
      return Math.max(...statuses.map((status) => status?.configuration?.format ?? 0));
    };
    const readWithReleasedClient = async (key: string): Promise<string> => {
      const args = ['get', key, '--endpoints', endpoints.join(',')];
      const reader = spawnProgram(process.execPath, ...releasedProgram, ...args);
      expect([await reader.ended, reader.stderr()]).toEqual([0, '']);
      return reader.stdout();
    };

    const written: string[] = [];
    let shouldStop = false;
    const write = async (): Promise<void> => {
      while (!shouldStop) {
        const text = `${String(written.length)}.`;
        await store.append('log', text);
        written.push(text);
        // Without a pause, the writes would take most of the CPU time from the restarts.
        await sleep(25);
      }
    };
    const writer = write();
    await expect.poll(format, POLLING).toBeGreaterThan(0);
    const oldFormat = await format();
    for (const [id, config] of configs.entries()) {
      expect(await format()).toBe(oldFormat);
      processes[id]?.kill('SIGTERM');
      expect(await processes[id]?.ended).toBe(0);
      processes[id] = serve(currentProgram, config);
      const targetCount = written.length + 20;
      await until(() => written.length > targetCount);
      const applied = async () => (await cluster.statuses(timeoutMs)).get(id)?.appliedUpTo ?? 0;
      await expect.poll(applied, POLLING).toBeGreaterThan(targetCount);
      expect(await readWithReleasedClient(`key-${String(id + 1)}`)).toBe(
        `value ${String(id + 1)}\n`,
      );
    }
    await expect.poll(format, POLLING).toBe(NEWEST_FORMAT);
    const swap = { if: { 'key-1': 'value 1' }, set: { 'key-1': null, 'key-2': 'both' } };
    expect(await store.commit(swap)).toEqual({ done: true });
    shouldStop = true;
    await writer;
    expect(await store.get('log')).toBe(written.join(''));
    expect(await readWithReleasedClient('key-2')).toBe('both\n');
    await store.close();
    cluster.close();
  });

  it('accepts the rollback of one upgraded replica, before and after it compacts its log', async () => {
    const configs = await unpackStore(release, join(folder, 'rollback'));
    const [first = ''] = configs;
    const config = parseConfig(readFileSync(first, 'utf8'), first);
    const settings = { ...config.settings, snapshotEverySlots: 20, keepSlots: 5 };
    writeFileSync(first, formatConfig({ ...config, settings }));
    const [, peer] = configs.map((path, id) => (id === 0 ? null : serve(releasedProgram, path)));
    const store = await connect({
      endpoints: config.replicas.map(({ client }) => client),
      timeoutMs,
    });
    onTestFinished(() => store.close());
    // The stored cluster has been down for months. As in a real upgrade, it serves a write first,
    // which brings the time in its log up to date.
    await store.put('log', '');
    // From here on, every write needs the vote of replica 0.
    peer?.kill('SIGKILL');
    for (const count of [1, 60]) {
      for (const program of [currentProgram, releasedProgram]) {
        const replica = serve(program, first);
        const write = async (): Promise<string> => {
          for (let index = 0; index < count; index++) await store.append('log', '.');
          return 'written';
        };
        expect(await Promise.race([write(), replica.ended]), replica.stderr()).toBe('written');
        replica.kill('SIGTERM');
        await replica.ended;
      }
    }
    serve(releasedProgram, first);
    expect(await store.get('log')).toHaveLength(122);
  });
});

// Restores a backup written by a past release, and serves it with that release's configuration and
// key file.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { freePort } from '../cli/queue/redis.ts';
import type { ProcessHandle } from '../cli/child-processes.ts';
import { spawnProgram, until } from '../cli/child-processes.ts';
import { createStoreCli } from '../cli/store/cli-harness.ts';
import { findBrokenFields } from './fields.ts';
import { reassignPorts, releasesWith, unpack } from './releases.ts';
import { expectSameResult, readTranscript } from './transcript.ts';

describe.each(releasesWith('secured'))('a replica restored from a backup of %s', (release) => {
  const store = createStoreCli();
  const cwd = unpack(release, 'secured', store.directory);
  const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
  const client = (...args: string[]) =>
    store.runWith({ cwd }, ...args, '--key', 'client.key', '--timeout', '60');
  let replica: ProcessHandle | undefined;
  let metricsAddress: string;

  beforeAll(async () => {
    const config = join(cwd, 'r0.yaml');
    await reassignPorts([config, join(cwd, 'client.key')]);
    for (const recorded of readTranscript(cwd)) {
      expectSameResult(recorded, await store.runWith({ cwd }, ...recorded.args));
    }
    metricsAddress = `127.0.0.1:${String(await freePort())}`;
    const { flags, file } = ownProgram('kvpaxos');
    const args = [
      'serve',
      '--config',
      config,
      '--metrics',
      metricsAddress,
      '--json',
      '--with-parent',
    ];
    const started = spawnProgram(process.execPath, ...flags, file, ...args);
    replica = started;
    await until(() => started.stdout().includes('\n') || !started.isRunning());
    expect(started.isRunning(), started.stderr()).toBe(true);
    // This write blocks until a leader is elected.
    expect(await client('delete', 'missing')).toMatchObject({ code: 0 });
  });

  afterAll(async () => {
    replica?.kill('SIGKILL');
    await replica?.ended;
    store.cleanUp();
  });

  it('has all keys except the one whose TTL has passed', async () => {
    const outputs = unpack(release, 'outputs', store.directory);
    const exported = readFileSync(join(outputs, 'export.jsonl'), 'utf8');
    const lines = (text: string): string[] => text.split('\n').sort();
    // The log's time resumes where the backup left it, so the key lives for about 20 more seconds.
    await expect
      .poll(async () => lines((await client('export')).stdout), { timeout: 90_000, interval: 1000 })
      .toStrictEqual(lines(exported));
  });

  it('prints every JSON field that the release printed at startup', () => {
    expect(
      findBrokenFields(JSON.parse(read('serving.json')), JSON.parse(replica?.stdout() ?? '')),
    ).toStrictEqual([]);
  });

  it('serves /health and every metric that the release served', async () => {
    expect((await fetch(`http://${metricsAddress}/health`)).status).toBe(200);
    const metrics = await (await fetch(`http://${metricsAddress}/metrics`)).text();
    const released = read('metrics.txt').match(/^# TYPE .*\n/gm) ?? [];
    expect(released.length).toBeGreaterThan(5);
    expect(released.filter((line) => !metrics.includes(line))).toStrictEqual([]);
  });
});

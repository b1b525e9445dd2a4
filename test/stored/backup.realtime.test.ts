// Restores the backup of each release, and serves it with that release's configuration and key file.

import { join } from 'node:path';
import { it } from 'vitest';
import { ownProgram } from '../../src/runner/workers/own-program.ts';
import { spawnProgram } from '../cli/child-processes.ts';
import { createStoreCli } from '../cli/store/cli-harness.ts';
import { parseExport, storedEntries } from './keys.ts';
import { reassignPorts, releasesWith, unpack } from './releases.ts';

// The tests run together, because each mostly waits for a key to expire.
it.concurrent.for(releasesWith('secured'))(
  'a replica restored from a backup of %s has all keys, and keeps their TTLs',
  async (release, { expect, onTestFinished }) => {
    const store = createStoreCli();
    onTestFinished(store.cleanUp);
    const cwd = unpack(release, 'secured', store.directory);
    const kvpaxos = async (...args: string[]): Promise<string> => {
      const { code, stdout, stderr } = await store.runWith({ cwd }, ...args);
      expect(code, `${args.join(' ')}: ${stderr}`).toBe(0);
      return stdout;
    };
    const client = (...args: string[]) =>
      kvpaxos(...args, '--key', 'client.key', '--timeout', '60');
    const config = join(cwd, 'r0.yaml');
    await reassignPorts([config, join(cwd, 'client.key')]);

    const entries = storedEntries(release);
    // The backup also has the key `expired`, with a TTL of 20 seconds.
    const keys = Object.keys(entries).length + 1;
    const verification = await kvpaxos('verify', 'backup', '--json');
    expect(JSON.parse(verification)).toMatchObject({ verdict: 'whole', keys });
    const restoration = await kvpaxos('restore', 'backup', '--config', config, '--json');
    expect(JSON.parse(restoration)).toMatchObject({ keys });

    const { flags, file } = ownProgram('kvpaxos');
    const args = ['serve', '--config', config, '--with-parent'];
    const replica = spawnProgram(process.execPath, ...flags, file, ...args);
    onTestFinished(async () => {
      replica.kill('SIGKILL');
      await replica.ended;
    });
    await client('put', 'new', '1');
    // The log's time resumes where the backup left it.
    await expect
      .poll(async () => parseExport(await client('export')), { timeout: 90_000, interval: 2000 })
      .toStrictEqual({ ...entries, new: '1' });
  },
);

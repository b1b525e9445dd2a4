// Tests that `kvpaxos backup` changes no file but those of the backup.

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../queue/redis.ts';
import { createStoreCli } from './cli-harness.ts';

const cli = createStoreCli();
let replica: RunningReplica;

const allocateEndpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;

async function start(name: string, cluster = '00000000000000ab'): Promise<RunningReplica> {
  return startReplica({
    cluster,
    replica: 0,
    dir: join(cli.directory, name),
    voters: [0],
    replicas: [{ id: 0, peer: await allocateEndpoint(), client: await allocateEndpoint() }],
  });
}

beforeAll(async () => {
  replica = await start('r0');
  cli.env['KVPAXOS_ENDPOINTS'] = replica.client;
});
afterAll(async () => {
  await replica.stop();
  cli.cleanUp();
});

it.each(['part', 'old'])('backup DIR keeps an existing directory named DIR.%s', async (suffix) => {
  const parent = join(cli.directory, suffix);
  const sibling = join(parent, `monday.${suffix}`);
  mkdirSync(sibling, { recursive: true });
  writeFileSync(join(sibling, 'notes.txt'), 'keep');
  for (const flags of [[], ['--replace']]) {
    expect(await cli.run('backup', join(parent, 'monday'), ...flags)).toMatchObject({ code: 0 });
    expect(readdirSync(parent).sort()).toEqual(['monday', `monday.${suffix}`]);
  }
  expect(readFileSync(join(sibling, 'notes.txt'), 'utf8')).toBe('keep');
});

it('backup writes into an existing directory, and --replace keeps its other files', async () => {
  const volume = join(cli.directory, 'volume');
  mkdirSync(join(volume, 'lost+found'), { recursive: true });
  writeFileSync(join(volume, 'notes.txt'), 'keep');
  const { ino } = statSync(volume);
  expect(await cli.run('backup', volume)).toMatchObject({ code: 0 });
  const count = readdirSync(volume).length;
  expect((await cli.run('backup', volume)).stderr).toContain('use --replace');
  await cli.run('put', 'later', 'value');
  expect(await cli.run('backup', volume, '--replace')).toMatchObject({ code: 0 });
  expect((await cli.run('verify', volume)).stdout).toContain('is intact: 1 key');
  expect(readdirSync(volume)).toEqual(expect.arrayContaining(['lost+found', 'notes.txt']));
  expect(readdirSync(volume)).toHaveLength(count);
  // A mount point cannot be renamed, so the directory must still be the same one.
  expect(statSync(volume).ino).toBe(ino);
});

it("backup --replace refuses a replica's data directory", async () => {
  const { code, stderr } = await cli.run('backup', 'r0', '--replace');
  expect(code).toBe(254);
  expect(stderr).toContain('choose another directory');
});

it.each([
  ['another cluster', '00000000000000cd', 'is a backup of cluster 00000000000000ab'],
  ['an emptied cluster', '00000000000000ab', 'is newer'],
])('backup --replace does not replace a backup with the data of %s', async (name, id, message) => {
  await cli.run('put', 'balance', '100');
  await cli.run('backup', `before ${name}`);
  const before = await cli.run('verify', `before ${name}`);
  const other = await start(name, id);
  onTestFinished(() => other.stop());
  const flags = ['--replace', '--endpoints', other.client];
  const { code, stderr } = await cli.run('backup', `before ${name}`, ...flags);
  expect([code, stderr]).toEqual([254, expect.stringContaining(message)]);
  expect(await cli.run('verify', `before ${name}`)).toEqual(before);
});

it('a failed backup removes its temporary directory', async () => {
  const parent = join(cli.directory, 'failure');
  mkdirSync(parent);
  writeFileSync(join(parent, 'file'), 'keep');
  expect((await cli.run('backup', join(parent, 'file'))).code).not.toBe(0);
  expect(readdirSync(parent)).toEqual(['file']);
  expect(readFileSync(join(parent, 'file'), 'utf8')).toBe('keep');
});

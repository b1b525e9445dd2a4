// Tests which directories a replica accepts as unused: those without any of the store's own files.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { Deployment } from './deployment.ts';

/** Some of these names resemble those of the store. */
const PLACEHOLDERS = ['.keep', 'manifest.json', 'segment-1', 'lockfile', 'notes.doubtful'];

/** Replaces a replica's directory with the root of a new volume. */
function mountVolume(deployment: Deployment, id: number): void {
  deployment.wipe(id);
  mkdirSync(deployment.dir(id));
  mkdirSync(join(deployment.dir(id), 'lost+found'), { mode: 0o000 });
  for (const name of PLACEHOLDERS) writeFileSync(join(deployment.dir(id), name), name);
}

function expectForeignFiles(dir: string): void {
  expect(readdirSync(dir)).toContain('lost+found');
  expect(PLACEHOLDERS.map((name) => readFileSync(join(dir, name), 'utf8'))).toEqual(PLACEHOLDERS);
}

it('init, a replacement and restore work on new volumes, and keep the files that they find', async () => {
  const deployment = await Deployment.create(3);
  const { ids } = deployment;
  for (const id of ids) {
    mountVolume(deployment, id);
    await deployment.run('init', '--config', deployment.writeConfig(id));
  }
  deployment.start(ids);
  await deployment.untilRole(ids);
  await deployment.run('put', 'a', '1');

  await deployment.kill(2);
  mountVolume(deployment, 2);
  deployment.start([2]);
  await deployment.untilRole(ids);

  await deployment.run('backup', 'saved');
  await deployment.kill(...ids);
  mountVolume(deployment, 0);
  deployment.cluster = '00000000000000b2';
  const output = await deployment.run('restore', 'saved', '--config', deployment.writeConfig(0));
  expect(output).toContain('has 1 key');
  for (const id of ids) expectForeignFiles(deployment.dir(id));
});

it("startReplica bootstraps on a new volume, and does not count others' files as its data", async () => {
  const deployment = await Deployment.create(3);
  mountVolume(deployment, 0);
  const foreignBytes = 64 << 20;
  writeFileSync(join(deployment.dir(0), 'ballast'), new Uint8Array(foreignBytes).fill(1));
  const replica = await startReplica(deployment.config(0), { bootstrap: true });
  onTestFinished(() => replica.stop());
  await expect.poll(() => replica.status().storage?.diskUsedBytes).toBeGreaterThan(0);
  expect(replica.status().storage?.diskUsedBytes).toBeLessThan(foreignBytes);
  expectForeignFiles(deployment.dir(0));
});

it.each([
  'manifest',
  'manifest.new',
  'segment-00000007',
  'segment-00000007.doubtful',
  'snapshot-00000003',
  'lock',
])('no command starts afresh in a directory with a damaged or leftover %s', async (name) => {
  const deployment = await Deployment.create(3);
  mountVolume(deployment, 0);
  const dir = deployment.dir(0);
  writeFileSync(join(dir, name), 'damaged');
  const config = ['--config', deployment.writeConfig(0)];
  const refusal = `already has kvpaxos files (${name})`;
  for (const command of [['init'], ['serve', '--bootstrap'], ['restore', deployment.dir(1)]]) {
    const { code, stderr } = await deployment.cli.run(...command, ...config);
    expect(code).toBe(254);
    expect(stderr).toContain(refusal);
  }
  expect((await deployment.cli.run('backup', dir, '--replace')).stderr).toContain(refusal);
  await expect(startReplica(deployment.config(0), { bootstrap: true })).rejects.toThrow(refusal);
  expect(readFileSync(join(dir, name), 'utf8')).toBe('damaged');
});

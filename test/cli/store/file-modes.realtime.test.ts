// Tests that other users cannot read the files that kvpaxos creates, even with a permissive umask.

import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ownProgram } from '../../../src/runner/workers/own-program.ts';
import type { DevCluster } from './cli-harness.ts';
import { createStoreCli, startDevCluster } from './cli-harness.ts';

const cli = createStoreCli();
const pathOf = (name: string): string => join(cli.directory, name);
const modeOf = (name: string): string => (statSync(pathOf(name)).mode & 0o777).toString(8);
let dev: DevCluster;

beforeAll(async () => {
  // The child inherits the umask when it is spawned, which happens before the first `await`.
  const umask = process.umask(0);
  const starting = startDevCluster(cli, '--dir', 'new/data', '--replicas', '1', '--port', '0');
  process.umask(umask);
  dev = await starting;
  cli.env['KVPAXOS_ENDPOINTS'] = dev.endpoints.join();
  await cli.run('put', 'password', 'secret');
}, 120_000);
afterAll(async () => {
  await dev.stop('SIGTERM');
  cli.cleanUp();
});

/** Runs a kvpaxos command in a shell, with a umask that hides nothing. */
async function runInShell(command: string): Promise<void> {
  const { flags, file } = ownProgram('kvpaxos');
  const argv = ['-c', `umask 0; "$@" ${command}`, 'sh', process.execPath, ...flags, file];
  const env = { ...process.env, ...cli.env };
  await promisify(execFile)('sh', argv, { cwd: cli.directory, env });
}

function expectPrivateTree(name: string): void {
  const stats = statSync(pathOf(name), { throwIfNoEntry: false });
  if (stats?.isFile() === true) expect(stats.mode & 0o777, name).toBe(0o600);
  if (stats?.isDirectory() !== true) return;
  expect(modeOf(name), name).toBe('700');
  for (const entry of readdirSync(pathOf(name))) expectPrivateTree(join(name, entry));
}

it('a running replica has only private files, in private directories', () => {
  expect(readdirSync(pathOf('new/data/r0'))).toEqual(expect.arrayContaining(['lock', 'manifest']));
  expectPrivateTree('new');
});

it('a backup and the directories that it creates are private', async () => {
  await runInShell('backup backups/daily');
  expect(readdirSync(pathOf('backups/daily'))).toContain('manifest');
  expectPrivateTree('backups');
});

it('an existing directory keeps its mode, and the files of a backup in it are private', async () => {
  mkdirSync(pathOf('volume'));
  chmodSync(pathOf('volume'), 0o755);
  await runInShell('backup volume');
  expect(modeOf('volume')).toBe('755');
  expect(modeOf('volume/manifest')).toBe('600');
});

it('an export makes a new file private', async () => {
  await runInShell('export > all.jsonl');
  expect(readFileSync(pathOf('all.jsonl'), 'utf8')).toContain('secret');
  expect(modeOf('all.jsonl')).toBe('600');
});

it.each(['export >', 'export >>', 'keygen >'])(
  '`%s` makes an existing file private',
  async (command) => {
    writeFileSync(pathOf('shared'), 'earlier');
    chmodSync(pathOf('shared'), 0o644);
    await runInShell(`${command} shared`);
    expect(readFileSync(pathOf('shared'), 'utf8')).toContain('secret');
    expect(modeOf('shared')).toBe('600');
  },
);

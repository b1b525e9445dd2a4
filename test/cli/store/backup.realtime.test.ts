// Tests that `kvpaxos backup` changes nothing outside its destination directory.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../queue/redis.ts';
import { createStoreCli } from './cli-harness.ts';

const cli = createStoreCli();
let replica: RunningReplica;

const allocateEndpoint = async (): Promise<string> => `tcp://127.0.0.1:${String(await freePort())}`;

beforeAll(async () => {
  replica = await startReplica({
    cluster: '00000000000000ab',
    replica: 0,
    dir: join(cli.directory, 'r0'),
    voters: [0],
    replicas: [{ id: 0, peer: await allocateEndpoint(), client: await allocateEndpoint() }],
  });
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

it('a failed backup removes its temporary directory', async () => {
  const parent = join(cli.directory, 'failure');
  mkdirSync(parent);
  writeFileSync(join(parent, 'file'), 'keep');
  expect((await cli.run('backup', join(parent, 'file'))).code).not.toBe(0);
  expect(readdirSync(parent)).toEqual(['file']);
  expect(readFileSync(join(parent, 'file'), 'utf8')).toBe('keep');
});

// Tests `kvpaxos keygen` and the commands that use the generated encryption keys.

import {
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { formatConfig, parseConfig } from '../../../src/kvpaxos/schemas/config.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { parseJsonOutput } from '../cli-harness.ts';
import { freePort } from '../queue/redis.ts';
import { createStoreCli } from './cli-harness.ts';

const cli = createStoreCli();
afterAll(() => cli.cleanUp());

async function allocateAddress(id: number): Promise<ReplicaConfig['replicas'][number]> {
  const [peer, client] = [await freePort(), await freePort()].map(
    (port) => `tcp://127.0.0.1:${String(port)}`,
  );
  return { id, peer: peer as string, client: client as string };
}

it('keygen secures a cluster so that only clients with the generated key file can connect', async () => {
  const replicas = [await allocateAddress(0)];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'r0', voters: [0], replicas };
  const file = join(cli.directory, 'r0.yaml');
  writeFileSync(file, `# Ours.\n${formatConfig(config)}`);
  expect(await cli.run('keygen', 'r0.yaml', '--out', 'ops.key')).toMatchObject({ code: 0 });
  for (const name of ['r0.yaml', 'ops.key']) {
    expect(statSync(join(cli.directory, name)).mode & 0o777).toBe(0o600);
  }
  const text = readFileSync(file, 'utf8');
  expect(text).toMatch(/^# Ours\.\n/);
  const securedConfig = parseConfig(text, 'r0.yaml');
  expect(parseConfig(formatConfig(securedConfig), 'again.yaml')).toStrictEqual(securedConfig);

  const replica = await startReplica({ ...securedConfig, dir: join(cli.directory, 'r0') });
  expect(await cli.run('put', 'x', '1', '--key', 'ops.key')).toMatchObject({ code: 0 });
  cli.env['KVPAXOS_KEY'] = 'ops.key';
  expect(await cli.run('get', 'x')).toMatchObject({ stdout: '1\n' });
  expect((await cli.run('status')).stdout).toMatch(/tcp:\/\/127\.0\.0\.1:\d+\n$/);
  delete cli.env['KVPAXOS_KEY'];
  const resultWithoutKey = await cli.run('get', 'x', '--endpoints', replica.client);
  expect(resultWithoutKey).toMatchObject({
    code: 255,
    stderr: `kvpaxos: connection rejected by ${replica.client}: only one side of the connection has encryption keys configured\n`,
  });
  await replica.stop();

  expect((await cli.run('keygen', 'r0.yaml')).stderr).toContain('r0.yaml already has keys');
  const mismatchedConfig = { ...securedConfig, keys: { secret: '11'.repeat(32), clients: [] } };
  writeFileSync(file, formatConfig(mismatchedConfig));
  expect((await cli.run('serve', '--config', 'r0.yaml')).stderr).toContain(
    'r0.yaml: keys.secret does not match the public key in replicas.0.key',
  );
  const { keys: _, ...configWithoutSecret } = securedConfig;
  writeFileSync(file, formatConfig(configWithoutSecret));
  expect((await cli.run('serve', '--config', 'r0.yaml')).stderr).toContain(
    'replicas have public keys, but "keys" is missing',
  );
}, 60_000);

it('keygen fails without changing any file if the configuration of a replica is missing', async () => {
  const replicas = [await allocateAddress(0), await allocateAddress(1)];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'r0', voters: [0, 1], replicas };
  writeFileSync(join(cli.directory, 'one.yaml'), formatConfig(config));
  const before = readFileSync(join(cli.directory, 'one.yaml'), 'utf8');
  const { code, stderr } = await cli.run('keygen', 'one.yaml');
  expect([code, stderr]).toEqual([
    254,
    expect.stringContaining('the configuration of replica 1 is missing'),
  ]);
  expect(readFileSync(join(cli.directory, 'one.yaml'), 'utf8')).toBe(before);
});

it('keygen changes only the configurations, and nothing if its key file exists', async () => {
  const cwd = join(cli.directory, 'taken');
  mkdirSync(cwd);
  const replicas = [await allocateAddress(0)];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'r0', voters: [0], replicas };
  const files = { 'real.yaml': formatConfig(config), 'ops.key': 'admin', 'r0.yaml.part': 'draft' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  symlinkSync('real.yaml', join(cwd, 'r0.yaml'));
  const read = (): Record<string, string> =>
    Object.fromEntries(
      readdirSync(cwd).map((name) => [name, readFileSync(join(cwd, name), 'utf8')]),
    );
  const before = read();
  for (const out of ['ops.key', 'r0.yaml']) {
    const { code, stderr } = await cli.runWith({ cwd }, 'keygen', 'r0.yaml', '--out', out);
    expect([code, stderr]).toEqual([254, expect.stringContaining(`${out} already exists`)]);
    expect(read()).toEqual(before);
  }
  await cli.runWith({ cwd }, 'keygen', 'r0.yaml', '--out', 'new.key');
  const secret = expect.stringContaining('secret') as string;
  expect(read()).toEqual({ ...before, 'new.key': secret, 'r0.yaml': secret, 'real.yaml': secret });
});

it('keygen prints a new key pair when given no configuration files', async () => {
  const keyPair = parseJsonOutput(await cli.run('keygen', '--json'));
  expect(keyPair).toMatchObject({ format: 'kvpaxos/key-pair@1', endpoints: [] });
  expect([keyPair['public'], keyPair['secret']].join(' ')).toMatch(/^[0-9a-f]{64} [0-9a-f]{64}$/);
});

it('keygen --role adds a restricted client to a cluster that already has keys', async () => {
  const replicas = [await allocateAddress(0)];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'roles', voters: [0], replicas };
  const file = join(cli.directory, 'roles.yaml');
  writeFileSync(file, formatConfig(config));
  await cli.run('keygen', 'roles.yaml', '--out', 'admin.key');
  await cli.run('keygen', 'roles.yaml', '--role', 'read-write', '--out', 'first.key');
  await cli.run('keygen', 'roles.yaml', '--role', 'read-write', '--out', 'second.key');
  const securedConfig = parseConfig(readFileSync(file, 'utf8'), 'roles.yaml');
  const replica = await startReplica({ ...securedConfig, dir: join(cli.directory, 'roles') });
  onTestFinished(() => replica.stop());
  for (const key of ['first.key', 'second.key']) {
    expect(await cli.run('put', 'x', '1', '--key', key)).toMatchObject({ code: 0 });
    expect((await cli.run('transfer', '0', '--key', key)).stderr).toContain('role read-write');
  }
  expect(await cli.run('transfer', '0', '--key', 'admin.key')).toMatchObject({ code: 0 });
}, 60_000);

it('keygen --role fails without configuration files', async () => {
  const { stderr } = await cli.run('keygen', '--role', 'read-only');
  expect(stderr).toContain('--role needs the configuration files');
});

it('parseConfig rejects a key that has two roles', async () => {
  const [secret, replicaKey, clientKey] = ['1'.repeat(64), '2'.repeat(64), '3'.repeat(64)];
  const replicas = [{ ...(await allocateAddress(0)), key: replicaKey }];
  const config = { cluster: '00000000000000ab', replica: 0, dir: 'r0', voters: [0], replicas };
  const parse = (clients: string[], readOnly: string[]): ReplicaConfig =>
    parseConfig(formatConfig({ ...config, keys: { secret, clients, readOnly } }), 'r0.yaml');
  expect(() => parse([replicaKey], [clientKey])).not.toThrow();
  expect(() => parse([clientKey], [clientKey])).toThrow('also listed in "keys.clients"');
  expect(() => parse([], [replicaKey])).toThrow('also listed in "replicas"');
});

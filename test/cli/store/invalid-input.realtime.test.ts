// Tests that the kvpaxos CLI rejects invalid input with an error that gives the problem, its
// location and a remedy.

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { formatConfig, parseConfig } from '../../../src/kvpaxos/schemas/config.ts';
import type { ReplicaConfig } from '../../../src/kvpaxos/runtime/config.ts';
import { parseJsonOutput } from '../cli-harness.ts';
import { freePort } from '../queue/redis.ts';
import { createStoreCli, startProgram } from './cli-harness.ts';

const cli = createStoreCli();
afterAll(() => cli.cleanUp());

const CONFIG: ReplicaConfig = {
  cluster: '00000000000000ab',
  replica: 0,
  dir: 'r0',
  voters: [0],
  replicas: [{ id: 0, peer: 'tcp://127.0.0.1:7590', client: 'tcp://127.0.0.1:7490' }],
};

function writeTestFile(name: string, text: string): string {
  writeFileSync(join(cli.directory, name), text);
  return name;
}

describe('replica configuration files', () => {
  it('a configuration round-trips through formatConfig and parseConfig', () => {
    const full: ReplicaConfig = {
      ...CONFIG,
      quorums: { phase1: 1, phase2: 1 },
      listen: { peer: 'tcp://*:7590', client: 'tcp://127.0.0.1:*' },
      settings: { electionMs: 500, reads: 'lease' },
    };
    expect(parseConfig(formatConfig(full), 'full.yaml')).toStrictEqual(full);
    expect(parseConfig(formatConfig(CONFIG), 'some.yaml')).toStrictEqual(CONFIG);
  });

  it.each([
    [
      'a misspelled setting',
      'settings: { electoinMs: 5 }',
      /c\.yaml:8:\d+: settings\.electoinMs: unknown field; did you mean "electionMs"\?/,
    ],
    [
      'an invalid listen endpoint',
      'listen: { peer: here, client: "tcp://*:1" }',
      /listen\.peer: expected an endpoint to listen on, such as tcp:\/\/\*:7400; got "here"/,
    ],
    [
      'a mistyped secret key, which it does not print',
      `keys: { secret: ${'ab'.repeat(31)}, clients: [] }`,
      /keys\.secret: expected a key .*; got "KEY\n/,
    ],
    [
      'a quorum larger than the cluster',
      'quorums: { phase1: 1, phase2: 2 }',
      /quorums: a quorum must have from 1 to 1 members/,
    ],
  ])('serve rejects a configuration with %s and names the field', async (_, line, message) => {
    const file = writeTestFile('c.yaml', `${formatConfig(CONFIG)}${line}\n`);
    const { code, stderr } = await cli.run('serve', '--config', file);
    expect(code).toBe(254);
    expect(stderr).toMatch(message);
  });

  it.each([
    ['an unknown replica ID', { replica: 4 }, 'replica: replica 4 is not listed in "replicas"'],
    ['an unknown voter', { voters: [0, 3] }, 'voters.1: replica 3 is not listed in "replicas"'],
    [
      'replica IDs that do not start at 0',
      { replicas: [{ ...CONFIG.replicas[0], id: 1 }] },
      'replica IDs must be consecutive from 0; expected 0, got 1',
    ],
    ['a duplicate voter', { voters: [0, 0] }, 'each voter only once'],
  ])('init rejects a configuration with %s', async (_, changes, message) => {
    const file = writeTestFile('w.yaml', formatConfig({ ...CONFIG, ...changes } as ReplicaConfig));
    const { code, stderr } = await cli.run('init', '--config', file);
    expect(code).toBe(254);
    expect(stderr).toContain(message);
  });
});

describe('data directories', () => {
  it('serve --bootstrap rejects a directory that is already initialized', async () => {
    const file = writeTestFile('once.yaml', formatConfig({ ...CONFIG, dir: 'once' }));
    expect(await cli.run('init', '--config', file)).toMatchObject({
      code: 0,
      stdout: 'once is ready for replica 0\n',
    });
    const secondBootstrap = await cli.run('serve', '--bootstrap', '--config', file);
    expect(secondBootstrap.code).toBe(254);
    expect(secondBootstrap.stderr).toContain('once already has kvpaxos files');
    expect(secondBootstrap.stderr).toContain('run kvpaxos serve without --bootstrap');
  });

  it('serve rejects a directory that belongs to another cluster', async () => {
    const otherClusterFile = writeTestFile(
      'theirs.yaml',
      formatConfig({ ...CONFIG, dir: 'theirs' }),
    );
    expect(await cli.run('init', '--config', otherClusterFile)).toMatchObject({ code: 0 });
    const ownConfig = { ...CONFIG, cluster: '00000000000000cd', dir: 'theirs' };
    const { code, stderr } = await cli.run(
      'serve',
      '--config',
      writeTestFile('o.yaml', formatConfig(ownConfig)),
    );
    expect(code).toBe(254);
    expect(stderr).toContain(
      'is the data directory of replica 0 of cluster 00000000000000ab, not of replica 0',
    );
    expect(stderr).toContain("use this replica's own directory");
  });

  it("serve and inspect reject a directory that contains only a part of the store's files", async () => {
    mkdirSync(join(cli.directory, 'other'));
    writeTestFile('other/snapshot-00000001', 'hello');
    const file = writeTestFile('other.yaml', formatConfig({ ...CONFIG, dir: 'other' }));
    const { code, stdout } = await cli.run('serve', '--config', file, '--json');
    expect(code).toBe(254);
    expect(JSON.parse(stdout)).toMatchObject({ code: 'not-formatted' });
    expect(await cli.run('inspect', 'other')).toMatchObject({ code: 254 });
    expect(await cli.run('inspect', 'nowhere')).toMatchObject({ code: 254 });
  });

  it('a stale read from a replica with an empty directory times out instead of reporting the key as absent', async () => {
    const listen = { peer: 'tcp://127.0.0.1:*', client: 'tcp://127.0.0.1:*' };
    const port = await freePort();
    const replicas = [
      { id: 0, peer: 'tcp://127.0.0.1:1', client: `tcp://127.0.0.1:${String(port)}` },
    ];
    const config = {
      ...CONFIG,
      replicas,
      dir: 'empty',
      listen: { ...listen, client: replicas[0]?.client ?? '' },
    };
    const file = writeTestFile('empty.yaml', formatConfig(config));
    const child = startProgram(cli.directory, ['serve', '--config', file]);
    const exit = new Promise((done) => child.once('close', done));
    await new Promise((ready) => child.stdout?.once('data', ready));
    const argv = ['--read', 'stale', '--timeout', '2', '--endpoints', replicas[0]?.client ?? ''];
    expect(await cli.run('get', 'x', ...argv)).toMatchObject({ code: 2 });
    child.kill('SIGTERM');
    await exit;
  }, 60_000);

  it('dev rejects a different --replicas or --port for an existing cluster', async () => {
    const argv = ['dev', '--dir', 'kept'];
    const child = startProgram(cli.directory, [...argv, '--port', '0', '--json']);
    const exit = new Promise((done) => child.once('close', done));
    await new Promise((ready) => child.stdout?.once('data', ready));
    child.kill('SIGTERM');
    await exit;
    expect(existsSync(join(cli.directory, 'kept/r2.yaml'))).toBe(true);
    expect(await cli.run(...argv, '--replicas', '5')).toMatchObject({ code: 254 });
    expect((await cli.run(...argv, '--port', '7000')).stderr).toContain('Omit --port');
  }, 120_000);
});

describe('files that belong to someone else', () => {
  it('dev creates no cluster beside the configuration of another one', async () => {
    mkdirSync(join(cli.directory, 'partial'));
    writeTestFile('partial/r1.yaml', 'ours');
    const { code, stderr } = await cli.run('dev', '--dir', 'partial', '--port', '0');
    expect([code, stderr]).toEqual([254, expect.stringContaining('r0.yaml is missing')]);
    expect(readdirSync(join(cli.directory, 'partial'))).toEqual(['r1.yaml']);
  });
});

it('serve refuses to listen beyond loopback without keys, before it writes anything', async () => {
  const listen = { peer: 'tcp://127.0.0.1:*', client: 'tcp://*:7490' };
  // A file in place of the directory stops the replica even if the check is missing.
  const dir = writeTestFile('not-a-directory', '');
  const file = writeTestFile('open.yaml', formatConfig({ ...CONFIG, dir, listen }));
  const { code, stderr } = await cli.run('serve', '--config', file);
  expect([code, stderr]).toEqual([254, expect.stringMatching(/no keys.*trustedNetwork: true/)]);
});

describe('command-line arguments', () => {
  it.each([
    ['B\uFFFDr', 'bear'],
    ['drink', 'caf\uFFFD'],
  ])('put %s %s is not valid UTF-8', async (...entry) => {
    const flags = [
      '--endpoints',
      `tcp://127.0.0.1:${String(await freePort())}`,
      '--timeout',
      '0.1',
    ];
    const { code, stderr } = await cli.run('put', ...entry, ...flags);
    expect([code, stderr]).toEqual([254, expect.stringContaining('is not valid UTF-8')]);
  });

  it.each([
    ['KVPAXOS_ENDPOINTS', { KVPAXOS_ENDPOINTS: '' }, []],
    ['KVPAXOS_KEY', { KVPAXOS_KEY: '' }, []],
    ['--endpoints', {}, ['--endpoints', ' , ']],
    ['bare.key', {}, ['--key', 'bare.key']],
  ])('does not fall back to the default port if %s has no endpoint', async (where, env, flags) => {
    writeTestFile('bare.key', `secret: ${'1'.repeat(64)}\n`);
    const result = await cli.runWith({ env }, 'get', 'x', '--json', ...flags);
    expect(parseJsonOutput(result)).toMatchObject({ code: 'arguments', where });
    expect(parseJsonOutput(result)['message']).toContain('gives no endpoint');
  });

  it.each([
    [['gte', 'x'], "unknown command 'gte'"],
    [['get'], "missing required argument 'key'"],
    [['cas', 'x', 'a'], 'usage: kvpaxos cas KEY FROM TO'],
    [['cas', '--absent', 'x', 'a', 'b'], 'usage: kvpaxos cas --absent KEY TO'],
    [
      ['get', 'x', '--endpoints', 'localhost'],
      "invalid endpoint 'localhost' in --endpoints. Expected tcp://HOST:PORT, such as tcp://127.0.0.1:7400",
    ],
    [
      ['get', 'x', '--timeout', 'soon'],
      'Expected a number of seconds greater than 0 and at most 10000000, or a duration such as 90s or 10m.',
    ],
    [['serve'], "required option '--config <file>' not specified"],
    [['member', 'add', 'r1'], 'Expected a whole number from 0 to 8.'],
  ])('rejects the invalid arguments %j with exit code 254', async (argv, message) => {
    const { code, stderr } = await cli.run(...argv);
    expect(code).toBe(254);
    expect(stderr).toContain(message);
  });

  it.each([
    ['typo.key', {}, []],
    ['KVPAXOS_ENDPOINTS', { KVPAXOS_ENDPOINTS: 'typo' }, []],
    ['--endpoints', { KVPAXOS_ENDPOINTS: 'typo' }, ['--endpoints', 'typo']],
  ])('names %s as the source of an invalid endpoint', async (where, env, flags) => {
    const key = writeTestFile('typo.key', `secret: ${'1'.repeat(64)}\nendpoints: typo\n`);
    const result = await cli.runWith({ env }, 'get', 'x', '--key', key, '--json', ...flags);
    expect(parseJsonOutput(result)).toMatchObject({ code: 'arguments', where });
    expect(parseJsonOutput(result)['message']).toContain(`'typo' in ${where}`);
  });

  it('reports an unreachable endpoint and suggests checking the cluster', async () => {
    const argv = ['get', 'x', '--endpoints', 'tcp://127.0.0.1:1', '--timeout', '0.2'];
    const { code, stderr } = await cli.run(...argv);
    expect(code).toBe(255);
    expect(stderr).toBe(
      'kvpaxos: no replica responded at tcp://127.0.0.1:1; check that the cluster is running\n',
    );
    expect(parseJsonOutput(await cli.run(...argv, '--json'))).toMatchObject({
      code: 'unreachable',
    });
  });

  it('--help lists the commands, and a missing command is a usage error', async () => {
    const { code, stdout } = await cli.run('--help');
    expect(code).toBe(0);
    for (const command of ['dev', 'serve', 'get', 'put', 'cas', 'status', 'member', 'inspect']) {
      expect(stdout).toContain(`  ${command} `);
    }
    expect(await cli.run()).toMatchObject({ code: 254 });
  });
});

describe('options that have no effect', () => {
  it('warns about lease settings when lease reads are disabled', async () => {
    // Replica 1 is not a voter, so --bootstrap fails before any socket opens.
    const learner = { id: 1, peer: 'tcp://127.0.0.1:7591', client: 'tcp://127.0.0.1:7491' };
    const replicas = [...CONFIG.replicas, learner];
    const config = formatConfig({ ...CONFIG, replica: 1, replicas, settings: { leaseMs: 100 } });
    const { stderr } = await cli.run(
      'serve',
      '--bootstrap',
      '--config',
      writeTestFile('l.yaml', config),
    );
    expect(stderr).toContain('settings.leaseMs has no effect');
  });

  it('warns about --ttl without --set, and rejects --key without replica public keys', async () => {
    const key = writeTestFile('client.key', `secret: ${'1'.repeat(64)}\n`);
    const endpoint = `tcp://127.0.0.1:${String(await freePort())}`;
    const flags = `--delete x --ttl 5 --key ${key} --endpoints ${endpoint} --timeout 0.1`;
    const { stderr } = await cli.run('commit', ...flags.split(' '));
    expect(stderr).toMatch(/--ttl has no effect.*\n.*would not be encrypted/);
  });
});

// Tests CurveZMQ authentication of clients and peers.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { curveKeyPair, Push } from 'zeromq';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { KeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import {
  curveClientOptions,
  checkExposure,
  newKeyPair,
  encodeZ85,
} from '../../../src/kvpaxos/runtime/keys.ts';
import type {
  ReplicaAddress,
  ReplicaConfig,
  RunningReplica,
} from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { waitUntil } from './cluster-harness.ts';

const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
const pairs = [newKeyPair(), newKeyPair()];
const authorizedKeys = newKeyPair();
const unknownKeys = newKeyPair();
const running: RunningReplica[] = [];
const logLines: string[] = [];
let replicas: ReplicaAddress[];

function createConfig(replica: number, pair: KeyPair | undefined): ReplicaConfig {
  return {
    cluster: '00000000000000ab',
    replica,
    dir: join(directory, `r${String(replica)}`),
    voters: [0, 1],
    replicas,
    ...(pair && { keys: { secret: pair.secret, clients: [authorizedKeys.public] } }),
  };
}

async function start(config: ReplicaConfig): Promise<RunningReplica> {
  const isNew = running.every(({ client }) => client !== replicas[config.replica]?.client);
  const replica = await startReplica(config, {
    bootstrap: isNew,
    logger: (line, level) => logLines.push(`${level} ${line}`),
  });
  running.push(replica);
  return replica;
}

beforeAll(async () => {
  replicas = [];
  for (const [id, { public: key }] of pairs.entries()) {
    const [peer, client] = [await freePort(), await freePort()].map(
      (port) => `tcp://127.0.0.1:${String(port)}`,
    );
    replicas.push({ id, peer: peer as string, client: client as string, key });
  }
  for (const [id, pair] of pairs.entries()) await start(createConfig(id, pair));
});
afterAll(async () => {
  for (const replica of running) await replica.stop();
  rmSync(directory, { recursive: true });
});

const endpoint = (): string => `${String(replicas[0]?.client)}#${String(replicas[0]?.key)}`;

async function connectClient(address: string, secretKey?: string): Promise<KvClient> {
  const keys = secretKey === undefined ? {} : { secretKey };
  return connect({ endpoints: [address], timeoutMs: 10_000, ...keys });
}

it('encodeZ85 encodes keys in the Z85 format that ZeroMQ expects', () => {
  const pair = curveKeyPair();
  expect(encodeZ85(authorizedKeys.public)).toHaveLength(pair.publicKey.length);
  // This is the test vector from ZeroMQ RFC 32.
  expect(encodeZ85('864fd26fb559f75b')).toBe('HelloWorld');
});

describe('a cluster with encryption keys', () => {
  it('serves a client with an authorized key', async () => {
    const client = await connectClient(endpoint(), authorizedKeys.secret);
    await client.put('x', '1');
    expect(await client.get('x', { read: 'here' })).toBe('1');
    await client.close();
    // Both replicas know the leader, which shows that they have authenticated each other.
    expect(running.map((replica) => replica.status().leader)).not.toContain(null);
  });

  it.each([
    [
      'without a key',
      () => connectClient(replicas[0]?.client ?? ''),
      'only one side of the connection has encryption keys configured',
    ],
    [
      "with only the replica's public key",
      () => connectClient(endpoint()),
      "does not accept this client's key",
    ],
    [
      'with an unknown key',
      () => connectClient(endpoint(), unknownKeys.secret),
      "does not accept this client's key",
    ],
  ])('rejects a client that connects %s', async (_, tryConnect, reason) => {
    await expect(tryConnect()).rejects.toThrow(reason);
  });

  it('a client cannot connect if its endpoint has the wrong public key for the replica', async () => {
    const endpoints = [`${String(replicas[0]?.client)}#${unknownKeys.public}`];
    const connection = connect({ endpoints, secretKey: authorizedKeys.secret, timeoutMs: 500 });
    await expect(connection).rejects.toThrow(
      'check that the cluster is running and that the public keys in the endpoints are correct',
    );
  });

  it('logs a warning when it rejects an unknown client key', () => {
    expect(logLines.join('\n')).toMatch(
      /warn rejected a client at 127\.0\.0\.1 with the unknown key [0-9a-f]{64} \(1 so far\)/,
    );
  });

  it('rejects a client key on the peer socket', async () => {
    const [{ peer = '', key = '' } = {}] = replicas;
    const socket = new Push({
      ...curveClientOptions({ server: key, secret: authorizedKeys.secret }),
      linger: 0,
    });
    const authFailure = new Promise((resolve) => socket.events.on('handshake:error:auth', resolve));
    socket.connect(peer);
    await authFailure;
    socket.close();
    expect(logLines.join('\n')).toContain('rejected a replica at 127.0.0.1');
  });

  it('loses its quorum when a replica restarts without keys, and recovers when the keys are restored', async () => {
    await running[1]?.stop();
    const keyless = replicas.map(({ key: _, ...address }) => address);
    const unsecuredReplica = await start({ ...createConfig(1, undefined), replicas: keyless });
    await waitUntil('the cluster has no leader', () => running[0]?.status().leader === null);
    await unsecuredReplica.stop();
    await start(createConfig(1, pairs[1]));
    const client = await connectClient(endpoint(), authorizedKeys.secret);
    expect(await client.get('x')).toBe('1');
    await client.close();
  });
});

it('a replica may listen beyond loopback only with keys or on a trusted network', () => {
  const [address] = replicas;
  const config = (host: string, keys?: KeyPair): ReplicaConfig => ({
    ...createConfig(0, keys),
    replicas: [{ ...(address as ReplicaAddress), peer: `tcp://${host}:7500` }],
  });
  for (const host of ['127.0.0.1', '127.1.2.3', 'localhost', '[::1]']) {
    expect(checkExposure(config(host))).toBeNull();
  }
  for (const host of ['10.0.0.1', 'localhost.example', '127.example', '[::]', '*']) {
    expect(checkExposure(config(host))).toContain(`can reach tcp://${host}:7500`);
    expect(checkExposure(config(host, pairs[0]))).toBeNull();
    expect(checkExposure({ ...config(host), trustedNetwork: true })).toBeNull();
    const listen = { peer: 'tcp://127.0.0.1:*', client: 'tcp://127.0.0.1:*' };
    expect(checkExposure({ ...config(host), listen })).toBeNull();
  }
});

it('startReplica rejects a secret key that does not match the configured public key', async () => {
  await expect(startReplica(createConfig(0, unknownKeys))).rejects.toThrow(
    'keys.secret does not match the public key in replicas.0.key',
  );
});

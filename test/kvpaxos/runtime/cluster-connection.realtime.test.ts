// Tests how a running client reacts when the keys or the cluster behind its endpoints change.

// @module-tag own-process

import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Router } from 'zeromq';
import { ClusterConnection, findCluster } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import { newKeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import { freePort } from '../../cli/queue/redis.ts';
import { waitUntil } from './cluster-harness.ts';
import { SecuredCluster } from './secured-cluster.ts';
import { encodeFrame, NO_REPLICA } from '../../../src/kvpaxos/runtime/frame.ts';

const pair = newKeyPair();
const KEYS = { clients: [pair.public] };
const unusedPort = await freePort();

interface Events {
  readonly links: [replica: number, isUp: boolean][];
  readonly fatal: string[];
}

function record(connection: ClusterConnection): Events {
  const events: Events = { links: [], fatal: [] };
  connection.setHandlers(
    () => undefined,
    (replica, isUp) => events.links.push([replica, isUp]),
    (message) => events.fatal.push(message),
  );
  return events;
}

async function expectResponse(connection: ClusterConnection, replica: number): Promise<void> {
  const responds = async (): Promise<boolean> =>
    (await connection.query(replica, 'status', 500)) !== null;
  await waitUntil(`replica ${String(replica)} responds`, responds);
}

describe('ClusterConnection', { timeout: 60_000 }, () => {
  it('learns the new key of a replica while another replica still lists the old key', async () => {
    const cluster = await SecuredCluster.start(3, KEYS);
    const connection = await cluster.connect(pair);
    const { fatal } = record(connection);
    const emitWarning = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => emitWarning.mockRestore());
    cluster.replicaKeys[2] = newKeyPair();
    await cluster.restart(1, 2);
    await expectResponse(connection, 2);
    expect(emitWarning).not.toHaveBeenCalled();
    expect(fatal).toEqual([]);
  });

  it('reports a revoked key only after the last replica rejects it, and recovers', async () => {
    const cluster = await SecuredCluster.start(2, KEYS);
    const connection = await cluster.connect(pair);
    const { fatal } = record(connection);
    cluster.clientKeys = { clients: [] };
    await cluster.restart(0);
    await connection.statuses(7000);
    expect(fatal).toEqual([]);

    await cluster.restart(1);
    await waitUntil('the revocation is reported', () => fatal.length > 0);
    expect(fatal[0]).toContain("does not accept this client's key; authorize");
    await sleep(2500);
    expect(fatal).toHaveLength(1);
    await connection.statuses(1);
    await waitUntil('the revocation is reported again', () => fatal.length === 2);

    cluster.clientKeys = KEYS;
    await cluster.restart(1);
    await expectResponse(connection, 1);
    fatal.length = 0;
    await connection.statuses(1500);
    expect(fatal).toEqual([]);
  });

  it('reports a different cluster ID after waiting for the unreachable replicas', async () => {
    const cluster = await SecuredCluster.start(2, KEYS);
    const connection = await cluster.connect(pair);
    const { fatal } = record(connection);
    await cluster.stop(0, 1);
    cluster.id = '00000000000000cd';
    await cluster.restart(0);
    expect(await connection.query(0, 'hello', 2500)).toBeNull();
    expect(fatal).toEqual([]);
    await waitUntil('the other cluster is reported', () => fatal.length > 0);
    expect(fatal[0]).toContain('replica 0 now belongs to a different cluster (00000000000000cd)');
  });

  it('reports a replica that was never reachable as down, once', async () => {
    const cluster = await SecuredCluster.start(1, KEYS);
    const { hello } = await cluster.connect(pair);
    await cluster.stop(0);
    const connection = new ClusterConnection(hello, pair.secret);
    onTestFinished(() => connection.close());
    const events = record(connection);
    await sleep(1500);
    expect(events).toEqual({ links: [[0, false]], fatal: [] });
    await cluster.restart(0);
    await waitUntil('the replica is up', () => events.links.at(-1)?.[1] === true);
  });

  it('sends nothing while it is idle', async () => {
    const cluster = await SecuredCluster.start(1, KEYS);
    const connection = await cluster.connect(pair);
    const framesIn = async (): Promise<number> =>
      (await connection.statuses(10_000)).get(0)?.counters.framesIn ?? NaN;
    await framesIn();
    await sleep(500);
    const before = await framesIn();
    await sleep(3000);
    expect(await framesIn()).toBe(before + 1);
  });
});

describe('findCluster', () => {
  it('accepts a comma-separated string with spaces and empty items', async () => {
    const cluster = await SecuredCluster.start(2, KEYS);
    const connection = await findCluster(
      ` ${cluster.endpoints.join(' , ')},\n`,
      10_000,
      pair.secret,
    );
    connection.close();
    expect(connection.hello.cluster).toBe(cluster.id);
  });

  const endpoint = `tcp://127.0.0.1:${String(unusedPort)}#${pair.public}`;
  it.each<[string, unknown, unknown, RegExp]>([
    ['missing endpoints', undefined, undefined, /^endpoints .* type undefined$/],
    ['an endpoint that is a number', [7400], undefined, /^endpoints .* type number$/],
    ['an empty array', [], undefined, /^endpoints .* an empty list$/],
    ['a string without endpoints', ' , ', undefined, /^endpoints .* an empty list$/],
    ['a truncated public key', endpoint.slice(0, -1), undefined, /^endpoints .* got 'tcp:/],
    ['a secret key as an endpoint', pair.secret, undefined, /^endpoints .* got 'KEY'$/],
    ['a truncated secret key', endpoint, pair.secret.slice(1), /^secretKey .* length 63;/],
    [
      'a secret key that would not be used',
      endpoint.split('#')[0],
      pair.secret,
      /not be encrypted/,
    ],
    ['a key pair as the secret key', endpoint, pair, /^secretKey .* type object;/],
  ])('rejects %s', async (_, endpoints, secretKey, message) => {
    await expect(findCluster(endpoints as string, 100, secretKey as string)).rejects.toMatchObject({
      name: 'KvError',
      code: 'fail',
      message: expect.stringMatching(message) as string,
    });
  });
});

it('findCluster rejects a replica that does not state its limits', async () => {
  const router = new Router({ linger: 0 });
  onTestFinished(() => router.close());
  await router.bind('tcp://127.0.0.1:*');
  const [cluster, client] = ['00000000000000ab', router.lastEndpoint ?? ''];
  const discovery = findCluster(client, 60_000);
  const [connection = ''] = await router.receive();
  const answer = { cluster, replica: 0, format: 2, replicas: [{ id: 0, client }] };
  const part = Buffer.from(JSON.stringify({ question: 'hello', answer }));
  const header = { kind: 'answer', cluster, from: 0, to: NO_REPLICA, change: 0 } as const;
  await router.send([connection, encodeFrame(header, [part])]);
  await expect(discovery).rejects.toThrow('does not support; upgrade the cluster');
});

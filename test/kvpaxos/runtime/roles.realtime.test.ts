// Tests that a replica limits each client to the role of its key.

// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import { Dealer } from 'zeromq';
import { Authenticator } from '../../../src/kvpaxos/runtime/authenticator.ts';
import { changeCluster } from '../../../src/kvpaxos/runtime/client/admin.ts';
import type { ClusterConnection } from '../../../src/kvpaxos/runtime/client/cluster.ts';
import { createClient } from '../../../src/kvpaxos/runtime/client/methods.ts';
import { decodeFrame, encodeFrame, NO_REPLICA } from '../../../src/kvpaxos/runtime/frame.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import type { KeyPair } from '../../../src/kvpaxos/runtime/keys.ts';
import {
  curveClientOptions,
  newKeyPair,
  parseKeyedEndpoint,
} from '../../../src/kvpaxos/runtime/keys.ts';
import { decodeMessage } from '../../../src/kvpaxos/protocol/codec/message.ts';
import { clientId, replicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../../src/kvpaxos/protocol/message.ts';
import { SecuredCluster } from './secured-cluster.ts';

const [admin, writer, reader] = [newKeyPair(), newKeyPair(), newKeyPair()];
const KEYS = { clients: [admin.public], readWrite: [writer.public], readOnly: [reader.public] };
const TRANSFER = { kind: 'transfer', to: replicaId(0) } as const;
const HEADER = { client: clientId(7), request: 1 };

function exchange(connection: ClusterConnection, message: ClientMessage): Promise<ClientReply> {
  return new Promise((resolve) => {
    connection.setHandlers((_, reply) => resolve(reply));
    connection.send(replicaId(0), message);
  });
}

it('only admin keys and replica keys may change the cluster', async () => {
  const cluster = await SecuredCluster.start(1, KEYS);
  const transfer = async (pair: KeyPair): Promise<void> =>
    changeCluster(await cluster.connect(pair), TRANSFER, 10_000);
  for (const pair of [admin, ...cluster.replicaKeys]) await transfer(pair);
  await expect(transfer(writer)).rejects.toThrow(/role read-write; .* keys\.clients/);
  await expect(transfer(reader)).rejects.toThrow(/role read-only; .* keys\.clients/);
});

it('a read-only key can read, list and watch what a read-write key wrote', async () => {
  const cluster = await SecuredCluster.start(1, KEYS);
  await createClient(await cluster.connect(writer), 10_000).put('x', '1');
  const client = createClient(await cluster.connect(reader), 10_000);
  expect(await client.get('x')).toBe('1');
  expect((await client.entries().next()).value).toEqual(['x', '1']);
  expect((await client.watch().next()).value).toMatchObject({ entries: new Map([['x', '1']]) });
});

it("a read-only key can neither register nor write in another key's session", async () => {
  const cluster = await SecuredCluster.start(1, KEYS);
  const store = createClient(await cluster.connect(admin), 10_000);
  await store.put('x', '1');
  const registration = { kind: 'register', ...HEADER, request: 0 } as const;
  const registered = await exchange(await cluster.connect(writer), registration);
  if (registered.kind !== 'registered') expect.fail(`the reply was ${registered.kind}`);
  const connection = await cluster.connect(reader);
  expect(await exchange(connection, registration)).toMatchObject({
    kind: 'refused',
    reason: expect.stringMatching(/role read-only; .* keys\.readWrite/) as string,
  });
  const operation = { kind: 'put', key: 'x', value: '2' } as const;
  const { session } = registered;
  const write = { ...HEADER, session, sequence: 1, acknowledged: 0, operation };
  expect((await exchange(connection, { kind: 'request', ...write })).kind).toBe('expired');
  expect(await store.get('x')).toBe('1');
});

it('a client that chooses its own routing ID keeps the role of its key', async () => {
  const cluster = await SecuredCluster.start(1, KEYS);
  const { endpoint, key } = parseKeyedEndpoint(cluster.endpoints[0] ?? '');
  const options = curveClientOptions({ server: key ?? '', secret: reader.secret });
  const dealer = new Dealer({ ...options, routingId: 'admin', linger: 0, receiveTimeout: 10_000 });
  onTestFinished(() => dealer.close());
  dealer.connect(endpoint);
  const header = { cluster: cluster.id, from: NO_REPLICA, to: NO_REPLICA, change: 0 };
  const part = encodePart({ kind: 'change', ...HEADER, change: TRANSFER }, 2);
  await dealer.send(encodeFrame({ kind: 'client', ...header }, [part], false));
  const replies = (await dealer.receive()).flatMap((frame) => decodeFrame(frame).parts);
  expect(replies.map((reply) => decodeMessage(reply))).toMatchObject([
    { reason: expect.stringContaining('role read-only') as string },
  ]);
});

it('a connection with an unassigned routing ID gets no response, and recovers by reconnecting', async () => {
  const cluster = await SecuredCluster.start(1, KEYS);
  const connection = await cluster.connect(admin);
  await connection.query(0, 'status', 10_000);
  // Replace the routing ID of the existing connection, as if the client's own ID had won.
  const roleOf = Reflect.get(Authenticator.prototype, 'roleOf');
  const spy = vi.spyOn(Authenticator.prototype, 'roleOf');
  onTestFinished(() => spy.mockRestore());
  let firstId: Buffer | undefined;
  spy.mockImplementation(function (this: Authenticator, id: Buffer) {
    firstId ??= id;
    return roleOf.call(this, id.equals(firstId) ? Buffer.from('admin') : id);
  });
  expect(await connection.query(0, 'status', 1000)).toBeNull();
  expect(await connection.query(0, 'status', 20_000)).toMatchObject({ replica: 0 });
}, 40_000);

it('changeCluster reports an unknown outcome if a denial follows an unanswered attempt', async () => {
  const cluster = await SecuredCluster.start(2, KEYS);
  const connection = await cluster.connect(writer);
  await cluster.stop(0);
  await expect(changeCluster(connection, TRANSFER, 10_000)).rejects.toMatchObject({
    code: 'unknown',
    message: expect.stringMatching(/role read-write; .* an earlier attempt/) as string,
  });
});

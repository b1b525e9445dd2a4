// Tests that the client library rejects a call with an invalid argument and serves other calls.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { KvClient } from '../../../src/kvpaxos/runtime/client/connect.ts';
import { connect } from '../../../src/kvpaxos/runtime/client/connect.ts';
import type { RunningReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { startReplica } from '../../../src/kvpaxos/runtime/start-replica.ts';
import { freePort } from '../../cli/queue/redis.ts';

const dir = mkdtempSync(join(tmpdir(), 'linlab-test-'));
let replica: RunningReplica;
let client: KvClient;

beforeAll(async () => {
  const endpoint = async () => `tcp://127.0.0.1:${String(await freePort())}`;
  const replicas = [{ id: 0, peer: await endpoint(), client: await endpoint() }];
  replica = await startReplica({
    cluster: '00000000000000ab',
    replica: 0,
    dir,
    voters: [0],
    replicas,
    settings: { valueUnitsMax: 1000 },
  });
  client = await connect({ endpoints: replica.client });
});
afterAll(async () => {
  await client.close();
  await replica.stop();
  rmSync(dir, { recursive: true });
});

it.each<[keyof KvClient, unknown[], string]>([
  ['put', ['a', undefined], 'the value must be a string, but received undefined'],
  ['put', ['a', 5], 'the value must be a string, but received 5'],
  ['put', ['a', 'b', 5000], 'options must be an object'],
  ['put', ['a', 'b', { ttlMs: '5' }], 'ttlMs must be a number'],
  ['put', ['a', 'b', { ttlMs: Number.NaN }], 'the TTL must be an integer'],
  ['put', ['a', 'b', { signal: true }], 'signal must be an AbortSignal'],
  ['append', ['a', Buffer.from('b')], 'the value must be a string'],
  ['get', [7], 'the key must be a string'],
  ['get', ['a', { read: 'local' }], "read must be 'leader', 'here' or 'stale'"],
  ['delete', [['a']], 'the key must be a string'],
  ['cas', ['a', undefined, 'b'], 'the expected value must be a string or null'],
  ['put', ['a', 'b', { ttl: 5 }], 'put: unknown option `ttl`. Did you mean `ttlMs`?'],
  ['put', ['a', 'b', { expiresIn: 5 }], 'unknown option `expiresIn`. Valid options: ttlMs, signal'],
  ['commit', [{ when: { a: null }, set: { a: 'b' } }], 'commit: unknown option `when`'],
  ['delete', ['a', { ifValue: 'b' }], 'delete: unknown option `ifValue`'],
  ['get', ['a', { timeoutMs: 5 }], 'get: unknown option `timeoutMs`'],
  ['entries', [{ prefix: 'a', limit: 1 }], 'entries: unknown option `limit`'],
  ['commit', [{ If: { a: 'c' }, set: { a: 'b' } }], 'unknown option `If`'],
  ['commit', [{ set: { a: 'b' } }, { ttlMs: 5 }], 'ttlMs must be a field of the commit'],
  ['commit', [{ set: { a: 'b' }, ttlMs: 9 }, { ttlMs: 5 }], 'ttlMs must be a field of the commit'],
  ['append', ['a', 'b', { ttlMs: 5 }], 'append: unknown option `ttlMs`'],
  ['put', ['a', 'b', { if: { a: 'c' } }], 'put: unknown option `if`'],
  ['commit', [], 'the commit must be an object'],
  ['commit', [{ a: 'b' }], 'commit: unknown option `a`'],
  ['commit', [{ set: new Map([['a', 'b']]) }], 'set must be an object'],
  ['commit', [{ if: { a: undefined }, set: { a: 'b' } }], 'if["a"] must be a string or null'],
  ['entries', ['a'], 'the range must be an object like { prefix }'],
  ['entries', [{ to: 5 }], 'to must be a string'],
  ['watch', [{ prefix: 'a' }], 'the prefix must be a string'],
  ['watch', ['a', { after: '3' }], 'after must be the revision of an event'],
])('%s with the arguments %j fails and changes nothing', async (method, args, message) => {
  await client.put('a', 'kept');
  const result = Reflect.apply(client[method], client, args) as Promise<unknown> | AsyncGenerator;
  await expect('next' in result ? result.next() : result).rejects.toMatchObject({
    code: 'fail',
    message: expect.stringContaining(message),
  });
  expect(await client.get('a')).toBe('kept');
});

it('a commit is not affected by later changes to its argument', async () => {
  const set = { copied: 'before' };
  const fresh = await connect({ endpoints: replica.client });
  const pending = fresh.commit({ set });
  set.copied = 'after';
  await pending;
  expect(await fresh.get('copied')).toBe('before');
  await fresh.close();
});

it('a put with a TTL and an overlapping delete take effect in call order', async () => {
  await Promise.all([client.put('lock', 'me', { ttlMs: 600_000 }), ...['lock'].map(client.delete)]);
  expect(await client.get('lock')).toBeNull();
});

it.each([undefined, { endpoints: 'tcp://127.0.0.1:1', timeoutMs: -1 }])(
  'connect rejects the options %j',
  async (options) => {
    await expect(connect(options as never)).rejects.toThrow(/must be/);
  },
);

it.each([
  ['timeout', 'timeoutMs'],
  ['secret', 'secretKey'],
  ['endpoint', 'endpoints'],
])('connect rejects the option %s and suggests %s', async (name, meant) => {
  await expect(connect({ endpoints: replica.client, [name]: 1 })).rejects.toThrow(
    `connect: unknown option \`${name}\`. Did you mean \`${meant}\`?`,
  );
});

it('a cas with a TTL makes the key expire only if the comparison holds', async () => {
  await client.put('held', 'you');
  expect(await client.cas('held', null, 'me', { ttlMs: 1 })).toBe(false);
  expect(await client.cas('free', null, 'me', { ttlMs: 1 })).toBe(true);
  await expect.poll(() => client.get('free'), { timeout: 20_000 }).toBeNull();
  expect(await client.get('held')).toBe('you');
});

it("a value above the cluster's limit fails only its own write", async () => {
  const writes = [1, 1001, 1].map((length) => client.put('a', 'v'.repeat(length)));
  expect(await Promise.allSettled(writes)).toMatchObject([
    { status: 'fulfilled' },
    { reason: { code: 'fail' } },
    { status: 'fulfilled' },
  ]);
});

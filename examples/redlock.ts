// Tests a Redlock-style lock on three independent Redis servers. A client holds the lock once it
// has set a key on a majority. A server without persistence loses the key when it restarts, which
// lets a second client acquire the lock. With SYNCED=1, the servers sync every write and the lock
// is safe. Locks never expire in this test: see `linlab init redis-lock` for that failure.
//
// Requires `redis-server` on the PATH and `npm install ioredis`.

import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import type { TargetNode, ProcessNode } from 'linlab';
import { Aborted, defineSystem, fc } from 'linlab';
import { mutex } from 'linlab/porcupine';

const isSynced = process.env['SYNCED'] === '1';
/** With many owners, few releases come from the holder, so the lock is often held throughout a restart. */
const owner = fc.constantFrom('ann', 'bob', 'cat', 'dan', 'eve', 'fay', 'gus', 'hal', 'ida', 'joe');

const MAJORITY = 2;
/** The TTL is longer than any run, so that locks never expire. */
const LOCK_TTL_MS = 60_000;
/** Clients skip a server that does not respond within this time. */
const REQUEST_TIMEOUT_MS = 200;

const RELEASE = `if redis.call('get', 'lock') == ARGV[1] then redis.call('del', 'lock') end return 'free'`;

const servers: ProcessNode[] = [];
/** The random token that each current holder stored in the lock key. */
const tokensByOwner = new Map<string, string>();

/** Returns the server's reply, or undefined if the request fails or times out. */
async function tryRequest<T>(
  server: ProcessNode | undefined,
  action: (redis: Redis) => Promise<T>,
) {
  // Retries are disabled, because a retry could apply one recorded operation twice.
  const noRetries = { lazyConnect: true, maxRetriesPerRequest: 0, retryStrategy: () => null };
  const timeouts = {
    connectTimeout: REQUEST_TIMEOUT_MS,
    commandTimeout: REQUEST_TIMEOUT_MS,
    enableReadyCheck: false,
  };
  const redis = new Redis({
    ...noRetries,
    ...timeouts,
    host: server?.host ?? '',
    port: server?.port ?? 0,
  });
  redis.on('error', () => undefined);
  try {
    await redis.connect();
    return await action(redis);
  } catch {
    return undefined;
  } finally {
    redis.disconnect();
  }
}

const unlockAll = (token: string) =>
  Promise.all(
    servers.map((server) => tryRequest(server, (redis) => redis.eval(RELEASE, 0, token))),
  );

/** Tries the servers in order, starting at the target node, until a majority is locked. */
async function acquire({ id, signal }: TargetNode, name: string): Promise<true> {
  const token = randomUUID();
  let count = 0;
  for (let offset = 0; offset < servers.length && count < MAJORITY; offset++) {
    const server = servers[(id + offset) % servers.length];
    const reply = await tryRequest(server, (redis) =>
      redis.set('lock', token, 'PX', LOCK_TTL_MS, 'NX'),
    );
    if (reply === 'OK') count++;
  }
  // An attempt that has timed out must not leave the lock held.
  if (count >= MAJORITY && !signal.aborted) {
    tokensByOwner.set(name, token);
    return true;
  }
  await unlockAll(token);
  throw new Aborted('could not lock a majority of the servers');
}

/** Releases the lock. Returns false if this owner did not hold it. */
async function release(name: string): Promise<boolean> {
  const token = tokensByOwner.get(name);
  if (token === undefined) return false;
  tokensByOwner.delete(name);
  const replies = await unlockAll(token);
  if (replies.filter((reply) => reply === 'free').length >= MAJORITY) return true;
  throw new Error('could not unlock a majority of the servers');
}

export const system = defineSystem({
  name: isSynced ? 'redlock-synced' : 'redlock',
  expected: isSynced ? 'linearizable' : 'violation',
  model: mutex,
  operations: { acquire: { owner }, release: { owner } },
  nodes: 3,
  command(node) {
    const { id, host, port, dir } = node;
    // A new data directory means a new cluster, in which no client holds the lock.
    if (servers[id]?.dir !== dir) tokensByOwner.clear();
    servers[id] = node;
    const persistenceFlags = isSynced ? ['--appendonly', 'yes', '--appendfsync', 'always'] : [];
    const nodeFlags = ['--port', String(port), '--bind', host, '--dir', dir];
    return ['redis-server', ...nodeFlags, '--save', '', ...persistenceFlags];
  },
  async reset() {
    tokensByOwner.clear();
    await Promise.all(servers.map((server) => tryRequest(server, (redis) => redis.flushall())));
  },
  faults: ['crash', 'pause'],
  perform: (node, operation) =>
    operation.kind === 'acquire' ? acquire(node, operation.owner) : release(operation.owner),
});

// Tests a Redis counter that is protected by an expiring lock (SET NX PX). If a pause or a clock
// jump expires the lock while a client still uses it, a second client acquires it and an increment
// is lost. With FENCED=1, fencing tokens reject the write from the first client.
//
// Requires `redis-server` on the PATH and `npm install ioredis`.

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { TargetNode } from 'linlab';
import { defineSystem, fc, Refused } from 'linlab';
import { counter } from 'linlab/porcupine';

const isFenced = process.env['FENCED'] === '1';
const LOCK_TTL_MS = 200;
const RETRY_INTERVAL_MS = 10;
/** These delays simulate work that a client does while it holds the lock. */
const BEFORE_READ_MS = 30;
const BEFORE_WRITE_MS = 60;

/** Returns a new fencing token, or nil if another client holds the lock. */
const ACQUIRE = `if redis.call('set', 'lock', ARGV[1], 'NX', 'PX', ${String(LOCK_TTL_MS)}) then
  return redis.call('incr', 'locks') end`;
const RELEASE = `if redis.call('get', 'lock') == ARGV[1] then redis.call('del', 'lock') end`;
const WRITE = `if ARGV[2] ~= '' and redis.call('get', 'locks') ~= ARGV[2] then return 0 end
  redis.call('set', 'count', ARGV[1]) return 1`;

async function withClient<T>(
  { host, port, signal }: TargetNode,
  action: (redis: Redis) => Promise<T>,
) {
  // Retries are disabled, because a retry could apply one recorded operation twice.
  const noRetries = { lazyConnect: true, maxRetriesPerRequest: 0, retryStrategy: () => null };
  const redis = new Redis({ ...noRetries, host, port });
  // The pending call also rejects on a connection error, so the event can be ignored.
  redis.on('error', () => undefined);
  const disconnect = (): void => redis.disconnect();
  signal.addEventListener('abort', disconnect);
  try {
    await redis.connect().catch((error: unknown) => {
      throw new Refused(String(error));
    });
    return await action(redis);
  } finally {
    signal.removeEventListener('abort', disconnect);
    redis.disconnect();
  }
}

const readCounter = async (redis: Redis): Promise<number> => Number(await redis.get('count'));

async function add(redis: Redis, amount: number): Promise<number> {
  const holder = randomUUID();
  let token: unknown = null;
  while ((token = await redis.eval(ACQUIRE, 0, holder)) === null) await wait(RETRY_INTERVAL_MS);
  await wait(BEFORE_READ_MS);
  const value = (await readCounter(redis)) + amount;
  await wait(BEFORE_WRITE_MS);
  const written = await redis.eval(WRITE, 0, value, isFenced ? String(token) : '');
  if (written !== 1) throw new Refused('the lock expired and another client acquired it');
  await redis.eval(RELEASE, 0, holder);
  return value;
}

export const system = defineSystem({
  name: isFenced ? 'redis-fenced-lock' : 'redis-lock',
  expected: isFenced ? 'linearizable' : 'violation',
  model: counter,
  operations: { add: { amount: fc.integer({ min: 1, max: 9 }) }, read: {} },
  command:
    'redis-server --port {port} --bind {host} --dir {dir} --save "" --appendonly yes --appendfsync always',
  faults: ['crash', 'pause', 'clock'],
  // The timeout must exceed the TTL, so that a client whose lock expires still gets a response.
  timeoutMs: 5_000,
  reset: (nodes) => Promise.all(nodes.map((node) => withClient(node, (redis) => redis.flushall()))),
  perform: (node, operation) =>
    withClient(node, (redis) =>
      operation.kind === 'read' ? readCounter(redis) : add(redis, operation.amount),
    ),
});

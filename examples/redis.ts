// Tests three Redis servers with automatic failover by Sentinel. Replication is asynchronous, so a
// failover can lose acknowledged writes. ALONE=1 tests a single server that syncs every write.
//
// Requires `redis-server` on the PATH and `npm install ioredis`.

import { existsSync, writeFileSync } from 'node:fs';
import { Redis } from 'ioredis';
import type { TargetNode, ProcessNode } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const isStandalone = process.env['ALONE'] === '1';
const key = fc.constantFrom('x', 'y');

/** Retries are disabled, because a retry could apply one recorded operation twice. */
const NO_RETRIES = {
  lazyConnect: true,
  maxRetriesPerRequest: 0,
  retryStrategy: () => null,
} as const;

/** Creates a client for the Redis server or the Sentinel on the given port. */
const createClient = ({ host }: TargetNode, port = 0): Redis =>
  new Redis({ ...NO_RETRIES, host, port });

/** Creates a client for the server that this node's Sentinel considers the primary. */
function createPrimaryClient(node: TargetNode): Redis {
  if (isStandalone) return createClient(node, node.port);
  const sentinels = [{ host: node.host, port: node.ports['sentinel'] ?? 0 }];
  return new Redis({ ...NO_RETRIES, sentinels, name: 'store', sentinelRetryStrategy: () => null });
}

async function withConnection<T>(
  { signal }: TargetNode,
  redis: Redis,
  action: () => Promise<T>,
): Promise<T> {
  // The pending call also rejects on a connection error, so the event can be ignored.
  redis.on('error', () => undefined);
  const disconnect = (): void => redis.disconnect();
  signal.addEventListener('abort', disconnect);
  try {
    await redis.connect().catch((error: unknown) => {
      throw new Refused(String(error));
    });
    return await action();
  } catch (error) {
    // A replica rejects writes, so the operation had no effect.
    throw String(error).includes('READONLY') ? new Refused(String(error)) : error;
  } finally {
    signal.removeEventListener('abort', disconnect);
    redis.disconnect();
  }
}

function info(node: TargetNode, port: number | undefined, section: string): Promise<string> {
  const redis = createClient(node, port);
  return withConnection(node, redis, () => redis.info(section));
}

/** Redis and Sentinel store their roles and epochs in their configuration files, so a restart must keep those. */
function configure(file: string, lines: readonly string[]): string {
  if (!existsSync(file)) writeFileSync(file, `${lines.join('\n')}\n`, { flush: true });
  return file;
}

/** Returns the command that starts a server and its Sentinel. Node 0 is the initial primary. */
function startCommand({ id, dir, host, port, ports, nodes }: ProcessNode): string[] {
  const common = [`bind ${host}`, `dir ${JSON.stringify(dir)}`];
  const settings = [...common, `port ${String(port)}`, 'save ""', 'appendonly yes'];
  if (isStandalone)
    return ['redis-server', configure(`${dir}/redis.conf`, [...settings, 'appendfsync always'])];
  const peerPort = (node: number, name: string): string => String(nodes[node]?.ports[name]);
  const sentinelId = (node: number): string => String(node).padStart(40, '0');
  const others = nodes.filter((node) => node.id !== id);
  const sentinel = configure(`${dir}/sentinel.conf`, [
    ...common,
    `port ${String(ports['sentinel'])}`,
    ...[`sentinel announce-ip ${host}`, `sentinel announce-port ${peerPort(id, 'sentinel')}`],
    `sentinel monitor store ${host} ${peerPort(0, 'redis')} 2`,
    'sentinel down-after-milliseconds store 500',
    'sentinel failover-timeout store 2000',
    // List the peers explicitly, because automatic discovery takes more than ten seconds.
    `sentinel myid ${sentinelId(id)}`,
    ...[1, 2].map((node) => `sentinel known-replica store ${host} ${peerPort(node, 'redis')}`),
    ...others.map((node) => {
      return `sentinel known-sentinel store ${host} ${peerPort(node.id, 'sentinel')} ${sentinelId(node.id)}`;
    }),
  ]);
  const server = configure(`${dir}/redis.conf`, [
    ...settings,
    `replica-announce-ip ${host}`,
    `replica-announce-port ${peerPort(id, 'redis')}`,
    id === 0 ? '' : `replicaof ${host} ${peerPort(0, 'redis')}`,
  ]);
  return [
    'sh',
    '-c',
    'redis-server "$1" & exec redis-server "$2" --sentinel',
    'sh',
    server,
    sentinel,
  ];
}

export const system = defineSystem({
  name: isStandalone ? 'redis' : 'redis-sentinel',
  expected: isStandalone ? 'linearizable' : 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: isStandalone ? 1 : 3,
  ports: ['redis', 'sentinel'],
  command: startCommand,
  // Sentinels wait a random time before voting, and exchange their state every two seconds.
  failoverMs: isStandalone ? 0 : 2000,
  ready: async (node) =>
    isStandalone ||
    /slaves=2,sentinels=3/.test(await info(node, node.ports['sentinel'], 'sentinel')),
  // A replaced primary still reports role:master for a while, so check for connected replicas too.
  async leader(nodes) {
    const replies = await Promise.all(nodes.map((node) => info(node, node.port, 'replication')));
    const primaryId = replies.findIndex((text) => /role:master[^]*connected_slaves:2/.test(text));
    return isStandalone ? 0 : primaryId < 0 ? null : primaryId;
  },
  async perform(node, operation) {
    const redis = createPrimaryClient(node);
    if (operation.kind === 'get')
      return withConnection(node, redis, () => redis.get(operation.key));
    await withConnection(node, redis, () => redis.set(operation.key, operation.value));
    return null;
  },
});

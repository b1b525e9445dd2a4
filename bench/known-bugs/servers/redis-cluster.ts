// A Redis Cluster in which node 0 owns the keys, node 1 is its replica, and two more primaries vote.
// Every write is synced, but replication is asynchronous, so no configuration is linearizable.

import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import type { NodeAddress } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';

async function connect({ host, port }: NodeAddress): Promise<Redis> {
  const options = { lazyConnect: true, enableReadyCheck: false, commandTimeout: 1000 };
  const redis = new Redis({ host, port, ...options, retryStrategy: () => null });
  await redis.on('error', () => {}).connect();
  return redis;
}

async function call(node: NodeAddress, line: string): Promise<string> {
  const [redis, [command = '', ...args]] = [await connect(node), line.split(' ')];
  return String(await redis.call(command, args).finally(() => redis.disconnect()));
}

async function callUntil(reply: string, node: NodeAddress, line: string): Promise<void> {
  while (!(await call(node, line).catch(() => '')).includes(reply)) await sleep(100);
}

const key = fc.constantFrom('x', 'y');
/** `setup` receives only the addresses for clients. */
let peers: readonly NodeAddress[] = [];

export const system = defineSystem({
  name: 'redis-cluster',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 4,
  ports: ['client', 'bus'],
  command({ host, port, ports, dir, nodes }) {
    peers = nodes;
    return [
      ...['redis-server', '--bind', host, '--port', `${port}`, '--protected-mode', 'no'],
      ...['--dir', dir, '--appendonly', 'yes', '--appendfsync', 'always'],
      ...['--cluster-enabled', 'yes', '--cluster-port', `${ports['bus']}`],
      ...['--cluster-node-timeout', '500', '--cluster-require-full-coverage', 'no'],
      ...['--repl-diskless-sync-delay', '0', '--repl-ping-replica-period', '1'],
    ];
  },
  async setup([primary, replica, ...voters]) {
    if (!primary || !replica) throw new Error('The cluster needs a primary and a replica.');
    await call(primary, `cluster addslotsrange ${voters.length} 16383`);
    for (const [slot, voter] of voters.entries()) await call(voter, `cluster addslots ${slot}`);
    for (const { host, port, ports } of peers.slice(1))
      await call(primary, `cluster meet ${host} ${port} ${ports['bus']}`);
    await callUntil('OK', replica, `cluster replicate ${await call(primary, 'cluster myid')}`);
    await callUntil('link_status:up', replica, 'info replication');
    await callUntil('OK', primary, 'set ready 1');
  },
  leader: (nodes) =>
    Promise.any(nodes.slice(0, 2).map((node) => call(node, 'get ready').then(() => node.id))).catch(
      () => null,
    ),
  failoverMs: 2000,
  connect,
  close: (redis) => redis.disconnect(),
  async perform({ client }, operation) {
    try {
      if (operation.kind === 'get') return await client.get(operation.key);
      await client.set(operation.key, operation.value);
      return null;
    } catch (error) {
      throw /MOVED|CLUSTERDOWN|LOADING/.test(String(error)) ? new Refused(String(error)) : error;
    }
  },
});

// Tests a Redis primary with two replicas and manual failover. When the primary is partitioned, a
// replica is promoted, and the writes that the old primary acknowledged in the meantime are lost.
//
// Requires `redis-server` on the PATH and `npm install ioredis`.

import { Redis } from 'ioredis';
import type { TargetNode } from 'linlab';
import { defineSystem, fc, fresh, Refused } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constantFrom('x', 'y');

async function call({ host, port, signal }: TargetNode, command: string, ...args: string[]) {
  // Retries are disabled, because a retry could apply one recorded operation twice.
  const redis = new Redis({ host, port, lazyConnect: true, retryStrategy: () => null });
  redis.on('error', () => undefined);
  signal.addEventListener('abort', () => redis.disconnect());
  await redis.connect().catch((error: unknown) => Promise.reject(new Refused(String(error))));
  return redis.call(command, args).finally(() => redis.disconnect());
}

/** The shebang declares that the script may write. Replicas reject it, so only a primary serves reads. */
const READ = `#!lua\nreturn redis.call('get', KEYS[1])`;

export const system = defineSystem({
  name: 'redis-failover',
  expected: 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  faults: ['partition', 'delay'],
  command: ({ id, host, port, dir, nodes: [primary] }) => [
    ...['redis-server', '--bind', host, '--port', String(port), '--dir', dir],
    ...['--repl-diskless-sync', 'no'],
    ...(id === 0 ? [] : ['--replicaof', String(primary?.host), String(primary?.port)]),
  ],
  ready: async (node) => /role:master|link_status:up/.test(String(await call(node, 'info'))),
  async leader(nodes) {
    const roles = await Promise.all(nodes.map((node) => call(node, 'role').catch(() => null)));
    return nodes.find(({ id }) => String(roles[id]).startsWith('master'))?.id ?? null;
  },
  failoverMs: 300,
  async failover({ lost, nodes, peers }) {
    const newPrimary = peers[(lost + 1) % peers.length];
    // Demote the old primary first, so that two nodes never accept writes at the same time.
    for (const node of [...nodes.slice(lost), ...nodes.slice(0, lost)]) {
      const target =
        node.id === newPrimary?.id ? ['no', 'one'] : [newPrimary?.host, newPrimary?.port];
      await call(node, 'replicaof', ...target.map(String));
    }
  },
  async perform(node, operation) {
    try {
      if (operation.kind === 'get') return await call(node, 'eval', READ, '1', operation.key);
      await call(node, 'set', operation.key, operation.value);
      return null;
    } catch (error) {
      // Throwing `Refused` makes the client try the next node.
      throw String(error).includes('READONLY') ? new Refused(String(error)) : error;
    }
  },
});

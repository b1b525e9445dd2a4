// Tests antietcd's own server, with its default timeouts and its strict-serializable setting.

import { createRequire } from 'node:module';
import { defineSystem, fresh } from 'linlab';
import { cluster, key, leaderBy, post } from './define.mjs';

export const system = defineSystem({
  ...cluster,
  name: 'antietcd',
  operations: { get: { key }, put: { key, value: fresh() } },
  node: {
    entry: createRequire(import.meta.url).resolve('antietcd/antietcd-app.js'),
    args: ({ id, host, port, dir, nodes }) => [
      ...['--ip', host, '--port', port, '--data', `${dir}/data.gz`, '--stale_read', '0'],
      ...['--node_id', `n${id}`, '--cluster_key', 'test'],
      ...['--cluster', nodes.map((node) => `n${node.id}=${node.url}`).join()],
    ],
  },
  async perform({ url, signal }, { kind, key, value }) {
    if (kind === 'put') {
      await post(`${url}/v3/kv/put`, { key: btoa(key), value: btoa(value) }, signal);
      return null;
    }
    const { kvs } = await post(`${url}/v3/kv/range`, { key: btoa(key) }, signal);
    return kvs?.length ? atob(kvs[0].value) : null;
  },
  leader: leaderBy(async (url, signal) => {
    const { raftState, raftTerm } = await post(`${url}/v3/maintenance/status`, {}, signal);
    return raftState === 'leader' ? Number(raftTerm) : 0;
  }),
  failoverMs: 6000,
  progressWithinMs: 60_000,
});

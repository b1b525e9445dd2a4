// Three antietcd processes in strict-serializable mode, with a proxy on each link.

import { createRequire } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  HOST,
  NODE_IDS,
  createDirectory,
  findPorts,
  post,
  retry,
  start,
  startProxy,
} from './support.mjs';

export const ANTIETCD = createRequire(import.meta.url).resolve('antietcd/antietcd-app.js');

export async function startCluster() {
  const ports = await findPorts(NODE_IDS.length);
  // `links[a][b]` carries the connection that node a opens to node b.
  const links = await Promise.all(NODE_IDS.map(() => Promise.all(ports.map(startProxy))));
  const nodes = NODE_IDS.map((id) =>
    start(process.execPath, [
      ANTIETCD,
      ...['--ip', HOST, '--port', ports[id], '--data', `${createDirectory()}/data.gz`],
      ...['--stale_read', 0, '--node_id', `n${id}`, '--cluster_key', 'test'],
      ...['--cluster', links[id].map(({ url }, peer) => `n${peer}=${url}`).join()],
    ]),
  );

  for (const port of ports) await retry(() => post(port, 'v3/maintenance/status'));
  // Every new connection starts an election, so let the first ones finish.
  await sleep(5000);

  return {
    nodes,
    links,
    /** Writes to x on a node, and returns its ID. It fails unless that node is the leader. */
    async put(id, value, timeoutMs) {
      const request = { key: btoa('x'), value: btoa(value) };
      await post(ports[id], 'v3/kv/put?leaderonly=1', request, timeoutMs);
      return id;
    },
    async get(id) {
      const { kvs } = await post(ports[id], 'v3/kv/range', { key: btoa('x') });
      return atob(kvs[0].value);
    },
  };
}

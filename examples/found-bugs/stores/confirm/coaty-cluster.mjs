// Three processes of coaty-server.cjs. Each reaches the MQTT broker through its own proxy.

import { fileURLToPath } from 'node:url';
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

const pathOf = (file) => fileURLToPath(new URL(file, import.meta.url));

export async function startCluster() {
  const [hubPort, ...ports] = await findPorts(1 + NODE_IDS.length);
  start(process.execPath, [pathOf('../coaty-hub.cjs'), HOST, hubPort]);
  const links = await Promise.all(NODE_IDS.map(() => startProxy(hubPort)));
  const dirs = NODE_IDS.map(createDirectory);

  function startNode(id, nodeFlags = []) {
    const config = { id, host: HOST, port: ports[id], dir: dirs[id], hub: links[id].url };
    const server = pathOf('../coaty-server.cjs');
    return start(process.execPath, [...nodeFlags, server, JSON.stringify(config)]);
  }
  const call = (id, operation) => post(ports[id], 'operation', { key: 'x', ...operation }, 20_000);

  const nodes = NODE_IDS.map((id) => startNode(id));
  for (const id of NODE_IDS) await retry(() => call(id, { kind: 'get' }));
  return { nodes, links, startNode, call };
}

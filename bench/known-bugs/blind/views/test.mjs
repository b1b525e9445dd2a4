import { defineSystem, fc, fresh, Refused, testSystem } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constantFrom('x', 'y');

async function fetchLeadingView({ url }) {
  const response = await fetch(`${url}/status`, { signal: AbortSignal.timeout(100) });
  const { isLeading, view } = await response.json();
  return isLeading ? view : -1;
}

const system = defineSystem({
  name: 'views',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() }, append: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  nodesDownMax: 3,
  ports: ['http', 'peer'],
  node: {
    entry: new URL('./server.mjs', import.meta.url),
    args({ id, dir, host, ports, nodes }) {
      const peers = nodes.map((node) => `${node.host}:${node.ports.peer}`).join();
      return [id, dir, ports.http, ports.peer, peers, host];
    },
  },
  retries: 3,
  async perform({ url, signal }, { kind, key, value }) {
    const requestId = kind === 'get' ? undefined : `${key}/${value}`;
    const body = JSON.stringify({ key, value, requestId });
    const response = await fetch(`${url}/${kind}`, { method: 'POST', body, signal });
    const result = await response.json();
    if (response.status === 421) throw new Refused('not the primary');
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return result.value;
  },
  failoverMs: 400,
  async leader(nodes) {
    const views = await Promise.all(nodes.map((node) => fetchLeadingView(node).catch(() => -1)));
    return nodes[views.indexOf(Math.max(0, ...views))]?.id ?? null;
  },
  progressWithinMs: 10_000,
});

await testSystem(system);

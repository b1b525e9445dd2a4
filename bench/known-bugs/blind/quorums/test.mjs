import { defineSystem, fc, fresh, Refused, testSystem } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const SNAPSHOT_EVERY = 8;

const key = fc.constantFrom('x', 'y');

const fetchStatus = async (url, signal) => (await fetch(`${url}/status`, { signal })).json();

const system = defineSystem({
  name: 'quorums',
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
      return [id, dir, host, ports.http, ports.peer, peers, SNAPSHOT_EVERY];
    },
  },
  retries: 3,
  async perform({ url, signal }, { kind, key, value }) {
    const requestId = kind === 'get' ? undefined : `${key}/${value}`;
    const body = JSON.stringify({ key, value, requestId });
    const response = await fetch(`${url}/${kind}`, { method: 'POST', body, signal });
    const result = await response.json();
    if (response.status === 421) throw new Refused('not the leader');
    if (!response.ok) throw new Error(`HTTP ${response.status}`);
    return result.value;
  },
  failoverMs: 550,
  async leader(nodes) {
    const epochs = await Promise.all(
      nodes.map(async ({ url }) => {
        const status = await fetchStatus(url, AbortSignal.timeout(100)).catch(() => null);
        return status?.isLeading ? status.epoch : -1;
      }),
    );
    return nodes[epochs.indexOf(Math.max(0, ...epochs))]?.id ?? null;
  },
  state: ({ url, signal }) => fetchStatus(url, signal),
  invariants: {
    'the epoch never falls': (nodes) =>
      nodes.every(({ state, previous = state }) => state.epoch >= previous.epoch),
    'one leader per epoch': (nodes) => {
      const epochs = nodes.filter(({ state }) => state.isLeading).map(({ state }) => state.epoch);
      return new Set(epochs).size === epochs.length;
    },
    'same index, same data': (nodes) =>
      nodes.every(({ state: a }) =>
        nodes.every(({ state: b }) => a.applied !== b.applied || a.digest === b.digest),
      ),
  },
  progressWithinMs: 10_000,
});

await testSystem(system);

// The parts of a definition that the libraries share. They follow docs/guides/consensus.md.

import { fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

export const key = fc.constantFrom('x', 'y');

export const cluster = { model: kvModel, nodes: 3, nodesDownMax: 3, toleratedFailures: 1 };

export async function post(url, body, signal) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
    signal,
  });
  if (!response.ok) throw new Error(`HTTP ${response.status} ${await response.text()}`);
  return response.json();
}

/** Finds the leader with the highest term. `termOf` returns 0 for a node that is not a leader. */
export const leaderBy = (termOf) => async (nodes) => {
  const terms = await Promise.all(
    nodes.map(({ url }) => termOf(url, AbortSignal.timeout(100)).catch(() => 0)),
  );
  return nodes[terms.indexOf(Math.max(1, ...terms))]?.id ?? null;
};

/** Describes three instances of NAME-server.cjs that communicate through NAME-hub.cjs. */
export const clusterWithHub = (name) => ({
  ...cluster,
  name,
  operations: { get: { key }, put: { key, value: fresh() }, append: { key, value: fresh() } },
  ports: ['http'],
  node: {
    entry: new URL(`${name}-server.cjs`, import.meta.url),
    args: ({ id, host, port, dir, nodes, roles }) => [
      JSON.stringify({ id, host, port, dir, size: nodes.length, hub: roles.hub[0].url }),
    ],
  },
  roles: {
    hub: {
      node: {
        entry: new URL(`${name}-hub.cjs`, import.meta.url),
        args: ({ host, port }) => [host, port],
      },
    },
  },
  perform: ({ url, signal }, operation) => post(`${url}/operation`, operation, signal),
});

// Tests the three-node store in cluster-server.mjs. Because the definition uses `node`, the unchanged
// server runs in the simulator by default, and as real processes with --host live.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constantFrom('x', 'y');

export const system = defineSystem({
  name: 'cluster',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  ports: ['http', 'peer'],
  node: {
    entry: new URL('./cluster-server.mjs', import.meta.url),
    args: ({ port, ports, dir, nodes }) => [
      port,
      String(ports['peer']),
      dir,
      ...nodes.map((node) => `tcp://${node.host}:${String(node.ports['peer'])}`),
    ],
  },
  // Faults last several times this long, which outlasts the server's timeout.
  failoverMs: 300,
  async perform({ url, signal }, operation) {
    const request = operation.kind === 'put' ? { method: 'PUT', body: operation.value } : {};
    const response = await fetch(`${url}/${operation.key}`, { ...request, signal });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  },
});

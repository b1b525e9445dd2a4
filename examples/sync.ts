// Checks that the two replicas of sync-server.mjs converge and keep every acknowledged item.

import { defineSystem, fresh } from 'linlab';
import { models } from 'linlab/porcupine';

export const system = defineSystem({
  name: 'sync',
  guarantees: ['eventual'],
  model: models.setall,
  operations: { add: { element: fresh() }, read: {} },
  nodes: 2,
  node: {
    entry: new URL('./sync-server.mjs', import.meta.url),
    args: ({ id, port, nodes }) => [
      port,
      ...nodes.filter((node) => node.id !== id).map(({ url }) => url),
    ],
  },
  // The replicas keep their items in memory, so they cannot tolerate a crash.
  faults: ['partition', 'delay', 'pause'],
  async perform({ url, signal }, operation) {
    const request = operation.kind === 'add' ? { method: 'POST', body: operation.element } : {};
    return (await fetch(`${url}/items`, { ...request, signal })).json();
  },
});

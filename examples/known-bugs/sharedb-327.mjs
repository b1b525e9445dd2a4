// Two ShareDB clients must converge on every acknowledged item.

import { defineSystem, fresh, testSystem } from 'linlab';
import { models } from 'linlab/porcupine';
import { call } from './support/call.mjs';

const entry = new URL('./sharedb-327-node.mjs', import.meta.url);

await testSystem(
  defineSystem({
    name: 'sharedb',
    guarantees: ['eventual'],
    model: models.setall,
    operations: { add: { element: fresh() }, read: {} },
    nodes: 2,
    node: { entry, args: ({ port, dir, roles }) => [port, dir, roles.hub[0].url] },
    roles: { hub: { node: { entry, args: ({ port }) => [port] } } },
    // Every node keeps its data in memory, so it cannot tolerate a crash.
    faults: ['partition', 'delay', 'pause', 'idle'],
    perform: (node, { element }) => call(node, 'items', element),
  }),
);

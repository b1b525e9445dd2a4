// Two Yjs clients must converge on every acknowledged item, without duplicates.

import { defineSystem, fresh, testSystem } from 'linlab';
import { models } from 'linlab/porcupine';
import { call } from './support/call.mjs';

const entry = new URL('./hocuspocus-344-node.mjs', import.meta.url);
const env = { FIXED: process.env.FIXED ?? '' };

await testSystem(
  defineSystem({
    name: 'hocuspocus',
    guarantees: ['eventual'],
    model: models.setall,
    operations: { add: { element: fresh() }, read: {} },
    nodes: 2,
    node: { entry, args: ({ port, dir, roles }) => [port, dir, roles.hub[0].url] },
    roles: { hub: { node: { entry, env, args: ({ port, dir }) => [port, dir] } } },
    perform: (node, { element }) => call(node, 'items', element),
  }),
);

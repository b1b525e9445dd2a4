// The servers of mirror-server.mjs with a `state`, for a scenario that waits for its changes.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { get } from './journal.ts';

const key = fc.constant('x');

export const system = defineSystem({
  name: 'watched',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  node: {
    entry: new URL('./mirror-server.mjs', import.meta.url),
    args: ({ port, dir, nodes }) => [port, dir, ...nodes.map(({ url }) => url)],
  },
  leader: () => 0,
  state: async (node) => ({ x: await get<string | null>(node, 'get/x') }),
  perform: (node, operation) =>
    get(node, operation.kind === 'put' ? `put/x/${operation.value}` : 'get/x'),
});

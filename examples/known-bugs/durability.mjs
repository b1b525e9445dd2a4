// Checks that a key-value server keeps its acknowledged writes under the default faults.
// Usage: node durability.mjs SERVER.mjs

import { defineSystem, fc, fresh, testSystem } from 'linlab';
import { kvModel } from 'linlab/porcupine';
import { call } from './support/call.mjs';

const key = fc.constantFrom('x', 'y');

await testSystem(
  defineSystem({
    name: 'store',
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    node: {
      entry: process.argv[2],
      args: ({ port, dir }) => [port, dir],
      env: { FIXED: process.env.FIXED ?? '' },
    },
    perform: (node, { key, value }) => call(node, key, value),
  }),
);

// A simulated server whose failures need `diskMs` or `quietMs`.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constant('x');

export const system = defineSystem({
  name: 'eager',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 1,
  node: {
    entry: new URL('./eager-server.mjs', import.meta.url),
    args: ({ port, dir }) => [port, dir],
  },
  faults: ['crash', 'pause'],
  async perform({ url, signal }, operation) {
    const value = operation.kind === 'put' ? operation.value : '';
    return (await fetch(`${url}/${operation.kind}/${value}`, { signal })).json();
  },
});

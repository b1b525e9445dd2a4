// A simulated server that fails only if it crashes between two system calls.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constant('x');

export const system = defineSystem({
  name: 'in-place',
  expected: 'violation',
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 1,
  node: {
    entry: new URL('./file-server.mjs', import.meta.url),
    args: ({ port, dir }) => [port, dir],
  },
  faults: ['crash'],
  async perform({ url, signal }, operation) {
    const request = operation.kind === 'put' ? { method: 'PUT', body: operation.value } : {};
    return (await fetch(`${url}/${operation.key}`, { ...request, signal })).json();
  },
});

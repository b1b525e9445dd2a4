// Defines a simulated server for each bug of level-server.mjs.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constant('x');

export const level = (bug: string, faults: ('crash' | 'power-loss' | 'disk-full')[]) =>
  defineSystem({
    name: `level-${bug}`,
    model: kvModel,
    operations: { get: { key }, put: { key, value: fresh() } },
    nodes: 1,
    node: {
      entry: new URL('./level-server.mjs', import.meta.url),
      args: ({ port, dir }) => [port, dir, bug],
    },
    faults,
    async perform({ url, signal }, operation) {
      const value = operation.kind === 'put' ? operation.value : '';
      return (await fetch(`${url}/${operation.kind}/${operation.key}/${value}`, { signal })).json();
    },
  });

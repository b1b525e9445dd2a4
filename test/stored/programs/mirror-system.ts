// Three simulated replicas for the scenarios in this directory. They should tolerate one failure.

import { defineSystem, fc, fresh } from 'linlab';
import { kvModel } from 'linlab/porcupine';

const key = fc.constant('x');

export const system = defineSystem({
  name: 'mirror',
  strict: true,
  model: kvModel,
  operations: { get: { key }, put: { key, value: fresh() } },
  nodes: 3,
  toleratedFailures: 1,
  progressWithinMs: 1000,
  faults: ['crash', 'partition', 'power-loss', 'damage'],
  node: {
    entry: new URL('./mirror-server.mjs', import.meta.url),
    args: ({ port, dir, nodes }) => [port, dir, ...nodes.map(({ url }) => url)],
  },
  async leader(nodes) {
    const answers = await Promise.allSettled(nodes.map(({ url }) => fetch(url)));
    return answers.findIndex(({ status }) => status === 'fulfilled');
  },
  async perform({ url, signal }, operation) {
    const value = operation.kind === 'put' ? operation.value : '';
    const response = await fetch(`${url}/${operation.kind}/${operation.key}/${value}`, { signal });
    return response.json();
  },
});

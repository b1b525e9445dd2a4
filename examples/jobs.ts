// Checks that the worker runs every job that jobs-server.mjs has acknowledged.

import { defineSystem, fresh } from 'linlab';
import { models } from 'linlab/porcupine';

export const system = defineSystem({
  name: 'jobs',
  guarantees: ['at-least-once'],
  // `add` submits a job, and `read` returns one entry for each time that a job ran.
  model: models.setall,
  operations: { add: { element: fresh() }, read: {} },
  node: {
    entry: new URL('./jobs-server.mjs', import.meta.url),
    args: ({ port, dir }) => [port, dir],
  },
  roles: {
    worker: {
      listens: false,
      node: {
        entry: new URL('./jobs-worker.mjs', import.meta.url),
        args: ({ nodes }) => nodes.map(({ url }) => url),
      },
    },
  },
  // This is twice the queue's visibility timeout.
  settleMs: 60_000,
  async perform({ url, signal }, operation) {
    const path = operation.kind === 'add' ? `submit/${operation.element}` : 'results';
    return (await fetch(`${url}/${path}`, { method: 'POST', signal })).json();
  },
});

// Every job that bee-queue accepts must run at least once under the default faults.

import { defineSystem, fresh, testSystem } from 'linlab';
import { models } from 'linlab/porcupine';
import { call } from '../known-bugs/support/call.mjs';

const system = defineSystem({
  name: 'bee-queue',
  guarantees: ['at-least-once'],
  settleMs: 60_000,
  // `add` submits a job, and `read` returns one entry for each time that a job ran.
  model: models.setall,
  operations: { add: { element: fresh() }, read: {} },
  node: {
    entry: new URL('./bee-queue-node.mjs', import.meta.url),
    args: ({ port }) => [port],
    env: ({ roles }) => ({ REDIS_URL: roles.broker[0].url }),
  },
  roles: { broker: { database: 'redis' } },
  perform: (node, { element }) => call(node, 'jobs', element),
});

await testSystem(system, { seed: 1 });

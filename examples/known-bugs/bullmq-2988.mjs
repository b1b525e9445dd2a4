// A job scheduler must have at most one delayed job, however often it is upserted.

import { race } from 'linlab/porcupine/race';
import { Queue, Worker } from 'bullmq';
import Redis from 'ioredis';

const connection = new Redis(process.env.SERVICE, { maxRetriesPerRequest: null });
const queue = new Queue('reports', { connection });

await race({
  services: [process.env.SERVICE],
  reset: () => connection.flushdb(),
  object: () => ({
    worker: new Worker('reports', async () => {}, { connection }),
    upsert: async () => void (await queue.upsertJobScheduler('daily', { every: 86_400_000 })),
  }),
  close: ({ worker }) => worker.close(),
  calls: { upsert: [] },
  ignore: ['bull:*'],
  invariant: async () => (await queue.getDelayedCount()) <= 1,
});
connection.disconnect();

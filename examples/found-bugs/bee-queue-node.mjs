// A server for bee-queue.mjs. It accepts jobs and runs them. Each job adds its data to a Redis list.

import { promisify } from 'node:util';
import Queue from 'bee-queue';
import { serve } from '../known-bugs/support/serve.mjs';

const queue = new Queue('mail', { redis: { url: process.env.REDIS_URL } });
queue.on('error', (error) => console.error(error.message));
await queue.ready();

const redis = promisify(queue.client.sendCommand).bind(queue.client);

queue.process((job) => redis('rpush', ['results', job.data]));
queue.checkStalledJobs(5000);

serve({
  put: (_key, data) => queue.createJob(data).retries(100).save(),
  get: () => redis('lrange', ['results', 0, -1]),
});

// Concurrent calls on a queue must return and store what some sequential order of them does.

import { race, resultOf } from 'linlab/porcupine/race';
import { app, boss, reset } from './pg-boss-app.mjs';

const job = resultOf('send');
const activeJob = resultOf('fetch', '0.id');

await race({
  services: [process.env.SERVICE],
  reset,
  object: () => app,
  calls: { send: [], fetch: [], complete: [activeJob], fail: [activeJob], cancel: [job] },
  compareData: true,
  runs: 300,
  seed: 1,
});
await boss.stop();

// Confirms without linlab that `cancel` misses a job that is failing.

import { app, boss, reset } from './pg-boss-app.mjs';
import { countWrongOutcomes } from './support/overlap.mjs';

await countWrongOutcomes('A job runs again after cancel', {
  async prepare() {
    await reset();
    await app.send();
    const [job] = await app.fetch();
    return job.id;
  },
  rounds: 200,
  calls: [app.fail, app.cancel],
  isWrong: async (_id, [, cancellation]) =>
    cancellation.value.affected === 0 && (await app.fetch()).length === 1,
});
await boss.stop();

// Runs the server and client that users deploy, in the simulator and as real processes.

import { expect, it } from 'vitest';
import { runSmokeTest, SMOKE_TESTS } from '../../../src/builtin/deployed/smoke-tests.ts';

it.each(SMOKE_TESTS)('the deployed store is linearizable on $host when $title', async (test) => {
  const { verdict, explanation } = (await runSmokeTest(test)).judgement;
  expect(verdict, explanation).toBe('linearizable');
});

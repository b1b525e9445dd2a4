// Reruns of a failing case must use the campaign's limit on checker states (`statesMax`). These
// tests lower the limit, because a history that exceeds the default would take too long to check.

// @module-tag slow

import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import type { AnyModel } from '../../../src/lab/run/operations.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { intercept, mapSystem, requestFor } from './map-system.ts';

const STATES_MAX = 20;
const CALL_COUNT = 100;

/** Sequential calls. Checking all of them exceeds `STATES_MAX`, but not the default budget. */
const history = Array.from({ length: CALL_COUNT }).flatMap((_, index): RunOutcome['history'] => [
  { process: 0, type: 'invoke', time: 2 * index, input: { kind: 'get', key: 'x' } },
  { process: 0, type: 'ok', time: 2 * index + 1, output: null },
]);

it.each<[string, (run: number, operationCount: number) => boolean]>([
  ['shrinks a deterministic failure', (_, operationCount) => operationCount > 2],
  ['reruns a failure that occurred only once', (run) => run === 0],
])('a campaign applies its check budget when it %s', async (_, shouldFail) => {
  let maxDepth = 0;
  let runCount = 0;
  const model = {
    name: 'depth',
    init: () => 0,
    step(depth: number) {
      maxDepth = Math.max(maxDepth, depth + 1);
      return depth + 1;
    },
  } as AnyModel;
  const complaint = { anomaly: 'stub', sentence: 'The stub failed.', core: [] };
  const system = intercept(mapSystem(), async (scenario, execute) => {
    const outcome = await execute(scenario);
    const operationCount = scenario.clients.flatMap(({ operations }) => operations).length;
    return shouldFail(runCount++, operationCount)
      ? { ...outcome, complaint }
      : { ...outcome, history, model };
  });
  const { findings } = await runCampaign(
    requestFor(system, { casesMax: 1, statesMax: STATES_MAX }),
  );
  expect(findings).toHaveLength(1);
  expect(maxDepth).toBeGreaterThan(0);
  expect(maxDepth).toBeLessThan(CALL_COUNT);
});

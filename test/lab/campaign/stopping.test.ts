import { setTimeout as sleep } from 'node:timers/promises';
import { runCampaign } from 'linlab';
import { expect, it } from 'vitest';
import { describeConfirmed } from '../../../src/cli/output/format.ts';
import { intercept, mapSystem, requestFor } from './map-system.ts';

it('checks the time limit after every case', { tags: 'slow' }, async () => {
  const system = intercept(mapSystem(), async (scenario, execute) => {
    await sleep(350);
    return execute(scenario);
  });
  const request = requestFor(system, { secondsMax: 0.3, allowInconclusive: true });
  const { cases, ended } = await runCampaign(request);
  expect(cases).toBeLessThanOrEqual(1);
  expect(ended).toEqual({ kind: 'time' });
});

it('reports no reproduction rate if an interrupt prevents the measurement', async () => {
  const interrupt = new AbortController();
  const failsOnce = intercept(mapSystem(), async (scenario, execute) => {
    const outcome = await execute(scenario);
    if (interrupt.signal.aborted) return outcome;
    interrupt.abort();
    return { ...outcome, complaint: { anomaly: 'rare', sentence: 'It failed.', core: [] } };
  });
  const { cases, findings } = await runCampaign(
    requestFor(failsOnce, { signal: interrupt.signal }),
  );
  expect(findings.map(describeConfirmed)).toEqual(['seen once, reproduction rate not measured']);
  expect(cases).toBe(1);
});

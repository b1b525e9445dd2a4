// The extra cases of a default campaign on servers are rows of the plan.

import { expect, it } from 'vitest';
import { runCampaign } from '../../../src/lab/campaign/campaign.ts';
import { describeGaps } from '../../../src/lab/campaign/inconclusive.ts';
import { requestFor } from '../../lab/campaign/map-system.ts';
import { durable } from './systems.ts';

const AT_ONCE = { casesMax: 1, awaitsFaults: true };

it('needs at most one extra case for each default fault of a server', async () => {
  const { evidence, inconclusive, cases } = await runCampaign(requestFor(durable('none'), AT_ONCE));
  const counts = Object.values(evidence?.faults ?? {});
  expect([counts.length, counts.includes(0), inconclusive]).toEqual([8, false, []]);
  expect(cases).toBeLessThanOrEqual(1 + counts.length);
});

it('gives up a custom fault that always fails, and names the option', async () => {
  const customFaults = { compact: { apply: () => Promise.reject(new Error('no such route')) } };
  const system = durable('none', ['crash'], { customFaults });
  expect(describeGaps(await runCampaign(requestFor(system, AT_ONCE)))).toEqual([
    expect.stringContaining('no such route'),
    'no case could apply custom:compact; to test without it, remove compact from `customFaults`',
  ]);
});

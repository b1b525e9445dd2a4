import { expect, it } from 'vitest';
import { totalsOf } from '../../../src/lab/campaign/whole-campaign.ts';

const stage = (scale: number) => ({
  system: 'store',
  host: 'sim',
  cases: 10 * scale,
  casesPerSecond: 10,
  operations: 20 * scale,
  virtualSeconds: 30 * scale,
  verdicts: { linearizable: scale, holds: 2 * scale, violation: 3 * scale, unknown: 4 * scale },
  guarantees: [
    {
      guarantee: 'sequential',
      holds: 3 * scale,
      violation: 2 * scale,
      unknown: 5 * scale,
    } as const,
  ],
});

it('every count of a campaign is the sum of its stages', () => {
  const { system: _, host: __, ...sum } = stage(111);
  expect(totalsOf({ ...stage(1), deployed: [stage(10), stage(100)] })).toMatchObject(sum);
});

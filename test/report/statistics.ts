// Parts of a campaign's result, for tests that write the rest by hand.

import { EMPTY_SUM } from '../../src/lab/campaign/execution/batch.ts';
import type { EvidenceGap } from '../../src/lab/campaign/inconclusive.ts';
import { summarizeCounts } from '../../src/lab/campaign/statistics/summary.ts';

export const NO_STATISTICS = { coverage: EMPTY_SUM.coverage, ...summarizeCounts(EMPTY_SUM) };

export const gapsFor = (reason: string): EvidenceGap[] => [
  { reason, remedy: 'run more cases', mayBeChance: false },
];

// Finds the settings that differ between two campaigns. Different settings change the results even
// if the system under test behaves the same.

import type { CampaignSummary } from './summary.ts';
import { escapeInvisible } from '../view/format.ts';

type Setting = readonly [label: string, valueOf: (campaign: CampaignSummary) => string];

const COMPARED_SETTINGS: readonly Setting[] = [
  ['system', ({ system }) => system],
  ['host', ({ host }) => host],
  ['seed', ({ seed }) => String(seed)],
  ['number of cases', ({ cases }) => cases.toLocaleString('en')],
  [
    'guarantees',
    ({ guarantees = [] }) =>
      guarantees.map(({ guarantee }) => guarantee).join(', ') || 'linearizable',
  ],
];

/** Lists each setting that differs, with both values, such as `seed (1 and 2)`. */
export function findDifferingSettings(first: CampaignSummary, second: CampaignSummary): string[] {
  return COMPARED_SETTINGS.flatMap(([label, valueOf]) => {
    const firstValue = valueOf(first);
    const secondValue = valueOf(second);
    return firstValue === secondValue
      ? []
      : [`${label} (${escapeInvisible(firstValue)} and ${escapeInvisible(secondValue)})`];
  });
}

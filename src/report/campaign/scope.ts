// Describes the processes, the seed and the untested code of a pass, so that a reader can judge it.

import { pluralize } from '../../base/numbers.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { caseSeed } from '../../lab/generate/case-seed.ts';
import type { CampaignTotals } from './summary.ts';

type Line = readonly [label: string, text: string];

function describeSeed({ seed, shard }: CampaignTotals): string {
  const first = (shard?.index ?? 1) - 1;
  const example = `${String(caseSeed(seed, first))} for case ${String(first)}`;
  return `${String(seed)}; fast-check received one derived seed for each case (${example})`;
}

/** Returns labeled lines for a campaign without a violation. */
export function describeScope(campaign: CampaignTotals): Line[] {
  if (campaignVerdict(campaign) === 'violation') return [];
  const { evidence, untested = [], cases } = campaign;
  const lines: Line[] = [];
  if (evidence?.zeromq) {
    const { processes, messages } = evidence.zeromq;
    const traffic = `${pluralize(messages, 'message')} over ZeroMQ`;
    lines.push(['Ran', `up to ${String(processes)} processes at once, which sent ${traffic}`]);
  }
  // A plan chooses most of the cases for servers.
  if (cases > 0 && evidence && !evidence.reach) lines.push(['Seed', describeSeed(campaign)]);
  for (const code of untested) lines.push(['Not run', code]);
  return lines;
}

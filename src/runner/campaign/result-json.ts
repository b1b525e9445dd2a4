// Returns the form of a campaign's result that `campaign.json` and `--json` have.

import { campaignVerdict, unappliedFaultsOf } from '../../lab/campaign/verdict.ts';
import { TOTAL_FIELDS, totalsOf } from '../../lab/campaign/whole-campaign.ts';
import type { CampaignOutput } from '../../schemas/output.ts';

/** The verdict, the counts and the faults cover all stages. `migrateCampaign` reverses this. */
export function resultJsonOf(campaign: CampaignOutput): CampaignOutput {
  const unappliedFaults = unappliedFaultsOf(campaign);
  const decided: CampaignOutput = {
    ...campaign,
    verdict: campaignVerdict(campaign),
    ...(unappliedFaults.length > 0 && { unappliedFaults }),
  };
  if (!campaign.deployed?.length) return decided;
  const firstStage = Object.fromEntries(TOTAL_FIELDS.map((name) => [name, campaign[name]]));
  return { ...decided, ...totalsOf(campaign), firstStage } as CampaignOutput;
}

// Decides whether a campaign passed. Exit codes, errors and reports only display this decision.

import { joinWithAnd } from '../faults/describe.ts';
import type { Verdict } from '../run/check-run.ts';
import type { StoredAssessment } from './inconclusive.ts';
import { missingIn } from './statistics/reach.ts';
import { describePlanShare, describeTimeLeft, isPlanFinished } from '../plan/coverage.ts';

interface ScenarioVerdict {
  readonly verdict: Verdict;
  readonly signature: string | null;
}

interface CorpusVerdict extends ScenarioVerdict {
  readonly nearby?: ScenarioVerdict | undefined;
}

/** The fields of a result, or of a `campaign.json`, that its verdict depends on. */
interface CampaignFacts extends StoredAssessment {
  readonly verdicts: { readonly violation: number; readonly unknown: number };
  readonly findings: readonly unknown[];
  readonly corpus?: readonly CorpusVerdict[] | undefined;
  readonly allowInconclusive?: boolean | undefined;
  /** The further stages of the campaign, each of which must pass too. */
  readonly deployed?: readonly CampaignFacts[] | undefined;
  /** The error that stopped a stage. */
  readonly error?: string | undefined;
}

/**
 * Returns a saved scenario's overall result. A scenario that passes may also be retried with
 * slightly different timings. If those retries did not pass, their verdict and signature are
 * returned instead.
 */
export function overallResult<T extends CorpusVerdict>(result: T): T {
  const { nearby } = result;
  if (nearby === undefined || nearby.verdict === 'holds') return result;
  return { ...result, verdict: nearby.verdict, signature: nearby.signature };
}

export function corpusResultsWith<T extends CorpusVerdict>(
  verdict: Verdict,
  { corpus = [] }: { readonly corpus?: readonly T[] | undefined },
): T[] {
  return corpus.map(overallResult).filter((result) => result.verdict === verdict);
}

/**
 * Returns `linearizable` for a pass, whichever guarantees were checked. A violation counts even if it
 * did not become a finding.
 *
 * With `allowsChance`, only evidence that is certainly missing prevents a pass. An unlucky seed must not
 * make `runCampaign` throw, and its caller can count the cases without a verdict.
 */
export function campaignVerdict(
  campaign: CampaignFacts,
  { allowsChance = false }: { readonly allowsChance?: boolean } = {},
): Exclude<Verdict, 'holds'> {
  const { verdicts, findings, inconclusive = [], missingShards = [] } = campaign;
  const { deployed = [], allowInconclusive } = campaign;
  const stages = deployed.map((stage) =>
    campaignVerdict(allowInconclusive === true ? { ...stage, allowInconclusive } : stage),
  );
  const count = (verdict: 'violation' | 'unknown'): number =>
    verdicts[verdict] +
    corpusResultsWith(verdict, campaign).length +
    stages.filter((stage) => stage === verdict).length;
  if (count('violation') + findings.length > 0) return 'violation';
  if (campaign.error !== undefined) return 'unknown';
  if (!allowsChance && count('unknown') + missingShards.length > 0) return 'unknown';
  const hasGap = inconclusive.some(({ mayBeChance }) => !(allowsChance && mayBeChance));
  return hasGap && allowInconclusive !== true ? 'unknown' : 'linearizable';
}

/**
 * Returns a phrase such as `partial pass: 40 of 95 planned cases ran, about 20 s to finish`, or null
 * unless the campaign passed before the end of its plan. Real servers have no plan to finish, so they
 * need to have had each enabled fault. A partial pass still counts as a pass.
 */
export function describePartialPass(
  campaign: CampaignFacts & { readonly cases: number; readonly casesPerSecond: number },
): string | null {
  const { plan, reach, faults = {} } = campaign.evidence ?? {};
  if (campaignVerdict(campaign) !== 'linearizable') return null;
  if (plan === undefined) {
    const missing = reach === undefined ? [] : missingIn(faults);
    return missing.length === 0 ? null : `partial pass: never applied ${joinWithAnd(missing)}`;
  }
  if (isPlanFinished(plan)) return null;
  const timeLeft = describeTimeLeft(plan, campaign.cases / campaign.casesPerSecond);
  return `partial pass: ${describePlanShare(plan)}${timeLeft === null ? '' : `, ${timeLeft}`}`;
}

// Decides whether a campaign passed. Exit codes, errors and reports only display this decision.

import { joinWithAnd } from '../faults/describe.ts';
import type { Verdict } from '../run/check-run.ts';
import type { StoredAssessment } from './inconclusive.ts';
import { missingIn } from './statistics/reach.ts';
import { stageName } from './whole-campaign.ts';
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
  readonly system: string;
  readonly host: string;
  /** The faults that the machine could not inject. */
  readonly leftOut?: readonly { readonly fault: string }[] | undefined;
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
 */
export function campaignVerdict(campaign: CampaignFacts): Exclude<Verdict, 'holds'> {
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
  if (count('unknown') + missingShards.length > 0) return 'unknown';
  return inconclusive.length > 0 && allowInconclusive !== true ? 'unknown' : 'linearizable';
}

interface UnappliedFaults {
  readonly system: string;
  readonly host: string;
  readonly faults: string[];
}

/** Lists the stages that never applied one of their faults, or could not inject it. */
export function unappliedFaultsOf(campaign: CampaignFacts): UnappliedFaults[] {
  return [campaign, ...(campaign.deployed ?? [])].flatMap((stage) => {
    const { system, host, evidence, leftOut = [], allowInconclusive } = stage;
    const counts = evidence?.faults ?? {};
    const missing = missingIn(counts);
    // A test without faults, as with `--faults none`, needs this option.
    const isFaultFree = allowInconclusive && missing.length === Object.keys(counts).length;
    const faults = new Set([...(isFaultFree ? [] : missing), ...leftOut.map(({ fault }) => fault)]);
    return faults.size === 0 ? [] : [{ system, host, faults: [...faults] }];
  });
}

/**
 * Returns a phrase such as `partial pass: 40 of 95 planned cases ran, about 20 s to finish; never applied
 * tear`, or null unless a campaign has passed without all of its plan or all faults of every stage.
 */
export function describePartialPass(
  campaign: CampaignFacts & { readonly cases: number; readonly casesPerSecond: number },
): string | null {
  if (campaignVerdict(campaign) !== 'linearizable') return null;
  const parts = unappliedFaultsOf(campaign).map((stage) => {
    const subject = campaign.deployed?.length ? `${stageName(stage)} ` : '';
    return `${subject}never applied ${joinWithAnd(stage.faults)}`;
  });
  const { plan } = campaign.evidence ?? {};
  if (plan !== undefined && !isPlanFinished(plan)) {
    const timeLeft = describeTimeLeft(plan, campaign.cases / campaign.casesPerSecond);
    parts.unshift(describePlanShare(plan) + (timeLeft === null ? '' : `, ${timeLeft}`));
  }
  return parts.length === 0 ? null : `partial pass: ${parts.join('; ')}`;
}

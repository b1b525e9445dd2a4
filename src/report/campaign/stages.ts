// Describes a campaign that has further stages, in words that every output shares.

import { pluralize } from '../../base/numbers.ts';
import { joinWithAnd } from '../../lab/faults/describe.ts';
import { describeEvidence } from '../../lab/campaign/statistics/evidence.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { campaignVerdict, describePartialPass } from '../../lab/campaign/verdict.ts';
import { stageName, totalsOf } from '../../lab/campaign/whole-campaign.ts';
import type { CampaignFinding, CampaignTotals, StageSummary } from './summary.ts';

/** Counts the cases that satisfied every checked guarantee. */
export const countPassedCases = ({ verdicts }: Pick<CampaignTotals, 'verdicts'>): number =>
  verdicts.linearizable + (verdicts.holds ?? 0);

/** The system and the cases that a headline is about. */
interface Subject {
  readonly system: string;
  /** Null if `system` already names the host, or the cases ran on several. */
  readonly host: string | null;
  readonly cases: number;
  readonly verdicts: Readonly<Record<keyof CampaignTotals['verdicts'], number>>;
}

function countsOf(campaign: CampaignTotals): Pick<Subject, 'cases' | 'verdicts'> {
  const { cases, verdicts } = totalsOf(campaign);
  return { cases, verdicts: { ...verdicts, holds: verdicts.holds ?? 0 } };
}

/** Returns the stage that has a violation, or else all stages together. */
export function subjectOf(campaign: CampaignTotals): Subject {
  const { system, host, verdicts, deployed = [] } = campaign;
  if (deployed.length === 0 || verdicts.violation > 0)
    return { system, host, ...countsOf(campaign) };
  const failed = deployed.find((stage) => stage.verdicts.violation > 0);
  if (failed) return { system: stageName(failed), host: null, ...countsOf(failed) };
  return { system: namesOf(campaign).system, host: null, ...countsOf(campaign) };
}

/** Returns the end of a headline, for a campaign that has neither failed nor passed completely. */
export function headlineEnding(campaign: CampaignTotals): string {
  const ending =
    campaignVerdict(campaign) === 'unknown' ? 'undecided' : describePartialPass(campaign);
  return ending === null ? '' : `; ${ending}`;
}

/** Returns the systems and the hosts of all stages. */
export function namesOf(campaign: CampaignTotals): Record<'system' | 'host', string> {
  const stages = [campaign, ...(campaign.deployed ?? [])];
  const list = (field: 'system' | 'host'): string =>
    joinWithAnd([...new Set(stages.map((stage) => stage[field]))]);
  return { system: list('system'), host: list('host') };
}

/** Returns the headline of a campaign that has no verdict because a stage stopped, or null. */
export function describeStoppedStage(campaign: CampaignTotals): string | null {
  const stopped = campaign.deployed?.find(({ error }) => error !== undefined);
  if (stopped === undefined || campaignVerdict(campaign) === 'violation') return null;
  const [error = ''] = (stopped.error ?? '').replace(`${stopped.system}: `, '').split('\n');
  return `${stageName(stopped)} stopped without a verdict: ${error}`;
}

/** Returns the stage, or the campaign itself, whose cases had this failure. */
export const sourceOf = (
  campaign: CampaignTotals,
  { host }: Pick<CampaignFinding, 'host'>,
): CampaignTotals => campaign.deployed?.find((stage) => stage.host === host) ?? campaign;

/**
 * Returns the command of the stage that kept the campaign from passing, or else `command`. The length of
 * a stage depends on the time that was left, so only its own command repeats its cases.
 */
export function rerunCommandOf(campaign: CampaignTotals, command: string): string {
  const verdict = campaignVerdict(campaign);
  const ownVerdict = campaignVerdict({ ...campaign, findings: [], deployed: [] });
  if (verdict === ownVerdict) return command;
  return campaign.deployed?.find((stage) => campaignVerdict(stage) === verdict)?.rerun ?? command;
}

export const describePassedCases = (stage: CampaignTotals): string =>
  `${stageName(stage)}: ${countPassedCases(stage).toLocaleString('en')} of ${pluralize(stage.cases, 'case')} passed`;

/** Returns a line such as `kvpaxos:deployed on live: 4 of 4 cases passed, on 3 real processes`. */
export function describeStage(stage: StageSummary): string {
  const { cases, host, mix, error } = stage;
  if (error !== undefined && cases === 0) return `${stageName(stage)}: no verdict`;
  const nodes = Math.max(0, ...Object.keys(mix.replicas).map(Number));
  const kind = host === 'live' ? 'real' : 'simulated';
  const processes = nodes === 0 ? '' : `, on ${String(nodes)} ${kind} processes`;
  return describePassedCases(stage) + processes;
}

/** Lists the evidence of a stage, and everything that its findings do not show. */
export function stageNotes(stage: StageSummary): string[] {
  const { evidence, verdicts, error, others = [], unknowns = [], broken = [] } = stage;
  const skipped = (stage.leftOut ?? []).map(({ fault }) => fault);
  const saved = (path: string): string =>
    `replay ${path} with --system ${stage.system} --host ${stage.host}`;
  const gapLabel = stage.allowInconclusive === true ? 'inconclusive (allowed)' : 'inconclusive';
  return [
    ...(error?.split('\n') ?? []),
    ...(evidence && verdicts.violation === 0 ? [`evidence: ${describeEvidence(evidence)}`] : []),
    ...(skipped.length === 0 ? [] : [`this machine cannot inject ${joinWithAnd(skipped)}`]),
    ...describeGaps(stage).map((gap) => `${gapLabel}: ${gap}`),
    ...others.map(
      ({ signature, scenario }) => `also found, but not shrunk: ${signature}; ${saved(scenario)}`,
    ),
    ...unknowns.map(({ why, scenario }) => `no verdict: ${why}; ${saved(scenario)}`),
    ...broken.map(
      ({ cases, message, scenario }) =>
        `no verdict for ${pluralize(cases, 'case')}: ${message.split('\n')[0] ?? ''}; ${saved(scenario)}`,
    ),
  ];
}

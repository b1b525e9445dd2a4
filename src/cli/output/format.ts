// Formats scenarios, findings and campaign statistics for command output.

import type { CampaignResult } from '../../lab/campaign/campaign.ts';
import type { Coverage } from '../../lab/campaign/statistics/coverage.ts';
import { SYSTEM_SCENARIO_FORMAT } from '../../lab/scenario/scenario.ts';
import type { Finding } from '../../lab/campaign/findings/finding.ts';
import { EMPTY_GUARANTEE_COUNTS } from '../../lab/campaign/execution/batch.ts';
import type { GuaranteeResult } from '../../lab/run/guarantees.ts';
import { describeRate } from '../../lab/run/rate.ts';
import type { Verdict } from '../../lab/run/check-run.ts';
import { isLinearizabilityOnly, LINEARIZABLE } from '../../lab/scenario/guarantee.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { summarizeOverrides } from '../../lab/narrative/scenario-size.ts';
import { shrunkSize } from '../../lab/scenario/size.ts';
import type { Colors } from '../io/io.ts';
import { formatShare, pluralize } from '../../base/numbers.ts';
import { isTooSlowToConfirm } from '../../lab/campaign/findings/confirm-live.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { describeStoppedStage, subjectOf } from '../../report/campaign/stages.ts';
import { describeGuarantee } from '../../report/outputs/screen.ts';
import { VERDICT_SYMBOLS } from '../../report/verdict.ts';

export function describeSize(scenario: Scenario): string {
  const { operations, faults, overrides, replicas, clients } = shrunkSize(scenario);
  const parts = [
    pluralize(operations, 'operation'),
    pluralize(faults, 'fault'),
    pluralize(overrides, 'override'),
    pluralize(clients, 'client'),
    pluralize(replicas, 'replica'),
  ];
  return parts.join(', ');
}

/** Summarizes the elements of a failing scenario, such as `2 operations, 1 lost reply`. */
export function summarizeScenario(scenario: Scenario): string {
  const { operations, faults } = shrunkSize(scenario);
  const parts = [
    pluralize(operations, 'operation'),
    ...(faults > 0 ? [pluralize(faults, 'fault')] : []),
    ...summarizeOverrides(scenario.overrides),
  ];
  return parts.join(', ');
}

export function verdictCounts({
  verdicts,
  guarantees,
  property,
}: Pick<CampaignResult, 'verdicts' | 'guarantees' | 'property'>): string {
  const { linearizable, holds, violation, unknown } = verdicts;
  const passed = isLinearizabilityOnly(guarantees)
    ? `${linearizable.toLocaleString('en')} ${property === undefined ? 'linearizable' : `passed (${property})`}`
    : `${holds.toLocaleString('en')} satisfied ${guarantees.join(', ')}`;
  return `${passed}, ${pluralize(violation, 'violation')}, ${unknown.toLocaleString('en')} unknown`;
}

/** Returns the headline of a finished campaign, without its mark. */
export function describeCounts(campaign: CampaignOutput): string {
  const stopped = describeStoppedStage(campaign);
  if (stopped !== null) return stopped;
  const { system, host, verdicts } = subjectOf(campaign);
  const guarantees = campaign.guarantees?.map(({ guarantee }) => guarantee) ?? LINEARIZABLE;
  const counts = verdictCounts({ verdicts, guarantees, property: campaign.property });
  const name = host === null ? system : `${system} on ${host}`;
  return `${name}: ${counts}; ${pluralize(campaign.findings.length, 'finding')}`;
}

export const inTone = (colors: Colors, tone: Verdict, line: string): string =>
  colors[tone === 'violation' ? 'red' : tone === 'unknown' ? 'yellow' : 'green'](line);

export const colorVerdict = (colors: Colors, verdict: Verdict, text: string): string =>
  inTone(colors, verdict, `${VERDICT_SYMBOLS[verdict]} ${text}`);

/** Formats one line with the result of each guarantee. */
export const formatGuaranteeResults = (
  colors: Colors,
  results: readonly Omit<GuaranteeResult, 'core'>[],
): string[] => results.map((result) => inTone(colors, result.verdict, describeGuarantee(result)));

/** Formats one line per guarantee with the number of cases for each verdict. */
export function formatGuaranteeCounts({
  kept,
  guarantees,
}: Pick<CampaignResult, 'kept' | 'guarantees'>) {
  if (isLinearizabilityOnly(guarantees)) return [];
  return guarantees.map((guarantee) => {
    const { holds, violation, unknown } = kept[guarantee] ?? EMPTY_GUARANTEE_COUNTS;
    const counts = [holds, violation, unknown].map((count) => count.toLocaleString('en'));
    const [held = '', violated = '', undecided = ''] = counts;
    return `${guarantee}: holds in ${held}, violated in ${violated}, unknown in ${undecided}`;
  });
}

type Confirmation = Pick<Finding, 'confirmed' | 'rate'> & {
  readonly scenario: { readonly format: string };
};

export function describeConfirmed(finding: Confirmation): string {
  const { live, liveError, liveSkipped } = finding.confirmed;
  if (live === undefined) return describeReplay(finding);
  if (isTooSlowToConfirm(finding))
    return `${describeReplay(finding)}; not tried with --host live, where ${String(liveError)}`;
  const note =
    live === null ? 'could not be tried on' : live ? 'confirmed on' : 'not reproduced on';
  const isUnsafe = liveSkipped === 'outside-server' || liveSkipped === 'outside-files';
  const advice = isUnsafe ? '' : '; try --host live';
  return `${describeReplay(finding)}; ${note} real processes${liveError === undefined ? '' : ` (${liveError.split('\n')[0] ?? ''}${advice})`}`;
}

function describeReplay({ confirmed, rate, scenario }: Confirmation): string {
  if (rate?.runs === 0) return 'seen once, reproduction rate not measured';
  if (rate !== null) return `reproduced in ${describeRate(rate)}`;
  switch (confirmed.zeromq) {
    case true:
      return 'confirmed over ZeroMQ';
    case false:
      return 'result DIFFERS over ZeroMQ';
    case null:
      // Only kvpaxos failures are confirmed by a replay over ZeroMQ, so do not report a missing
      // confirmation for another system.
      if (scenario.format === SYSTEM_SCENARIO_FORMAT) return 'replays exactly';
      return 'not confirmed: the ZeroMQ host failed or the system does not support it';
  }
}

/**
 * Summarizes a campaign's coverage in one line. `marks` lists all of the system's coverage points.
 */
export function coverageLine(
  coverage: Coverage,
  cases: number,
  marks: readonly string[],
  hasFaults: boolean,
): string {
  const { ok, fail, info, faultyWrites, leaderChanges } = coverage;
  const parts = [`${formatShare(ok, ok + fail + info)} of operations ok`];
  if (hasFaults || faultyWrites > 0)
    parts.push(`writes overlapped faults in ${formatShare(faultyWrites, cases)} of cases`);
  if (leaderChanges !== null)
    parts.push(`leaders changed in ${formatShare(leaderChanges, cases)} of cases`);
  if (marks.length > 0) {
    const reached = marks.filter((mark) => coverage.marks[mark] !== undefined).length;
    parts.push(`${String(reached)} of ${String(marks.length)} coverage points`);
  }
  return parts.join(', ');
}

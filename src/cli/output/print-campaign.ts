// Prints a campaign's result as text.

import { formatDecimal, formatDuration, pluralize } from '../../base/numbers.ts';
import { describeExits, describeUncovered } from '../../lab/campaign/reach.ts';
import {
  corpusResultsWith,
  campaignVerdict,
  describePartialPass,
  doubtsOf,
} from '../../lab/campaign/verdict.ts';
import {
  describeAnomaly,
  describeMeasurements,
  describeStopReason,
  describeStatus,
  sortFindings,
} from '../../report/report.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { splitExplanation } from '../../lab/narrative/transactions.ts';
import { findSystem } from '../../builtin/systems.ts';
import { causeLines, summarizeVerdict } from '../../builtin/reports.ts';
import { describeHostErrors } from '../../runner/campaign/host-errors.ts';
import type { FinishedCampaign } from '../../runner/campaign/campaign.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, printCiCommand, print } from '../io/io.ts';
import { describeOtherFailures } from '../../runner/campaign/other-failures.ts';
import {
  formatReplayCommand,
  formatSystemFlag,
  quoteArgument,
} from '../../runner/replay-command.ts';
import { describeUnknowns } from '../../runner/campaign/unknown-cases.ts';
import {
  coverageLine,
  describeConfirmed,
  summarizeScenario,
  formatGuaranteeCounts,
  colorVerdict,
  strategyLines,
  verdictCounts,
  doubtLines,
} from './format.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { describeEvidence } from '../../lab/campaign/evidence.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { isTooSlowToConfirm } from '../../lab/campaign/confirm-live.ts';
import { RULE_PREFIX } from '../../lab/run/custom-violation.ts';
import { withoutOrigin } from '../../lab/run/signature.ts';
import { markOf } from '../../report/verdict.ts';

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/**
 * Prints one finding. `index` is its index in the campaign, which determines the file name, and
 * `position` is its index in the printed list.
 */
function printFinding(io: Io, finished: FinishedCampaign, index: number, position: number): void {
  const { folder, output } = finished;
  const finding = folder.findings[index];
  if (finding === undefined) return;
  const colors = colorsFor(io, io.stdout);
  const { anomaly, signature, scenario, record } = finding;
  const name =
    withoutOrigin(signature) === anomaly || anomaly === 'lost-write' ? '' : ` (${signature})`;
  // The summary of a rule already starts with its name.
  const title = anomaly.startsWith(RULE_PREFIX)
    ? ''
    : `${capitalize(describeAnomaly(anomaly))}${name}: `;
  print(io, `\n  ${String(position + 1)}. ${title}${summarizeVerdict(record)}`);
  for (const line of [...splitExplanation(record.judgement).slice(1), ...causeLines(record)])
    print(io, `     ${line}`);
  const isUnshrunk = finding.shrinkRuns === 0;
  const shrinkNote = finding.shrunkToTheEnd ? '' : `, not ${isUnshrunk ? '' : 'fully '}shrunk`;
  print(io, `     ${summarizeScenario(scenario)}${shrinkNote}; ${describeConfirmed(finding)}`);
  if (finding.parting !== null) {
    print(io, colors.yellow(`     the system is not deterministic: ${finding.parting}`));
  }
  const path = output.findings[index]?.scenario ?? '';
  const { system, host } = record;
  const target = { system, host, isFlaky: finding.rate !== null };
  print(io, `     ${formatReplayCommand(io, path, target, folder.systemGiven)}`);
  if (isTooSlowToConfirm(finding))
    print(
      io,
      `     to confirm it${finding.confirmed.liveSkipped === 'no-settle-time' ? ', set `settleMs` and run' : ''}: ${formatReplayCommand(io, path, { system, host }, folder.systemGiven)} --host live --exact`,
    );
  if (!isUnshrunk) return;
  const flags =
    formatSystemFlag(system, folder.systemGiven) + (host === 'sim' ? '' : ` --host ${host}`);
  print(io, `     to shrink it: ${io.command} shrink ${quoteArgument(path)}${flags}`);
}

function printCorpus(io: Io, output: CampaignOutput): void {
  const { corpus } = output;
  if (corpus === undefined) return;
  const failing = corpusResultsWith('violation', output);
  const failedText = failing.length === 0 ? 'none failed' : `${String(failing.length)} failed`;
  const undecided = corpusResultsWith('unknown', output);
  const unknownText = undecided.length === 0 ? '' : `, ${String(undecided.length)} unknown`;
  const passed = corpus.reduce(
    (sum, { nearby }) => sum + (nearby?.verdict === 'holds' ? nearby.passed : 0),
    0,
  );
  const searchText =
    passed === 0 ? '' : `; ${pluralize(passed, 'variation')} of saved failures passed`;
  print(
    io,
    `  corpus: ${pluralize(corpus.length, 'scenario')}, ${failedText}${unknownText}${searchText}`,
  );
  const colors = colorsFor(io, io.stdout);
  for (const { scenario, signature, status, nearby } of failing) {
    const nearbyNote =
      nearby === undefined ? '' : ' in a nearby schedule (replay --update saves it)';
    const statusNote = status === undefined ? '' : `; ${describeStatus(status)}`;
    print(io, colors.red(`    ✗ ${scenario}: ${signature ?? ''}${nearbyNote}${statusNote}`));
  }
  for (const { scenario, nearby } of corpus)
    if (nearby?.warning !== undefined)
      print(io, colors.yellow(`    ! ${scenario}: ${nearby.warning}`));
  for (const { scenario, broken, nearby, unapplied } of undecided) {
    const reason =
      nearby === undefined
        ? (unapplied?.join('; ') ?? 'the checker could not reach a verdict')
        : nearby.passed > 0
          ? 'some nearby schedules had no verdict'
          : 'no nearby schedule reached a verdict';
    const [line = ''] = (broken?.message ?? nearby?.undecided ?? reason).split('\n');
    const detail = broken === undefined ? line : `${broken.code}: ${line}`;
    print(io, colors.yellow(`    ? ${scenario}: ${detail}`));
  }
}

/**
 * Prints the cases that the checker could not decide. Cases in which the test environment failed
 * are printed separately.
 */
function printUnknowns(io: Io, { result, output, broken, folder }: FinishedCampaign): void {
  const { unknowns = [] } = output;
  const hostErrorCount = broken.reduce((sum, { cases }) => sum + cases, 0);
  const total = result.verdicts.unknown - hostErrorCount;
  const lines = describeUnknowns(io, unknowns, total, result, folder.systemGiven);
  const colors = colorsFor(io, io.stdout);
  lines.forEach((line, position) => print(io, `  ${position === 0 ? colors.yellow(line) : line}`));
}

/** Describes the safety rule that a built-in mutant breaks. Returns null for other systems. */
function describeMutantBug(system: string): string | null {
  const builtIn = findSystem(system);
  return builtIn?.expected === 'violation' ? builtIn.description : null;
}

/** Formats the headline with the number of failing cases and of distinct failures. */
function failureLine({ result, folder }: FinishedCampaign): string {
  const { system, cases, verdicts } = result;
  const findingCount = folder.findings.length;
  const failed = `${verdicts.violation.toLocaleString('en')} of ${pluralize(cases, 'case')}`;
  const distinctText = findingCount > 1 ? `, with ${String(findingCount)} distinct failures` : '';
  const rule =
    describeMutantBug(system) === null
      ? ''
      : `${findingCount > 1 ? ', all' : ','} caused by one bug:`;
  return `${system} failed in ${failed}${distinctText}${rule}`;
}

/** The report lists all gaps. */
const GAPS_MAX = 3;

function printEvidence(io: Io, output: CampaignOutput): void {
  const { evidence, verdicts, allowInconclusive = false } = output;
  if (verdicts.violation > 0) return;
  if (evidence !== undefined) print(io, `  evidence: ${describeEvidence(evidence)}`);
  for (const exit of describeExits(evidence?.reach).slice(0, GAPS_MAX))
    print(io, `  note: ${exit}`);
  if (evidence?.plan && describePartialPass(output) !== null)
    print(io, '  to finish the plan, use --until plan in place of other limits');
  for (const item of evidence ? describeUncovered(evidence).slice(0, GAPS_MAX) : [])
    print(io, `  not covered: ${item}`);
  const { yellow } = colorsFor(io, io.stdout);
  const label = allowInconclusive ? 'inconclusive (allowed)' : 'inconclusive';
  for (const gap of describeGaps(output)) print(io, yellow(`  ${label}: ${gap}`));
  if (campaignVerdict(output) !== campaignVerdict({ ...output, allowInconclusive: true })) {
    print(io, '  to accept this result, add --allow-inconclusive');
  }
}

/**
 * Prints a campaign's verdict, findings and statistics, followed by the report path and the rerun
 * command.
 */
export function printCampaign(io: Io, finished: FinishedCampaign, rerunCommand: string): void {
  const { result, closeResult, folder } = finished;
  const { system, host, cases, casesPerSecond, operations, virtualMs } = result;
  const findingCount = folder.findings.length;
  const verdict = campaignVerdict(finished.output);
  const colors = colorsFor(io, io.stdout);
  const rate = `${formatDecimal(casesPerSecond)} cases/s`;
  const totals = `${pluralize(operations, 'operation')}, ${formatDuration(virtualMs)} ${host === 'live' || isMaelstromCommand(system) ? 'in cases' : 'of virtual time'}`;
  const counts = `${system} on ${host}: ${verdictCounts(result)}; ${pluralize(findingCount, 'finding')}`;
  const headline = findingCount === 0 ? counts : failureLine(finished);
  const partial = describePartialPass(finished.output);
  const doubts = doubtsOf(finished.output);
  const { sign, suffix } = markOf(verdict, doubts);
  print(
    io,
    partial === null
      ? colorVerdict(colors, verdict, headline, doubts)
      : colors.yellow(`${sign} ${headline}${suffix}; ${partial}`),
  );
  for (const line of doubtLines(colors, doubts)) print(io, line);
  const rule = findingCount === 0 ? null : describeMutantBug(system);
  if (rule !== null) print(io, colors.red(`  ${rule}`));
  sortFindings(finished.output.findings).forEach(({ index }, position) => {
    printFinding(io, finished, index, position);
  });
  if (findingCount > 0) print(io, `\n  ${verdictCounts(result)}`);
  print(io, `  ${pluralize(cases, 'case')} (${rate}), ${totals}`);
  for (const [label, text] of describeMeasurements(finished.output.measurements))
    print(io, `  ${label.toLowerCase()}: ${text}`);
  if (result.ended !== null) print(io, `  ended: ${describeStopReason(result.ended, cases)}`);
  const hasFaults = Object.values(finished.output.evidence?.faults ?? {}).some(
    (count) => count > 0,
  );
  print(io, `  ${coverageLine(result.coverage, cases, finished.marks, hasFaults)}`);
  for (const line of strategyLines(result)) print(io, `  ${line}`);
  for (const line of formatGuaranteeCounts(result)) print(io, `  ${line}`);
  printCorpus(io, finished.output);
  const { shard } = result;
  if (shard.of > 1) {
    const shardLabel = `shard ${String(shard.index)} of ${String(shard.of)}`;
    print(
      io,
      `  ${shardLabel}: run linlab merge on all shards to check whether the campaign is conclusive`,
    );
  }
  printEvidence(io, finished.output);
  for (const line of describeHostErrors(finished.broken)) print(io, `  ${colors.yellow(line)}`);
  printUnknowns(io, finished);
  const others = describeOtherFailures(io, finished.output.others ?? [], folder.systemGiven);
  others.forEach((line, position) => print(io, `${position === 0 ? '\n' : ''}  ${line}`));
  print(io, `\nreport: ${closeResult.report ?? 'could not be written'}\nrerun:  ${rerunCommand}`);
  if (finished.output.measurements !== undefined)
    print(io, `full test: history.edn and node-logs/ in ${finished.output.out}`);
  if (io.env['GITHUB_ACTIONS'] === 'true')
    closeResult.annotations.forEach((line) => printCiCommand(io, line));
}

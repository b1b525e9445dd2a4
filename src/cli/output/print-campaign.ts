// Prints a campaign's result as text.

import { formatDecimal, formatDuration, pluralize } from '../../base/numbers.ts';
import { describeExits, describeUncovered } from '../../lab/campaign/statistics/reach.ts';
import {
  corpusResultsWith,
  campaignVerdict,
  describePartialPass,
} from '../../lab/campaign/verdict.ts';
import {
  describeMeasurements,
  describeStopReason,
  describeStatus,
  sortFindings,
} from '../../report/report.ts';
import { isPlanFinished } from '../../lab/plan/coverage.ts';
import { describeScope } from '../../report/campaign/scope.ts';
import {
  describePassedCases,
  describeStage,
  headlineEnding,
  rerunCommandOf,
  stageNotes,
  subjectOf,
} from '../../report/campaign/stages.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { wrapText } from '../../base/wrap-text.ts';
import type { Finding } from '../../lab/campaign/findings/finding.ts';
import type { Verdict } from '../../lab/run/check-run.ts';
import { terminalWidth } from '../../runner/workspace.ts';
import { printFinding } from './print-run.ts';
import { findSystem } from '../../builtin/systems.ts';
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
import { describeRecovered } from '../../runner/campaign/unshrunk.ts';
import {
  coverageLine,
  describeCounts,
  formatGuaranteeCounts,
  inTone,
  verdictCounts,
} from './format.ts';
import { describeGaps } from '../../lab/campaign/inconclusive.ts';
import { describeEvidence } from '../../lab/campaign/statistics/evidence.ts';
import { isMaelstromCommand } from '../../systems/maelstrom/load.ts';
import { isTooSlowToConfirm } from '../../lab/campaign/findings/confirm-live.ts';
import { withoutOrigin } from '../../lab/run/signature.ts';
import { VERDICT_SYMBOLS } from '../../report/verdict.ts';

/** The story of each finding after the first has at most this many lines. */
const FURTHER_STORY_LINES = 12;

/** Prints a line of a campaign's result, within the width of the terminal. */
function say(io: Io, text: string, tone?: Verdict): void {
  const colors = colorsFor(io, io.stdout);
  const indent = /^ *(?:[✓✗!?] )?/.exec(text)?.[0] ?? '';
  for (const line of wrapText(indent, text.slice(indent.length), terminalWidth(io.stdout, io.env)))
    print(io, tone === undefined ? line : inTone(colors, tone, line));
}

function commandsFor(io: Io, finding: Finding, path: string, given: string): [string, string][] {
  const {
    record: { system, host },
    rate,
    confirmed,
    shrinkRuns,
    shrunkToTheEnd,
  } = finding;
  const replay = (isFlaky: boolean): string =>
    formatReplayCommand(io, path, { system, host, isFlaky }, given);
  const commands: [string, string][] = [['replay', replay(rate !== null)]];
  const condition = confirmed.liveSkipped === 'no-settle-time' ? ', set `settleMs` and run' : '';
  if (isTooSlowToConfirm(finding))
    commands.push([`to confirm it${condition}`, `${replay(false)} --host live --exact`]);
  const flags = formatSystemFlag(system, given) + (host === 'sim' ? '' : ` --host ${host}`);
  const shrink = `${io.command} shrink ${quoteArgument(path)}${flags}`;
  if (shrinkRuns === 0) commands.push(['to shrink it', shrink]);
  else if (!shrunkToTheEnd) commands.push(['to shrink it further', shrink]);
  return commands;
}

function printFindings(io: Io, { folder, output }: FinishedCampaign): void {
  for (const [
    position,
    {
      index,
      finding: { scenario: path },
    },
  ] of sortFindings(output.findings).entries()) {
    const finding = folder.findings[index];
    if (finding === undefined) continue;
    const { anomaly, signature } = finding;
    const isPlain = withoutOrigin(signature) === anomaly || anomaly === 'lost-write';
    print(io, '');
    printFinding(io, finding, {
      linesMax: position === 0 ? undefined : FURTHER_STORY_LINES,
      notes: isPlain ? [] : [`Signature: ${signature}.`],
      commands: commandsFor(io, finding, path, folder.systemGiven),
    });
  }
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
  say(
    io,
    `  corpus: ${pluralize(corpus.length, 'scenario')}, ${failedText}${unknownText}${searchText}`,
  );
  for (const { scenario, signature, status, nearby } of failing) {
    const nearbyNote =
      nearby === undefined ? '' : ' in a nearby schedule (replay --update saves it)';
    const statusNote = status === undefined ? '' : `; ${describeStatus(status)}`;
    say(io, `    ✗ ${scenario}: ${signature ?? ''}${nearbyNote}${statusNote}`, 'violation');
  }
  for (const { scenario, nearby } of corpus)
    if (nearby?.warning !== undefined) say(io, `    ! ${scenario}: ${nearby.warning}`, 'unknown');
  for (const { scenario, broken, nearby, unapplied } of undecided) {
    const reason =
      nearby === undefined
        ? (unapplied?.join('; ') ?? 'the checker could not reach a verdict')
        : nearby.passed > 0
          ? 'some nearby schedules had no verdict'
          : 'no nearby schedule reached a verdict';
    const [line = ''] = (broken?.message ?? nearby?.undecided ?? reason).split('\n');
    const detail = broken === undefined ? line : `${broken.code}: ${line}`;
    say(io, `    ? ${scenario}: ${detail}`, 'unknown');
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
function failureLine({ output, folder }: FinishedCampaign): string {
  const { system, cases, verdicts } = subjectOf(output);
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
  if (evidence !== undefined) say(io, `  evidence: ${describeEvidence(evidence)}`);
  for (const exit of describeExits(evidence?.reach).slice(0, GAPS_MAX)) say(io, `  note: ${exit}`);
  if (evidence?.plan && !isPlanFinished(evidence.plan) && describePartialPass(output) !== null)
    print(io, '  to finish the plan, use --until plan in place of other limits');
  for (const item of evidence ? describeUncovered(evidence).slice(0, GAPS_MAX) : [])
    say(io, `  not covered: ${item}`);
  const label = allowInconclusive ? 'inconclusive (allowed)' : 'inconclusive';
  for (const gap of describeGaps(output)) say(io, `  ${label}: ${gap}`, 'unknown');
}

function printStages(io: Io, { deployed = [] }: CampaignOutput): void {
  for (const stage of deployed) {
    say(io, describeStage(stage));
    for (const note of stageNotes(stage)) say(io, `  ${note}`);
  }
}

/**
 * Prints a campaign's verdict, findings and statistics, followed by the report path and the rerun
 * command.
 */
export function printCampaign(io: Io, finished: FinishedCampaign): void {
  const { result, closeResult, folder, rerunCommand } = finished;
  const { system, host, cases, casesPerSecond, operations, virtualMs } = result;
  const findingCount = folder.findings.length;
  const verdict = campaignVerdict(finished.output);
  const rate =
    casesPerSecond >= 1 || casesPerSecond === 0
      ? `${formatDecimal(casesPerSecond)} cases/s`
      : `${formatDuration(Math.round(1000 / casesPerSecond))} each`;
  const totals = `${pluralize(operations, 'operation')}, ${formatDuration(virtualMs)} ${host === 'live' || isMaelstromCommand(system) ? 'in cases' : 'of virtual time'}`;
  const headline = findingCount === 0 ? describeCounts(finished.output) : failureLine(finished);
  say(io, `${VERDICT_SYMBOLS[verdict]} ${headline}${headlineEnding(finished.output)}`, verdict);
  const rule = findingCount === 0 ? null : describeMutantBug(system);
  if (rule !== null) say(io, `  ${rule}`, 'violation');
  printFindings(io, finished);
  const { deployed = [] } = finished.output;
  if (deployed.length > 0) print(io, `\n${describePassedCases(finished.output)}`);
  else if (findingCount > 0) print(io, `\n  ${verdictCounts(result)}`);
  say(io, `  ${pluralize(cases, 'case')} (${rate}), ${totals}`);
  for (const [label, text] of describeMeasurements(finished.output.measurements))
    say(io, `  ${label.toLowerCase()}: ${text}`);
  const ending = result.ended && `ended: ${describeStopReason(result.ended, cases)}`;
  // Any stage can end the campaign early, whereas the other reasons describe the first stage.
  const isEndingLast =
    deployed.length > 0 && ['interrupt', 'findings'].includes(result.ended?.kind ?? '');
  if (ending !== null && !isEndingLast) say(io, `  ${ending}`);
  const hasFaults = Object.values(finished.output.evidence?.faults ?? {}).some(
    (count) => count > 0,
  );
  say(io, `  ${coverageLine(result.coverage, cases, finished.marks, hasFaults)}`);
  for (const line of formatGuaranteeCounts(result)) say(io, `  ${line}`);
  printCorpus(io, finished.output);
  const { shard } = result;
  if (shard.of > 1) {
    const shardLabel = `shard ${String(shard.index)} of ${String(shard.of)}`;
    say(
      io,
      `  ${shardLabel}: run linlab merge on all shards to check whether the campaign is conclusive`,
    );
  }
  for (const [label, text] of describeScope(finished.output))
    say(io, `  ${label.toLowerCase()}: ${text}`);
  printEvidence(io, finished.output);
  const recovered = describeRecovered(io, folder);
  if (recovered !== null) print(io, `  note: ${recovered}`);
  for (const line of describeHostErrors(finished.broken)) say(io, `  ${line}`, 'unknown');
  printUnknowns(io, finished);
  const others = describeOtherFailures(io, finished.output.others ?? [], folder.systemGiven);
  others.forEach((line, position) => print(io, `${position === 0 ? '\n' : ''}  ${line}`));
  printStages(io, finished.output);
  if (
    campaignVerdict(finished.output) !==
    campaignVerdict({ ...finished.output, allowInconclusive: true })
  )
    print(io, '  to accept this result, add --allow-inconclusive');
  if (ending !== null && isEndingLast) say(io, ending);
  const rerun = rerunCommandOf(finished.output, rerunCommand);
  print(io, `\nreport: ${closeResult.report ?? 'could not be written'}\nrerun:  ${rerun}`);
  if (finished.output.measurements !== undefined)
    print(io, `full test: history.edn and node-logs/ in ${finished.output.out}`);
  if (io.env['GITHUB_ACTIONS'] === 'true')
    closeResult.annotations.forEach((line) => printCiCommand(io, line));
}

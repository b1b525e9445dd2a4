// Connects run records to the report plugin of the system that produced them. The HTML pages are
// imported on demand, because a replay prints only text.

import { SHOWN_STEPS_MAX } from '../lab/campaign/statistics/example.ts';
import { namingOf } from '../lab/faults/describe.ts';
import * as summary from '../lab/narrative/summary.ts';
import { TRANSACTION_WORDING } from '../lab/narrative/transactions.ts';
import { isUnexplained } from '../lab/run/check-run.ts';
import type { RunOutcome } from '../lab/run/outcome.ts';
import { EMPTY_OUTCOME } from '../lab/run/outcome.ts';
import type { RunRecord } from '../lab/run/record.ts';
import { runRecord, SYSTEM_RUN_FORMAT } from '../lab/run/record.ts';
import type { SystemUnderTest } from '../lab/run/system.ts';
import type { ScreenOptions } from '../report/outputs/screen.ts';
import { formatBareScreen, formatScreen } from '../report/outputs/screen.ts';
import type { ReportedRun, ReportPlugin } from '../report/plugin.ts';
import type { CampaignSummary, FindingReport, RunReportOptions } from '../report/report.ts';
import { STORE_REPORT_PLUGIN } from '../kvpaxos/report/plugin.ts';
import { replayForReport, withReplayedTrace } from '../kvpaxos/report/replay.ts';
import { withoutSecrets } from '../lab/run/secrets.ts';

export { explainBrokenRule, formatBrokenRule } from '../kvpaxos/report/explanation/broken-rule.ts';

const DEFAULT_PLUGIN: ReportPlugin = { faults: {}, ...TRANSACTION_WORDING };

const isStoreRun = ({ format }: RunRecord): boolean => format !== SYSTEM_RUN_FORMAT;

/** Masks the secrets and attaches the plugin. The result is for display only and must not be saved. */
export function withPlugin(record: RunRecord): ReportedRun {
  const plugin = isStoreRun(record) ? STORE_REPORT_PLUGIN : DEFAULT_PLUGIN;
  return { ...withoutSecrets(record), plugin: { ...plugin, naming: namingOf(record.nodeNames) } };
}

/** Adds the trace to a short passing run of kvpaxos, whose campaigns record none. */
export const withExampleTrace = (record: RunRecord, system: SystemUnderTest): RunRecord =>
  isStoreRun(record) && record.steps <= SHOWN_STEPS_MAX
    ? withReplayedTrace(record, system)
    : record;

/** Returns the parts of a report that require executing the run again. */
export function replayDetails(
  record: RunRecord,
  system?: SystemUnderTest,
): Partial<RunReportOptions> {
  if (isStoreRun(record)) return replayForReport(record, system);
  const why =
    'To step through the state of an object or a server, set the `state` option of its definition.';
  return record.stateChanges === undefined ? { states: { kind: 'none', why } } : {};
}

/**
 * Describes a run as lines of text: the verdict, the setup, a timeline of events and any
 * evidence for the cause. The timeline is more detailed if the record includes a trace.
 *
 * @param record - The run to describe, as returned by `runRecord`.
 * @param linesMax - The number of timeline lines to keep. Omitted lines are replaced with a count.
 * Default: `60`.
 * @param hasVerdict - Whether to include the verdict and the evidence. Default: `true`.
 * @example
 * ```ts
 * console.log(narrateRun(run).join('\n'));
 * ```
 */
export function narrateRun(record: RunRecord, linesMax?: number, hasVerdict = true): string[] {
  return formatScreen(withPlugin(record), { linesMax: linesMax ?? 60, hasVerdict });
}

/** Describes a run for the terminal. After an exception, it still has the verdict and the commands. */
export function screenOf(record: RunRecord, options?: ScreenOptions): string[] {
  try {
    return formatScreen(withPlugin(record), options);
  } catch (error) {
    return formatBareScreen(withoutSecrets(record), error, options);
  }
}

/** Summarizes the failure of a run in a few sentences, or explains any other verdict. */
export const summarizeVerdict = (record: RunRecord): string =>
  summary.summarizeVerdict(withPlugin(record));

/** Summarizes a failure that is not yet examined. The checker's `explanation` is the fallback. */
export function summarizeFailure(explanation: string, run: RunRecord | undefined): string {
  try {
    return run && !isUnexplained(run.judgement) ? summarizeVerdict(run) : explanation;
  } catch {
    return explanation;
  }
}

/**
 * Explains the verdict of a run as `linlab replay` does, with the names of its clients and nodes.
 *
 * @param run - A `RunRecord`, or the outcome of a run together with its scenario and the result of `checkRun`.
 * @example
 * ```ts
 * const running = await system.start('sim');
 * const outcome = await running.execute(scenario);
 * await running.stop();
 * console.log(summarizeRun({ ...outcome, scenario, judgement: checkRun(outcome) }));
 * ```
 */
export function summarizeRun(
  run: Pick<RunRecord, 'scenario' | 'judgement' | 'history' | 'failures'>,
): string {
  const { scenario, judgement } = run;
  // A summary names neither the system nor the host.
  const environment = { system: '', host: 'sim', protocolVersion: 0 } as const;
  const outcome: RunOutcome = { ...EMPTY_OUTCOME, ...run };
  return summarizeFailure(
    judgement.explanation,
    runRecord(environment, scenario, outcome, judgement),
  );
}

/**
 * Renders the report of one run as a self-contained HTML document. Rejects with `HistoryError` if
 * the run's history is malformed.
 */
export async function renderRunReport(record: RunRecord, extra: RunReportOptions): Promise<string> {
  const report = await import('../report/report.ts');
  return report.renderRunReport(withPlugin(record), extra);
}

/**
 * Renders the report of a campaign as a self-contained HTML document. `findings[i]` holds the run
 * of `campaign.findings[i]`, or null to list that finding without a timeline.
 */
export async function renderCampaignReport(
  campaign: CampaignSummary,
  findings: readonly (FindingReport | null)[],
  extra: Pick<RunReportOptions, 'command' | 'version'>,
): Promise<string> {
  const reported = findings.map(
    (finding) => finding && { ...finding, record: withPlugin(finding.record) },
  );
  const report = await import('../report/report.ts');
  return report.renderCampaignReport(campaign, reported, extra);
}

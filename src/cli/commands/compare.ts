// `linlab compare` compares two campaigns, for example from before and after a change.

import { resolve } from 'node:path';
import type { ComparedCampaign, Comparison } from '../../report/report.ts';
import {
  formatSettingsWarning,
  compareCampaigns,
  describeCampaignDifferences,
  renderComparison,
  withDisplayLabels,
} from '../../report/report.ts';
import { totalsOf } from '../../lab/campaign/whole-campaign.ts';
import type { CompareOutput } from '../../schemas/compare.ts';
import { loadCampaignSummary } from '../../runner/campaign/summary.ts';
import type { Context } from '../io/context.ts';
import { EXIT } from '../../runner/exit-codes.ts';
import { displayPath, writeText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { colorsFor, print, printJson } from '../io/io.ts';
import { tableLines } from '../output/text-table.ts';
import { VERSION } from '../../runner/version.ts';
import { checkOutput, REPORT_PAGE } from '../../runner/own-output.ts';

export interface CompareFlags {
  readonly out?: string;
  readonly json?: true;
}

function summarizeCampaign({ name, campaign }: ComparedCampaign): CompareOutput['first'] {
  const { system, host, seed, commits } = campaign;
  const { cases } = totalsOf(campaign);
  const commitsField = commits === undefined ? {} : { commits: [...commits] };
  return { folder: name, system, host, seed, cases, ...commitsField };
}

const copyDifference = ({
  onlyFirst,
  onlySecond,
  both,
}: Comparison['marks']): CompareOutput['marks'] => ({
  onlyFirst: [...onlyFirst],
  onlySecond: [...onlySecond],
  both: [...both],
});

function toCompareOutput(
  first: ComparedCampaign,
  second: ComparedCampaign,
  { findings, marks, states, tables }: Comparison,
): CompareOutput {
  return {
    format: 'linlab/compare@1',
    first: summarizeCampaign(first),
    second: summarizeCampaign(second),
    findings: copyDifference(findings),
    marks: copyDifference(marks),
    states,
    tables: tables.map(({ id, title, columns, rows }) => {
      return { id, title, columns: [...columns], rows: rows.map((row) => [...row]) };
    }),
  };
}

function printComparison(io: Io, sides: readonly ComparedCampaign[], comparison: Comparison): void {
  const colors = colorsFor(io, io.stdout);
  for (const [index, { name, campaign }] of sides.entries()) {
    const { system, host, seed, commits = [] } = campaign;
    const commitSuffix = commits.length === 0 ? '' : `, at ${commits.join(', ')}`;
    const label = index === 0 ? 'first: ' : 'second:';
    print(io, `${label} ${name}: ${system} on ${host}, seed ${String(seed)}${commitSuffix}`);
  }
  const settingsWarning = formatSettingsWarning(comparison);
  if (settingsWarning !== '') print(io, colors.yellow(settingsWarning));
  const hasNewFindings = comparison.findings.onlySecond.length > 0;
  for (const [index, line] of describeCampaignDifferences(comparison).entries()) {
    print(io, hasNewFindings && index === 0 ? colors.red(line) : line);
  }
  for (const table of comparison.tables.map(withDisplayLabels)) {
    const [header = '', ...rows] = tableLines(table);
    print(io, `\n${colors.bold(table.title)}\n${header}`);
    for (const row of rows) print(io, row);
  }
}

export async function compareCommand(
  { io, setExitCode }: Context,
  firstDir: string,
  secondDir: string,
  flags: CompareFlags,
): Promise<void> {
  checkOutput(io, flags.out, REPORT_PAGE, '--out');
  const first = { name: firstDir, campaign: await loadCampaignSummary(io, firstDir) };
  const second = { name: secondDir, campaign: await loadCampaignSummary(io, secondDir) };
  const comparison = compareCampaigns(first.campaign, second.campaign);
  if (flags.out !== undefined) {
    const page = { first, second, comparison, version: VERSION };
    writeText(io, flags.out, await renderComparison(page));
  }
  if (flags.json === true) printJson(io, toCompareOutput(first, second, comparison));
  else printComparison(io, [first, second], comparison);
  if (flags.out !== undefined && flags.json !== true) {
    print(io, `\nreport: ${displayPath(io, resolve(io.cwd, flags.out))}`);
  }
  setExitCode(comparison.findings.onlySecond.length > 0 ? EXIT.violation : EXIT.linearizable);
}

// `linlab report` writes an HTML report for a campaign directory, a run record, a saved race
// failure or a scenario. A scenario is run first, in the simulator if the system supports it.

import { basename, dirname, join, resolve } from 'node:path';
import { renderRace } from 'linlab/porcupine/internal/page';
import type { RunRecord } from '../../lab/run/record.ts';
import type { SystemUnderTest } from '../../lab/run/system.ts';
import { defaultHost } from '../../lab/run/system.ts';
import type { Scenario } from '../../lab/scenario/scenario.ts';
import { narrateRun, renderRunReport, withPlugin } from '../../builtin/reports.ts';
import { renderRunSvg } from '../../report/report.ts';
import { CliError } from '../../runner/errors.ts';
import { withCommit } from '../../runner/commit.ts';
import type { Context } from '../io/context.ts';
import { replayScenario } from '../../lab/replay/replay.ts';
import { isFolder, displayPath, writeText } from '../../runner/files.ts';
import type { Io } from '../io/io.ts';
import { print, warnNoEffect } from '../io/io.ts';
import type { Page } from '../output/campaign-page.ts';
import type { Reportable } from '../../runner/load/load-file.ts';
import { loadReportable, loadScenarioSystem } from '../../runner/load/load-file.ts';
import { loadSystem } from '../../runner/load/load-system.ts';
import { findingReport, MODULE_PLACEHOLDER } from '../../runner/report-parts.ts';
import { loadExplainedRun } from '../../runner/load/saved-cause.ts';
import { RESULT_FILE } from '../../runner/campaign/layout.ts';
import { checkOutput, DIAGRAM, REPORT_PAGE } from '../../runner/own-output.ts';

export interface ReportFlags {
  readonly out?: string;
  readonly svg?: string;
  readonly system?: string;
  readonly checkBudget?: number;
}

async function buildRunPage(
  io: Io,
  file: string,
  record: RunRecord,
  { system: specifier = MODULE_PLACEHOLDER, checkBudget }: ReportFlags,
  system?: SystemUnderTest,
): Promise<Page> {
  const { extra } = findingReport(io, record, file, specifier, system, checkBudget);
  const name = basename(file).replace(/(\.run)?\.[^.]+$/, '');
  return { html: await renderRunReport(record, extra), path: join('reports', `${name}.html`) };
}

async function runScenario(
  system: SystemUnderTest,
  scenario: Scenario,
  { checkBudget }: ReportFlags,
  explained: RunRecord | undefined,
): Promise<RunRecord> {
  const request = { system, host: defaultHost(system), scenario, statesMax: checkBudget };
  return (await replayScenario({ ...request, isExact: true, needsCause: true, explained })).record;
}

async function buildPage(
  io: Io,
  file: string,
  input: Reportable,
  flags: ReportFlags,
): Promise<Page> {
  switch (input.kind) {
    case 'campaign': {
      // The schemas of a campaign load the generators, which the report of a run does not need.
      const { buildCampaignPage } = await import('../output/campaign-page.ts');
      return buildCampaignPage(io, dirname(file), input.campaign);
    }
    case 'run': {
      const { system } = flags;
      const loadedSystem = system === undefined ? undefined : await loadSystem(io, system);
      return buildRunPage(io, file, input.record, flags, loadedSystem);
    }
    case 'race': {
      const name = basename(file).replace(/\.[^.]+$/, '');
      return { html: renderRace(input.failure), path: join('reports', `${name}.html`) };
    }
    case 'scenario': {
      const system = await loadScenarioSystem(io, file, input.scenario, flags.system);
      const record = await runScenario(
        system,
        input.scenario,
        flags,
        await loadExplainedRun(io, file),
      );
      return buildRunPage(io, file, withCommit(io, record), flags, system);
    }
  }
}

/** Writes an SVG diagram of one run. Throws CliError for a campaign or a race failure. */
async function writeDiagram(
  io: Io,
  file: string,
  input: Reportable,
  flags: ReportFlags,
  out: string,
): Promise<void> {
  if (input.kind === 'campaign') {
    const text = `--svg needs a single run, but ${file} is a campaign. Pass a file from its findings or runs directory`;
    throw new CliError('arguments', text, '--svg');
  }
  if (input.kind === 'race') {
    const text = `${file} is a race failure, which has an HTML report but no SVG diagram. Omit --svg`;
    throw new CliError('arguments', text, '--svg');
  }
  const record =
    input.kind === 'run'
      ? input.record
      : await runScenario(
          await loadScenarioSystem(io, file, input.scenario, flags.system),
          input.scenario,
          flags,
          await loadExplainedRun(io, file),
        );
  writeText(io, out, renderRunSvg(withPlugin(record), narrateRun(record)));
  print(io, displayPath(io, resolve(io.cwd, out)));
}

export async function reportCommand(
  { io }: Context,
  inputPath: string,
  flags: ReportFlags,
): Promise<void> {
  const file =
    inputPath !== '-' && isFolder(io, inputPath) ? join(inputPath, RESULT_FILE) : inputPath;
  checkOutput(io, flags.out, REPORT_PAGE, '--out');
  checkOutput(io, flags.svg, DIAGRAM, '--svg');
  const input = await loadReportable(io, file);
  const writesPage = flags.svg === undefined || flags.out !== undefined;
  if (input.kind !== 'scenario' && !(input.kind === 'run' && writesPage)) {
    const reason = `${file} is shown as it was recorded`;
    if (flags.system !== undefined) warnNoEffect(io, '--system', reason);
    if (flags.checkBudget !== undefined) warnNoEffect(io, '--check-budget', reason);
  }
  if (flags.svg !== undefined) await writeDiagram(io, file, input, flags, flags.svg);
  if (!writesPage) return;
  const page = await buildPage(io, file, input, flags);
  const path = flags.out ?? page.path;
  checkOutput(io, path, REPORT_PAGE, '--out');
  writeText(io, path, page.html);
  print(io, displayPath(io, resolve(io.cwd, path)));
}

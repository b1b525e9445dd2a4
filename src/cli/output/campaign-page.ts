// Builds the report of a campaign from its directory.

import { join } from 'node:path';
import { parseRun } from '../../builtin/formats.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { readCampaignCounts, readExample } from '../../runner/campaign/folder.ts';
import { REPORT_FILE, RERUN_FILE, runPathOf } from '../../runner/campaign/layout.ts';
import { renderCampaignPage } from '../../runner/campaign/page.ts';
import { rebaseCampaignPaths } from '../../runner/campaign/summary.ts';
import { CliError } from '../../runner/errors.ts';
import { readText } from '../../runner/files.ts';
import { quoteArgument } from '../../runner/replay-command.ts';
import { MODULE_PLACEHOLDER } from '../../runner/report-parts.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import type { Io } from '../io/io.ts';
import { printStderr } from '../io/io.ts';

export interface Page {
  readonly html: string;
  /** The default output path. */
  readonly path: string;
}

/**
 * Loads the run record of a finding. Warns and returns null if the file cannot be read, but throws
 * if the file is malformed.
 */
async function loadRunRecord(io: Io, folder: string, scenario: string): Promise<RunRecord | null> {
  const path = runPathOf(folder, scenario);
  let text: string;
  try {
    text = await readText(io, path);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    printStderr(io, `${error.message}; the report shows this finding without its run`);
    return null;
  }
  return parseRun(text, path);
}

/**
 * Returns the campaign's saved rerun command, or reconstructs the command from the campaign
 * summary.
 */
async function loadRerunCommand(io: Io, folder: string, campaign: CampaignOutput): Promise<string> {
  const { system, host, seed, cases } = campaign;
  const args = ['--system', quoteArgument(system), '--host', host, '--seed', String(seed)];
  const fallback = `${io.command} run ${args.join(' ')} --cases ${String(cases)}`;
  return readText(io, join(folder, RERUN_FILE)).then(
    (text) => text.trim(),
    () => fallback,
  );
}

export async function buildCampaignPage(
  io: Io,
  folder: string,
  savedCampaign: CampaignOutput,
): Promise<Page> {
  const campaign = { ...rebaseCampaignPaths(io, folder, savedCampaign), out: folder };
  const systemGiven = campaign.systemGiven ?? MODULE_PLACEHOLDER;
  const records: (RunRecord | null)[] = [];
  for (const { scenario } of campaign.findings) {
    records.push(await loadRunRecord(io, folder, scenario));
  }
  const rerunCommand = await loadRerunCommand(io, folder, campaign);
  const counts = await readCampaignCounts(io, folder);
  return {
    html: await renderCampaignPage(io, {
      campaign,
      counts,
      records,
      example: await readExample(io, folder),
      rerunCommand,
      systemGiven,
    }),
    path: join(folder, REPORT_FILE),
  };
}

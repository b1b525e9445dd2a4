// Loads a finished campaign from its output directory as report data.

import { join, resolve } from 'node:path';
import { parseRun } from '../../builtin/formats.ts';
import type { ComparableCampaign } from '../../report/report.ts';
import { withoutOrigin } from '../../lab/run/signature.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { parseCampaign } from '../../schemas/output.ts';
import type { Workspace } from '../workspace.ts';
import { readCampaignCounts } from './folder.ts';
import { buildReportData } from './page.ts';
import { RESULT_FILE, runPathOf, stagePathOf } from './layout.ts';
import { readText, displayPath } from '../files.ts';
import { MODULE_PLACEHOLDER } from '../report-parts.ts';

/**
 * Rewrites a campaign's scenario paths to point into `folder`, relative to the working directory.
 * The campaign may have been moved since it ran.
 */
export function rebaseCampaignPaths<Campaign extends CampaignOutput>(
  io: Workspace,
  folder: string,
  campaign: Campaign,
): Campaign {
  const rebase = <T extends { readonly scenario: string }>(entry: T): T => {
    const segments = entry.scenario.split('/').slice(-2);
    return { ...entry, scenario: displayPath(io, resolve(io.cwd, folder, ...segments)) };
  };
  const { findings, others, broken, unknowns } = campaign;
  const deployed = campaign.deployed?.map((stage) =>
    rebaseCampaignPaths(io, stagePathOf(folder, stage.host), stage),
  );
  return {
    ...campaign,
    ...(deployed && { deployed }),
    findings: findings.map(rebase),
    ...(others === undefined ? {} : { others: others.map(rebase) }),
    ...(broken === undefined ? {} : { broken: broken.map(rebase) }),
    ...(unknowns === undefined ? {} : { unknowns: unknowns.map(rebase) }),
  };
}

async function readCrashCodes(
  io: Workspace,
  folder: string,
  { findings }: CampaignOutput,
): Promise<Map<string, string>> {
  const codes = new Map<string, string>();
  for (const { signature, scenario } of findings) {
    if (withoutOrigin(signature) === signature) continue;
    const path = runPathOf(folder, scenario);
    // People keep a baseline without its large run records. Its crashes then match only in place.
    const text = await readText(io, path).catch(() => null);
    const [failure] = text === null ? [] : parseRun(text, path).failures;
    if (failure && 'origin' in failure && failure.origin?.code)
      codes.set(signature, failure.origin.code);
  }
  return codes;
}

/** Loads the summary of the campaign in `folder`. Throws CliError or InputError. */
export async function loadCampaignSummary(
  io: Workspace,
  folder: string,
): Promise<ComparableCampaign> {
  const path = join(folder, RESULT_FILE);
  const campaign = rebaseCampaignPaths(io, folder, parseCampaign(await readText(io, path), path));
  const counts = await readCampaignCounts(io, folder);
  const { systemGiven = MODULE_PLACEHOLDER } = campaign;
  const page = { campaign, counts, records: [], rerunCommand: '', systemGiven };
  const crashCodes = await readCrashCodes(io, folder, campaign);
  return { ...buildReportData(io, page).campaign, crashCodes };
}

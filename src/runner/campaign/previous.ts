// Keeps the findings of a campaign whose directory is about to be reused. A rerun may not find a
// failure again, so these files can be its only evidence.

import { cpSync, existsSync, readdirSync } from 'node:fs';
import { resolve, join } from 'node:path';
import type { CampaignOutput } from '../../schemas/output.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { displayPath, fileError } from '../files.ts';
import type { Workspace } from '../workspace.ts';
import { warn } from '../workspace.ts';
import { STAGES_FOLDER } from './run-path.ts';

const KEPT = [
  'findings',
  'others',
  'runs',
  'nodes',
  STAGES_FOLDER,
  'campaign.json',
  'counts.json',
  'again.txt',
  'report.html',
];

/**
 * Copies the earlier campaign to `previous/N` if it has findings. `previous` is null if it wrote no
 * result. Throws CliError.
 */
export function keepPreviousFindings(
  io: Workspace,
  path: string,
  previous: CampaignOutput | null,
): void {
  const inside = (...names: string[]): string => resolve(io.cwd, path, ...names);
  const hasFiles = (name: string): boolean =>
    existsSync(inside(name)) && readdirSync(inside(name)).length > 0;
  // A campaign that was killed leaves its findings next to the result of the one before it.
  const mayHaveFindings =
    previous === null ||
    campaignVerdict(previous) === 'violation' ||
    existsSync(inside('live.json'));
  const hasOthersInStage = previous?.deployed?.some(({ others }) => others !== undefined) === true;
  try {
    if (!mayHaveFindings || !(hasOthersInStage || ['findings', 'others'].some(hasFiles))) return;
    let number = 1;
    while (existsSync(inside('previous', String(number)))) number++;
    const target = inside('previous', String(number));
    for (const name of KEPT)
      if (existsSync(inside(name))) cpSync(inside(name), join(target, name), { recursive: true });
    warn(io, `the findings of the previous campaign are now in ${displayPath(io, target)}`);
  } catch (error) {
    throw fileError('keep the earlier findings in', path, error);
  }
}

// Determines from a campaign's output directory whether the campaign is running, has finished, or
// stopped without a result.

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { bytesOfFile, TextError, decodeText } from 'linlab/porcupine/internal/text';
import { InputError } from '../../base/input-error.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import type { LiveOutput } from '../../schemas/live.ts';
import { parseLive } from '../../schemas/live.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { parseCampaign } from '../../schemas/output.ts';
import type { ExitCode } from '../exit-codes.ts';
import { EXIT } from '../exit-codes.ts';
import { isAlive, LIVE_FILE } from './live-file.ts';

export type CampaignStatus =
  | { readonly kind: 'running'; readonly live: LiveOutput }
  | { readonly kind: 'died'; readonly live: LiveOutput }
  | { readonly kind: 'failed'; readonly live: LiveOutput; readonly why: string }
  | { readonly kind: 'ended'; readonly campaign: CampaignOutput; readonly endedAt: Date }
  /** The campaign's files are corrupt or were written by an incompatible version. */
  | { readonly kind: 'unreadable'; readonly why: string }
  | { readonly kind: 'none' };

/** Returns the exit code of `linlab run` for this campaign result. */
export function exitCodeOfCampaign(campaign: CampaignOutput): ExitCode {
  return campaign.ended?.kind === 'interrupt' ? EXIT.interrupted : EXIT[campaignVerdict(campaign)];
}

/** The exit code of `linlab watch` if the campaign process died without a result. */
export const EXIT_CAMPAIGN_DIED = EXIT.unknown;

/**
 * Returns null if the file is missing or unreadable. Throws TextError if the file is not valid
 * text.
 */
function tryReadText(path: string): string | null {
  try {
    return decodeText(bytesOfFile(path));
  } catch (error) {
    if (error instanceof TextError) throw error;
    return null;
  }
}

function readLiveFile(folder: string): LiveOutput | null {
  const path = join(folder, LIVE_FILE);
  const text = tryReadText(path);
  return text === null ? null : parseLive(text, path);
}

/**
 * Parsed results by path. Result files are replaced atomically, so the inode, modification time and
 * size identify a version.
 */
const resultCache = new Map<
  string,
  { readonly fileVersion: string; readonly status: CampaignStatus }
>();

function readFinalStatus(folder: string): CampaignStatus {
  const path = join(folder, 'campaign.json');
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return { kind: 'none' };
  const fileVersion = [stat.ino, stat.mtimeMs, stat.size].join(' ');
  const cached = resultCache.get(path);
  if (cached?.fileVersion === fileVersion) return cached.status;
  const text = tryReadText(path);
  if (text === null) return { kind: 'none' };
  const campaign = parseCampaign(text, path);
  const status: CampaignStatus = { kind: 'ended', campaign, endedAt: stat.mtime };
  resultCache.set(path, { fileVersion, status });
  return status;
}

function readStatus(folder: string, now: number): CampaignStatus {
  const live = readLiveFile(folder);
  if (live === null) return readFinalStatus(folder);
  if (live.failed !== null) return { kind: 'failed', live, why: live.failed };
  if (isAlive(live, now)) return { kind: 'running', live };
  // The campaign may have finished normally since the status file was read, so check again.
  return readLiveFile(folder) === null ? readFinalStatus(folder) : { kind: 'died', live };
}

/** Returns the status of the campaign in `folder`, which must be an absolute path. */
export function campaignStatus(folder: string): CampaignStatus {
  try {
    return readStatus(folder, Date.now());
  } catch (error) {
    if (error instanceof InputError || error instanceof TextError) {
      return { kind: 'unreadable', why: error.message };
    }
    if (error instanceof Error && 'code' in error) return { kind: 'none' };
    throw error;
  }
}

// Determines from a campaign's output directory whether the campaign is running, has finished, or
// stopped without a result.

import { readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { bytesOfFile, TextError, decodeText } from 'linlab/porcupine/internal/text';
import { InputError } from '../../base/input-error.ts';
import { campaignVerdict } from '../../lab/campaign/verdict.ts';
import { processExists } from '../../platform/host.ts';
import type { LiveOutput } from '../../schemas/live.ts';
import { parseLive } from '../../schemas/live.ts';
import type { CampaignOutput } from '../../schemas/output.ts';
import { parseCampaign } from '../../schemas/output.ts';
import type { ExitCode } from '../exit-codes.ts';
import { EXIT } from '../exit-codes.ts';
import { LIVE_FILE, RESULT_FILE } from './layout.ts';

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

/**
 * A campaign on another machine counts as dead after this long without an update, because its
 * process cannot be inspected.
 */
const HEARTBEAT_TIMEOUT_MS = 60_000;

/**
 * Reads a process's state and start time from /proc. Returns null if the process has exited or
 * /proc is unavailable.
 */
export function processStat(
  pid: number,
): { readonly state: string; readonly since: number } | null {
  try {
    const text = readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
    // The command name in parentheses may contain any character, so parse from the last `)`. The
    // state comes next, followed by numeric fields.
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return { state: fields[0] ?? '', since: Number(fields[19]) };
  } catch {
    return null;
  }
}

/**
 * Whether the campaign's coordinating process is still running. Comparing start times detects a
 * reused PID.
 */
export function isAlive(live: LiveOutput, now: number): boolean {
  const { pid, since, machine } = live.process;
  if (machine !== hostname()) return now - Date.parse(live.updatedAt) < HEARTBEAT_TIMEOUT_MS;
  if (!processExists(pid)) return false;
  const stat = processStat(pid);
  if (stat === null) return true;
  return stat.state !== 'Z' && (since === null || stat.since === since);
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
  const path = join(folder, RESULT_FILE);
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

/** Returns the saved result in `folder`, even if a later campaign has failed there. */
export function savedResult(folder: string): CampaignOutput | null {
  const status = tryStatus(() => readFinalStatus(folder));
  return status.kind === 'ended' ? status.campaign : null;
}

/** Returns the status of the campaign in `folder`, which must be an absolute path. */
export function campaignStatus(folder: string): CampaignStatus {
  return tryStatus(() => readStatus(folder, Date.now()));
}

function tryStatus(read: () => CampaignStatus): CampaignStatus {
  try {
    return read();
  } catch (error) {
    if (error instanceof InputError || error instanceof TextError) {
      return { kind: 'unreadable', why: error.message };
    }
    if (error instanceof Error && 'code' in error) return { kind: 'none' };
    throw error;
  }
}

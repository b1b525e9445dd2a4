// Discovers the campaigns under a directory and lists their files. To prevent path traversal, a
// name from a request is only compared with discovered names and is never opened directly.

import { constants } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { lstat, open, readdir, realpath } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import type { CampaignStatus } from '../../runner/campaign/status.ts';
import { campaignStatus } from '../../runner/campaign/status.ts';
import { deleteCampaignFiles, removeIfEmpty } from '../../runner/campaign/clear-folder.ts';
import {
  isCampaignPart,
  listEntries,
  LIVE_FILE,
  RESULT_FILE,
} from '../../runner/campaign/layout.ts';

/**
 * Maximum directory depth to search. This is enough for the nested campaigns that the demo writes.
 */
const DEPTH_MAX = 4;
const FOLDERS_MAX = 5000;

export interface Campaign {
  /**
   * The campaign's directory relative to the served root, with forward slashes. The root itself is
   * `.`.
   */
  readonly name: string;
  /** The absolute path, with symbolic links resolved. */
  readonly path: string;
  readonly status: Exclude<CampaignStatus, { kind: 'none' }>;
  /** The time when the campaign finished or last reported progress. */
  readonly at: Date;
}

export interface CampaignFile {
  /** The path within the campaign's directory, with forward slashes. A directory's ends with one. */
  readonly name: string;
  readonly bytes: number;
  readonly changedAt: Date;
  /** The type and the permissions, as in `fs.Stats`. */
  readonly mode: number;
}

async function lastUpdateOf(path: string, status: Campaign['status']): Promise<Date> {
  switch (status.kind) {
    case 'running':
    case 'died':
    case 'failed':
      return new Date(status.live.updatedAt);
    case 'ended':
      return status.endedAt;
    case 'unreadable':
      return (await lstat(path)).mtime;
  }
}

/** Tells a damaged campaign from a directory that only has a file with the name of a record. */
const hasRecord = (path: string): boolean =>
  listEntries(path).some(
    ({ name, owner }) => owner === 'campaign' && (name === RESULT_FILE || name === LIVE_FILE),
  );

async function campaignAt(root: string, path: string): Promise<Campaign | null> {
  const status = campaignStatus(path);
  if (status.kind === 'none' || (status.kind === 'unreadable' && !hasRecord(path))) return null;
  const name = relative(root, path).split(sep).join('/') || '.';
  return { name, path, status, at: await lastUpdateOf(path, status) };
}

/**
 * Lists the campaigns under `root`: running campaigns first, then newest first. `root` must be a
 * resolved absolute path. Symbolic links are not followed. Stages and earlier campaigns are parts
 * of the campaign whose directory holds them.
 */
export async function listCampaigns(root: string): Promise<Campaign[]> {
  const found: Campaign[] = [];
  let visitedCount = 0;
  const visit = async (path: string, depth: number): Promise<void> => {
    if (visitedCount++ > FOLDERS_MAX) return;
    const entries = await readdir(path, { withFileTypes: true }).catch(() => []);
    const campaign = await campaignAt(root, path).catch(() => null);
    if (campaign !== null) found.push(campaign);
    for (const entry of entries) {
      const isIgnored = entry.name.startsWith('.') || entry.name === 'node_modules';
      const belongsToCampaign = campaign !== null && isCampaignPart(entry.name);
      if (!entry.isDirectory() || isIgnored || belongsToCampaign || depth === 0) continue;
      await visit(join(path, entry.name), depth - 1);
    }
  };
  await visit(root, DEPTH_MAX);
  const isRunning = ({ status }: Campaign): number => (status.kind === 'running' ? 1 : 0);
  return found.sort(
    (left, right) =>
      isRunning(right) - isRunning(left) ||
      right.at.getTime() - left.at.getTime() ||
      (left.name < right.name ? -1 : 1),
  );
}

/** Returns the campaign with this name, or null if there is none. */
export async function findCampaign(root: string, name: string): Promise<Campaign | null> {
  const isWithinDepth = name.split('/').length <= DEPTH_MAX;
  const all = isWithinDepth ? await listCampaigns(root) : [];
  return all.find((campaign) => campaign.name === name) ?? null;
}

/** Lists the files that a campaign wrote, and their directories. A directory precedes its contents. */
export function listCampaignFiles({ path }: Pick<Campaign, 'path'>): CampaignFile[] {
  return listEntries(path).flatMap(({ name, stats, owner }) => {
    const { mode, size, mtime: changedAt } = stats;
    if (owner !== 'campaign') return [];
    if (stats.isFile()) return [{ name, bytes: size, changedAt, mode }];
    return stats.isDirectory() ? [{ name: `${name}/`, bytes: 0, changedAt, mode }] : [];
  });
}

export const isDirectory = ({ name }: CampaignFile): boolean => name.endsWith('/');

/**
 * Opens a listed file for reading. Returns null if the file was deleted, or replaced by a symbolic
 * link, after it was listed.
 */
export async function openFile(
  campaign: Campaign,
  { name }: CampaignFile,
): Promise<FileHandle | null> {
  const path = join(campaign.path, name);
  if ((await realpath(path).catch(() => null)) !== path) return null;
  return open(path, constants.O_RDONLY | constants.O_NOFOLLOW).catch(() => null);
}

/** Deletes a campaign's files, and also its directory if no other files remain. */
export function deleteCampaign(root: string, { path }: Campaign): void {
  deleteCampaignFiles(path);
  if (path !== root) removeIfEmpty(path);
}

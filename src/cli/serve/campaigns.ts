// Discovers the campaigns under a directory and lists their files. To prevent path traversal, a
// name from a request is only compared with discovered names and is never opened directly.

import { constants } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { lstat, open, readdir, realpath, rmdir, unlink } from 'node:fs/promises';
import { basename, join, relative, sep } from 'node:path';
import type { CampaignStatus } from '../../runner/campaign/status.ts';
import { campaignStatus } from '../../runner/campaign/status.ts';

/**
 * Maximum directory depth to search. This is enough for the nested campaigns that the demo writes.
 */
const DEPTH_MAX = 4;
const FOLDERS_MAX = 5000;

/**
 * The top-level files that linlab writes. Other files in a campaign's directory are never served or
 * deleted.
 */
const CAMPAIGN_FILES = new Set([
  'report.html',
  'summary.md',
  'junit.xml',
  'campaign.json',
  'again.txt',
  'counts.json',
  'broken.json',
  'progress.json',
  'live.json',
]);
const CAMPAIGN_SUBDIRECTORIES = ['findings', 'runs', 'broken', 'unknown', 'others'];
const SUBDIRECTORY_FILE_PATTERN = /^[A-Za-z0-9][A-Za-z0-9.-]*\.json$/;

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
  /** The path relative to the campaign's directory, with forward slashes. */
  readonly name: string;
  readonly bytes: number;
  readonly changedAt: Date;
}

/** Returns the path of a scenario's run record, relative to the campaign's directory. */
export const runFileOf = (scenario: string): string =>
  `runs/${basename(scenario, '.json')}.run.json`;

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

async function campaignAt(root: string, path: string): Promise<Campaign | null> {
  const status = campaignStatus(path);
  if (status.kind === 'none') return null;
  const name = relative(root, path).split(sep).join('/') || '.';
  return { name, path, status, at: await lastUpdateOf(path, status) };
}

/**
 * Lists the campaigns under `root`: running campaigns first, then newest first. `root` must be a
 * resolved absolute path. Symbolic links are not followed.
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
      const belongsToCampaign = campaign !== null && CAMPAIGN_SUBDIRECTORIES.includes(entry.name);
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

async function listMatchingFiles(
  folder: string,
  prefix: string,
  belongsToCampaign: (name: string) => boolean,
): Promise<CampaignFile[]> {
  const entries = await readdir(join(folder, prefix), { withFileTypes: true }).catch(() => []);
  const names = entries
    .filter((entry) => entry.isFile() && belongsToCampaign(entry.name))
    .map(({ name }) => `${prefix}${name}`)
    .sort((left, right) => (left < right ? -1 : 1));
  const files = await Promise.all(
    names.map(async (name) => {
      const stat = await lstat(join(folder, name)).catch(() => null);
      return stat === null ? [] : [{ name, bytes: stat.size, changedAt: stat.mtime }];
    }),
  );
  return files.flat();
}

/** Lists the files that a campaign wrote, excluding symbolic links. */
export async function listCampaignFiles({ path }: Pick<Campaign, 'path'>): Promise<CampaignFile[]> {
  const files = await listMatchingFiles(path, '', (name) => CAMPAIGN_FILES.has(name));
  for (const folder of CAMPAIGN_SUBDIRECTORIES) {
    const isFolder = (await lstat(join(path, folder)).catch(() => null))?.isDirectory() === true;
    if (!isFolder) continue;
    files.push(
      ...(await listMatchingFiles(path, `${folder}/`, (name) =>
        SUBDIRECTORY_FILE_PATTERN.test(name),
      )),
    );
  }
  const order = [...CAMPAIGN_FILES];
  const rank = ({ name }: CampaignFile): number =>
    name.includes('/') ? order.length : order.indexOf(name);
  return files.sort((left, right) => rank(left) - rank(right));
}

/**
 * Opens a campaign file for reading. Returns null if the campaign has no such file, or if the file
 * was replaced by a symbolic link after it was listed.
 */
export async function openFile(campaign: Campaign, name: string): Promise<FileHandle | null> {
  const files = await listCampaignFiles(campaign);
  if (!files.some((file) => file.name === name)) return null;
  const path = join(campaign.path, name);
  if ((await realpath(path).catch(() => null)) !== path) return null;
  return open(path, constants.O_RDONLY | constants.O_NOFOLLOW).catch(() => null);
}

/** Deletes a campaign's files, and also its directory if no other files remain. */
export async function deleteCampaign(root: string, campaign: Campaign): Promise<void> {
  const { path } = campaign;
  for (const { name } of await listCampaignFiles(campaign)) {
    const file = join(path, name);
    if ((await realpath(file).catch(() => null)) === file) await unlink(file);
  }
  // `rmdir` fails on a non-empty directory, which protects unrelated files.
  const folders = [...CAMPAIGN_SUBDIRECTORIES.map((folder) => join(path, folder)), path];
  for (const folder of folders) {
    if (folder !== root) await rmdir(folder).catch(() => undefined);
  }
}

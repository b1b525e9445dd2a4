// Streams a campaign's directory as a zip archive, holding only one chunk of one file in memory at
// a time.

import { basename } from 'node:path';
import { Zip, ZipDeflate, ZipPassThrough } from 'fflate';
import type { Campaign, CampaignFile } from './campaigns.ts';
import { isDirectory, openFile } from './campaigns.ts';

/**
 * File times are clamped to this range: the zip format starts at 1980, and fflate supports dates up
 * to 2099.
 */
const DATE_MIN = new Date(1980, 0, 1);
const DATE_MAX = new Date(2099, 11, 31);

function zipTime(changedAt: Date): Date {
  if (changedAt < DATE_MIN) return DATE_MIN;
  return changedAt > DATE_MAX ? DATE_MAX : changedAt;
}

/** The limits of the zip format without ZIP64, which fflate does not write. */
const BYTES_MAX = 2 ** 32 - 1;
const FILES_MAX = 2 ** 16 - 1;

/**
 * Returns an error message if a campaign exceeds the zip limits, or null if the campaign fits.
 * Allows 1 KiB per file for headers.
 */
export function checkZipLimits(files: readonly CampaignFile[]): string | null {
  const bytes = files.reduce((sum, file) => sum + file.bytes + 1024, 0);
  if (files.length <= FILES_MAX && bytes <= BYTES_MAX) return null;
  return 'This campaign exceeds the zip limit of 65,535 files or 4 GiB. Copy its directory instead.';
}

/** The zip format's code for a system whose entries have Unix modes. */
const UNIX = 3;

/**
 * Yields the chunks of the archive. All entries are inside a directory named after the campaign,
 * and keep their modes.
 */
export async function* streamZip(
  campaign: Campaign,
  files: readonly CampaignFile[],
): AsyncGenerator<Uint8Array> {
  let ready: Uint8Array[] = [];
  const zip = new Zip((error, chunk) => {
    if (error !== null) throw error;
    ready.push(chunk);
  });
  function* drain(): Generator<Uint8Array> {
    yield* ready;
    ready = [];
  }
  const rootDirectory = zipName(campaign);
  for (const file of files) {
    const handle = isDirectory(file) ? undefined : await openFile(campaign, file);
    // The file was deleted after it was listed.
    if (handle === null) continue;
    const name = `${rootDirectory}/${file.name}`;
    const entry = handle ? new ZipDeflate(name, { level: 6 }) : new ZipPassThrough(name);
    entry.mtime = zipTime(file.changedAt);
    entry.os = UNIX;
    entry.attrs = file.mode * 2 ** 16;
    zip.add(entry);
    for await (const chunk of handle?.createReadStream() ?? []) {
      entry.push(new Uint8Array(chunk as Buffer));
      yield* drain();
    }
    entry.push(new Uint8Array(0), true);
    yield* drain();
  }
  zip.end();
  yield* drain();
}

/** Returns a portable file name for the archive, without the extension. */
export function zipName({ name, path }: Pick<Campaign, 'name' | 'path'>): string {
  const text = name === '.' ? basename(path) : name;
  return text.replace(/[^A-Za-z0-9.]+/g, '-').replace(/^[-.]+|-+$/g, '') || 'campaign';
}

// Inspects, damages and empties a node's data directory. The directory may be a symbolic link, and a
// simulated power failure may have removed it.

import type { Stats } from 'node:fs';
import {
  closeSync,
  existsSync,
  fsyncSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { pluralize } from '../../base/numbers.ts';
import { isWindows } from '../../platform/host.ts';
import { createRandom } from './disk/content.ts';
import type { Disks } from './disks.ts';
import type { RunningNode } from './platform.ts';

const CHUNK_BYTES = 2 ** 20;

/** `damage` leaves larger files alone. */
const DAMAGED_BYTES_MAX = 2 ** 28;

/** `damage` inverts this many bytes. With `recent`, they are within one sector of the end. */
const DAMAGE_BYTES = 8;
const SECTOR = 512;

const hasFiles = (dir: string): boolean => existsSync(dir) && readdirSync(dir).length > 0;

/** Returns false if linlab cannot look at the directory now without blocking. */
export const isKnownEmpty = (disks: Disks | null, { address, dir }: RunningNode): boolean =>
  disks?.mayBlock?.(address.id) !== true && !hasFiles(dir);

interface ListedFile {
  /** The path below the directory. */
  readonly path: string;
  readonly stats: Stats;
}

/** Lists everything below a directory in a fixed order, and follows no links. */
export const listFiles = (dir: string, prefix = ''): ListedFile[] =>
  (existsSync(dir) ? readdirSync(dir).sort() : []).flatMap((name) => {
    const file = { path: prefix + name, stats: lstatSync(`${dir}/${name}`) };
    return file.stats.isDirectory()
      ? [file, ...listFiles(`${dir}/${name}`, `${file.path}/`)]
      : file;
  });

/** Returns a file's contents without their trailing zeros, or null if they are longer than `bytesMax`. */
export function readUsedBytes(path: string, bytesMax: number): Buffer | null {
  const descriptor = openSync(path, 'r');
  try {
    const chunk = Buffer.alloc(Math.min(CHUNK_BYTES, lstatSync(path).size));
    const zeros = Buffer.alloc(chunk.length);
    let usedBytes = 0;
    for (
      let at = 0, count;
      (count = readSync(descriptor, chunk, 0, chunk.length, at)) > 0;
      at += count
    ) {
      if (chunk.compare(zeros, 0, count, 0, count) === 0) continue;
      usedBytes = at + chunk.subarray(0, count).findLastIndex(Boolean) + 1;
      if (usedBytes > bytesMax) return null;
    }
    const bytes = Buffer.alloc(usedBytes);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, usedBytes, 0));
  } finally {
    closeSync(descriptor);
  }
}

function overwrite(path: string, bytes: Uint8Array, offsets: readonly number[]): void {
  const descriptor = openSync(path, 'r+');
  try {
    for (const at of offsets) writeSync(descriptor, bytes, 0, bytes.length, at);
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Durably flips one bit of a value in the `nth` file that holds any of `values`, of which earlier ones are
 * preferred. The file's syntax usually stays valid, so only a checksum detects the change. Every copy in that
 * file changes, because all but one may be obsolete. Returns a clause that names the place, or null.
 */
export function damageValue(dir: string, values: readonly string[], nth: number): string | null {
  const places = listFiles(dir).flatMap(({ path, stats }) => {
    const bytes = stats.isFile() ? readUsedBytes(`${dir}/${path}`, DAMAGED_BYTES_MAX) : null;
    const value = values.find((each) => bytes?.includes(each));
    if (bytes === null || value === undefined) return [];
    const offsets: number[] = [];
    for (let at = -1; (at = bytes.indexOf(value, at + 1)) >= 0;) offsets.push(at);
    return { path, value, offsets };
  });
  const place = places[nth % places.length];
  if (place === undefined) return null;
  const { path, value, offsets } = place;
  overwrite(`${dir}/${path}`, Uint8Array.of(Buffer.from(value).readUInt8() ^ 1), offsets);
  const others = offsets.length > 1 ? ` and ${pluralize(offsets.length - 1, 'other place')}` : '';
  return `it flips a bit of ${JSON.stringify(value)} in {dir}/${path}, at offset ${String(offsets[0])}${others}`;
}

/**
 * Durably inverts a few bytes of one file. `isRecent` selects the end of the file that was changed last.
 * Returns a clause that names the place, or null if there is no data.
 */
export function damage(dir: string, seed: number, isRecent: boolean): string | null {
  const random = createRandom(seed);
  const files = listFiles(dir)
    .filter(({ stats }) => stats.isFile())
    .map(({ path, stats }) => ({ path, rank: isRecent ? stats.mtimeMs : random(2 ** 30) }))
    .sort((left, right) => right.rank - left.rank);
  for (const { path } of files) {
    const bytes = readUsedBytes(`${dir}/${path}`, DAMAGED_BYTES_MAX);
    if (bytes === null || bytes.length === 0) continue;
    const from = bytes.length - 1 - random(Math.min(bytes.length, isRecent ? SECTOR : Infinity));
    // Most zeros are unused space.
    const at = from + bytes.subarray(from).findIndex(Boolean);
    const inverted = bytes.subarray(at, at + DAMAGE_BYTES).map((byte) => ~byte);
    overwrite(`${dir}/${path}`, inverted, [at]);
    return `it inverts ${pluralize(inverted.length, 'byte')} of {dir}/${path} at offset ${String(at)}`;
  }
  return null;
}

/** Deletes the contents durably, so that a later power cut cannot restore them. */
export function wipe(dir: string): void {
  if (!hasFiles(dir)) return;
  for (const name of readdirSync(dir)) rmSync(join(dir, name), { recursive: true, force: true });
  const descriptor = openSync(dir, 'r');
  try {
    fsyncSync(descriptor);
  } catch (error) {
    // A real directory of Windows refuses this call, and gets no power cuts.
    if (!isWindows) throw error;
  } finally {
    closeSync(descriptor);
  }
}

// Locates the stored data of each release and unpacks it into writable directories.

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { Unzip, UnzipPassThrough } from 'fflate';
import { afterAll } from 'vitest';
import { claimPorts } from '../../src/platform/ports.ts';

/** The released versions, oldest first. */
export const RELEASES = readdirSync(import.meta.dirname).filter((name) => /^\d/.test(name));

/** Returns the releases that have `files/NAME.zip`. */
export function releasesWith(name: string): string[] {
  return RELEASES.filter((release) => existsSync(releasePath(release, `files/${name}.zip`)));
}

export function releasePath(release: string, name: string): string {
  return join(import.meta.dirname, release, name);
}

/** A store has 100 MB of preallocated segments, which zlib inflates much faster than fflate. */
class NativeInflate extends UnzipPassThrough {
  static override compression = 8;

  /** Requires the whole file in one chunk. */
  override push(bytes: Uint8Array, isFinal: boolean): void {
    super.push(inflateRawSync(bytes), isFinal);
  }
}

/** Unpacks `files/NAME.zip` into the directory `destination/NAME` and returns that path. */
export function unpack(release: string, name: string, destination: string): string {
  const unzip = new Unzip((file) => {
    const path = join(destination, name, file.name);
    mkdirSync(dirname(path), { recursive: true });
    // The archives store no modes. Scripts must be executable, and key files private.
    file.ondata = (_, bytes) => writeFileSync(path, bytes, { mode: 0o700 });
    file.start();
  });
  unzip.register(NativeInflate);
  unzip.push(readFileSync(releasePath(release, `files/${name}.zip`)), true);
  return join(destination, name);
}

/**
 * Unpacks a release's kvpaxos cluster, assigns it free ports and returns its configuration files.
 */
export async function unpackStore(release: string, destination: string): Promise<string[]> {
  const folder = unpack(release, 'store', destination);
  const names = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  const configs = names.map((name) => join(folder, name));
  await reassignPorts(configs);
  return configs;
}

/** Replaces every loopback port in the files with a free one, consistently across the files. */
export async function reassignPorts(files: readonly string[]): Promise<void> {
  const texts = files.map((file) => readFileSync(file, 'utf8'));
  const oldPorts = [...new Set(texts.join('\n').match(/(?<=127\.0\.0\.1:)\d+/g))];
  const { ports } = await claimPorts(oldPorts.length);
  const replacePorts = (text: string): string =>
    text.replace(/(?<=127\.0\.0\.1:)\d+/g, (port) => String(ports[oldPorts.indexOf(port)]));
  files.forEach((file, index) => writeFileSync(file, replacePorts(texts[index] ?? '')));
}

/** Returns the string that a user would copy from a saved failure of `race`, in either format. */
export function replayStringIn(file: string): string {
  const saved = JSON.parse(readFileSync(file, 'utf8')) as { replay: string } | { again: string };
  return 'replay' in saved ? saved.replay : saved.again;
}

/** Creates a temporary directory that is removed after the enclosing suite. */
export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'linlab-stored-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Handles the differences between operating systems and between runtimes. */

import type { BigIntStats } from 'node:fs';
import { lstatSync, readdirSync } from 'node:fs';
import nativePath from 'node:path';

export function assertSupportedRuntime(): void {
  if (process.versions['bun'] !== undefined)
    throw new Error(
      'race: Bun is not supported, because its `node:async_hooks` does not report timers and I/O, so correct code could fail. Run this test with Node.js.',
    );
}

/** Returns the name of `file` in `root`, with forward slashes, or null if it is outside. */
export function nameWithin(root: string, file: string, path = nativePath): string | null {
  // On Windows, some versions of Node add the prefix \\?\ before they call a native function.
  const name = path.relative(path.toNamespacedPath(root), path.toNamespacedPath(file));
  const parts = name.split(path.sep);
  return parts[0] === '..' || path.isAbsolute(name) ? null : parts.join('/') || '.';
}

/** Searches a directory for an open file, because Node cannot tell the path of a descriptor. */
export function findFile(root: string, file: BigIntStats): string | null {
  const stats = lstatSync(root, { bigint: true, throwIfNoEntry: false });
  // Windows may report no device for a path.
  if (stats?.ino === file.ino && (stats.dev === file.dev || process.platform === 'win32'))
    return root;
  for (const name of stats?.isDirectory() ? readdirSync(root) : []) {
    const found = findFile(nativePath.join(root, name), file);
    if (found !== null) return found;
  }
  return null;
}

/** Returns the file URL or absolute path in a line of a stack trace, and its line number. */
export function parseFrame(frame: string): readonly [file: string, line: string] | null {
  const [, file, line = ''] =
    /(?:\(|at (?:async )?)((?:file:|\/|\w:[\\/]|\\\\).*?)(?:\?.*)?:(\d+):\d+\)?$/.exec(frame) ?? [];
  return file === undefined ? null : [file, line];
}

/** Frames of ES modules contain URLs, and frames of CommonJS modules contain paths. */
export function createFrameMatcher(directory: URL): (frame: string) => boolean {
  // The case of a drive letter varies.
  const encoded = directory.pathname.replace(/^\/\w(?=:)/, '');
  const decoded = decodeURIComponent(encoded);
  return (frame) => frame.includes(encoded) || frame.replaceAll('\\', '/').includes(decoded);
}

/** Linux allows 255 bytes in a file name, including its extension. */
const STEM_BYTES_MAX = 250;
const WINDOWS_DEVICE = /^(con|prn|aux|nul|(com|lpt)\d)$/;

/** Takes lower-case letters, digits and hyphens, and returns a name that every platform can store. */
export function portableStem(stem: string): string {
  const { read } = new TextEncoder().encodeInto(stem, new Uint8Array(STEM_BYTES_MAX));
  return WINDOWS_DEVICE.test(stem) ? `${stem}-` : stem.slice(0, read);
}

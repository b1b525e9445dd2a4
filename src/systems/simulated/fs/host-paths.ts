// Converts between the paths of the real machine and those of the simulated machines, which run Linux.
// They differ only on Windows. There, the current drive is `/`, and another drive is `/D:`.

import { parse, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { isWindows } from '../../../platform/host.ts';

const ROOT = parse(resolve()).root.replaceAll('\\', '/');

/** Accepts both kinds of path. */
export function toSimulatedPath(path: string): string {
  if (!isWindows) return path;
  const text = path
    .replaceAll('\\', '/')
    .replace(/^\/\/\?\/UNC/, '/')
    .replace(/^\/\/\?\//, '');
  if (text.toLowerCase().startsWith(ROOT.toLowerCase())) return text.slice(ROOT.length - 1);
  return /^[a-z]:\//i.test(text) ? `/${text}` : text;
}

/** Leaves a relative path, a package name and a real path unchanged. */
export function toRealPath(path: string): string {
  if (!isWindows || !path.startsWith('/')) return path;
  const [drive] = /^\/[a-z]:(?:\/|$)/i.exec(path) ?? [];
  const root = drive === undefined ? ROOT : `${drive.slice(1, 3)}/`;
  return (root + path.slice(drive?.length ?? 1)).replaceAll('/', '\\');
}

/** Converts a value that is an absolute Windows path, such as an argument or a file in a stack trace. */
export const convertIfPath = <T>(value: T): T | string =>
  typeof value === 'string' && /^[a-z]:[\\/]/i.test(value) ? toSimulatedPath(value) : value;

export const urlOf = (path: string): URL => pathToFileURL(toRealPath(path));

/** Returns the simulated path for a `file:` URL or a path. */
export const toPath = (location: string | URL): string =>
  toSimulatedPath(
    String(location).startsWith('file:') ? fileURLToPath(location) : String(location),
  );

// Bundles a module of a source checkout into one script, for processes that must start quickly.

import { randomUUID } from 'node:crypto';
import { renameSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';

/** Resolves a path that is relative to the root of linlab's package or checkout. */
export const fromRoot = (path: string): string =>
  fileURLToPath(new URL(`../../${path}`, import.meta.url));

const bundled = new Set<string>();

/**
 * Returns the path of a CommonJS script with the given name, which is built once per process. `entry`
 * is relative to the root.
 */
export function bundleSource(entry: string, name: string): string {
  const file = fromRoot(`node_modules/.cache/linlab/${name}.cjs`);
  if (bundled.has(file)) return file;
  const { buildSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const outfile = `${file}.${randomUUID()}`;
  buildSync({
    absWorkingDir: fromRoot('.'),
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node20',
    conditions: ['@linlab/source'],
    external: ['zeromq'],
  });
  // Replace the file atomically, because nodes started by another linlab process may be reading it.
  renameSync(outfile, file);
  bundled.add(file);
  return file;
}

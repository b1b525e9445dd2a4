// Provides the checker's virtual clock as a single CommonJS file that is loaded into each node. The
// published package includes the file prebuilt. A source checkout bundles it once per process.

import { randomUUID } from 'node:crypto';
import { renameSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type * as Esbuild from 'esbuild';

/** The path of the script in the package. */
export const PREBUILT_CLOCK_SCRIPT = 'dist/systems/maelstrom/virtual-time.cjs';

const fromRoot = (path: string): string =>
  fileURLToPath(new URL(`../../../${path}`, import.meta.url));

function bundle(): string {
  const { buildSync } = createRequire(import.meta.url)('esbuild') as typeof Esbuild;
  const file = fromRoot('node_modules/.cache/linlab/virtual-time.cjs');
  const outfile = `${file}.${randomUUID()}`;
  const entryPoints = [fromRoot('checker/src/race/engine/clock/preload.ts')];
  buildSync({ entryPoints, outfile, bundle: true, platform: 'node', target: 'node20' });
  // Replace the file atomically, because nodes started by another linlab process may be reading it.
  renameSync(outfile, file);
  return file;
}

let script: string | undefined;

/** Returns the absolute path of the script. */
export function clockScript(): string {
  script ??= import.meta.url.endsWith('.ts') ? bundle() : fromRoot(PREBUILT_CLOCK_SCRIPT);
  return script;
}

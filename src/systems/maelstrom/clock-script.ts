// Provides the checker's virtual clock and seeded randomness as one CommonJS file for each node. The
// published package includes the file prebuilt. A source checkout bundles it once per process.

import { bundleSource, fromRoot } from '../../platform/source-bundle.ts';

/** The path of the script in the package. */
export const PREBUILT_CLOCK_SCRIPT = 'dist/systems/maelstrom/virtual-time.cjs';

/** Returns the absolute path of the script. */
export function clockScript(): string {
  return import.meta.url.endsWith('.ts')
    ? bundleSource('checker/src/race/engine/clock/preload.ts', 'virtual-time')
    : fromRoot(PREBUILT_CLOCK_SCRIPT);
}

// Loads esbuild on demand, and keeps it working after Ctrl-C.

import { createRequire } from 'node:module';
import type * as Esbuild from 'esbuild';
import type { BuildOptions, BuildResult } from 'esbuild';

/** With `import`, Node.js would scan the package for its exports, which takes longer than loading it. */
export const loadEsbuild = (): typeof Esbuild =>
  createRequire(import.meta.url)('esbuild') as typeof Esbuild;

/**
 * Calls esbuild's `build`, restarting the esbuild service if it has exited. Ctrl-C in a terminal
 * also kills the service process, and esbuild does not restart it automatically. Other errors
 * propagate unchanged.
 */
export async function buildWithRestart<Options extends BuildOptions>(
  options: Options,
): Promise<BuildResult<Options>> {
  const { build, stop } = loadEsbuild();
  try {
    return await build<Options>(options as never);
  } catch (error) {
    if (!(error instanceof Error) || !error.message.startsWith('The service ')) throw error;
    await stop();
    return build<Options>(options as never);
  }
}

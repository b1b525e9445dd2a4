// An esbuild wrapper that keeps working after Ctrl-C.

import type { BuildOptions, BuildResult } from 'esbuild';
import { build, stop } from 'esbuild';

/**
 * Calls esbuild's `build`, restarting the esbuild service if it has exited. Ctrl-C in a terminal
 * also kills the service process, and esbuild does not restart it automatically. Other errors
 * propagate unchanged.
 */
export async function buildWithRestart<Options extends BuildOptions>(
  options: Options,
): Promise<BuildResult<Options>> {
  try {
    return await build<Options>(options as never);
  } catch (error) {
    if (!(error instanceof Error) || !error.message.startsWith('The service ')) throw error;
    await stop();
    return build<Options>(options as never);
  }
}

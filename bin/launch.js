// Starts a program: from the build in an installed package, and from the sources in a checkout.

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * A checkout never runs its build, which may be older than the sources.
 * @param {string} source The program's TypeScript file, relative to the root of the package.
 * @returns {Promise<void>}
 */
export async function launch(source) {
  const root = new URL('../', import.meta.url);
  const sourcePath = fileURLToPath(new URL(source, root));
  if (existsSync(sourcePath)) {
    // The tsx command reads these arguments, and relays signals and the exit code.
    process.argv.splice(2, 0, '-C', '@linlab/source', sourcePath);
    await import('tsx/cli');
  } else {
    await import(new URL(source.replace(/src\/(.*)\.ts$/, 'dist/$1.js'), root).href);
  }
}

// Stands in for src/cli/own-program.ts while tests run: further processes start from what programs.ts has made of
// the sources, in a fifth of the time, and systems of tests share what their process has loaded.

import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { OwnProgram } from '../../src/cli/own-program.ts';

/** Names the folder of the programs, to processes that tests start as well. */
export const PROGRAMS = 'LINLAB_TEST_PROGRAMS';

/** Returns the temporary folder that all processes of this test run share. */
export function runFolder(): string {
  const folder = process.env[PROGRAMS];
  if (folder === undefined)
    throw new Error(`${PROGRAMS} is not set: test/setup/programs.ts sets it`);
  return folder;
}

/** Tests compute for seconds, beside others: compiling for speed takes a quarter of their processor time. */
export const SHORT_LIVED = [
  '--max-inlined-bytecode-size-cumulative=200',
  '--single-threaded-gc',
  '--min-semi-space-size=16',
];

/** Not in real time: it holds the process up. Otherwise slow code runs while a thread that compiles has no processor. */
export const ONE_THREAD = '--no-concurrent-recompilation';

export function ownProgram(name: string): OwnProgram {
  // Benchmarks and the store run as they do for users.
  const isShort = process.env['VITEST'] !== undefined && name !== 'kvpaxos';
  const short = [...SHORT_LIVED, ...process.execArgv.filter((flag) => flag === ONE_THREAD)];
  return {
    // Source maps take a fifth of a start: NODE_OPTIONS=--enable-source-maps has them read.
    flags: [...(isShort ? short : []), '-C', '@linlab/source'],
    file: join(runFolder(), `${name}.js`),
  };
}

/** Tests have loaded this file from among the sources that were made, programs have it in themselves. */
const MADE = fileURLToPath(new URL('../../', import.meta.url));

export function ownModule(path: string): string {
  const name = relative(resolve(runFolder(), '../../..'), path).replace(/\.ts$/, '.js');
  const folder = existsSync(join(MADE, 'src/index.js')) ? MADE : runFolder();
  return pathToFileURL(join(folder, name)).href;
}

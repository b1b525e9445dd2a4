// Replaces src/runner/workers/own-program.ts during tests. Child processes start from precompiled bundles,
// which is about five times faster, and systems under test share the modules that their process has
// already loaded.

import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { OwnProgram } from '../../src/runner/workers/own-program.ts';

/** The environment variable that holds the directory of the precompiled programs. */
export const PROGRAMS_ENV = 'LINLAB_TEST_PROGRAMS';

/** Returns the temporary directory that all processes of this test run share. */
export function runFolder(): string {
  const directory = process.env[PROGRAMS_ENV];
  if (directory === undefined)
    throw new Error(`${PROGRAMS_ENV} is not set: test/setup/programs.ts sets it`);
  return directory;
}

/**
 * These V8 flags make the JIT optimize less, because it otherwise takes a quarter of the CPU time of a
 * short-lived process. They never optimize WebAssembly, such as PGlite and the HTTP parser of `fetch`.
 * On Node.js 20, they also delay optimization tenfold.
 */
export const LAZY_JIT_FLAGS = [
  '--max-inlined-bytecode-size-cumulative=200',
  '--no-wasm-dynamic-tiering',
  '--no-wasm-tier-up',
  ...(process.versions.v8.startsWith('11.3.')
    ? ['--ticks-before-optimization=30', '--bytecode-size-allowance-per-tick=15']
    : []),
];

/** With these V8 flags, a small heap gets no full collection, and no function is compiled twice. */
export const LAZY_GC_FLAGS = [
  '--initial-old-space-size=256',
  '--no-flush-bytecode',
  '--no-memory-reducer',
];

/** V8 flags for short-lived test processes. */
export const SHORT_LIVED_FLAGS = [
  ...LAZY_JIT_FLAGS,
  ...LAZY_GC_FLAGS,
  '--single-threaded-gc',
  // A new hash seed takes a tenth of the CPU time of a trivial command.
  '--no-rehash-snapshot',
  '--min-semi-space-size=16',
];

function v8FlagsOf(program: string): string[] {
  // Benchmarks run with the same flags as in production, and so does kvpaxos in the long tiers.
  if (process.env['VITEST'] === undefined) return [];
  if (program === 'kvpaxos')
    return process.execArgv.filter((flag) => LAZY_JIT_FLAGS.includes(flag));
  return SHORT_LIVED_FLAGS;
}

export function ownProgram(name: string): OwnProgram {
  return {
    // Source maps slow startup by a fifth. Enable them with NODE_OPTIONS=--enable-source-maps.
    flags: [...v8FlagsOf(name), '-C', '@linlab/source'],
    file: join(runFolder(), `${name}.js`),
  };
}

/**
 * The root directory of the precompiled sources. The path is valid only when a test imports this
 * module, not when the module is bundled into a program.
 */
const COMPILED_ROOT = fileURLToPath(new URL('../../', import.meta.url));

export function ownModule(path: string): string {
  const name = relative(resolve(runFolder(), '../../..'), path).replace(/\.ts$/, '.js');
  const directory = existsSync(join(COMPILED_ROOT, 'src/index.js')) ? COMPILED_ROOT : runFolder();
  return pathToFileURL(join(directory, name)).href;
}

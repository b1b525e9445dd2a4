// Applies the V8 flags of test processes to the programs of a project. NODE_OPTIONS does not accept
// these flags.

import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAZY_JIT_FLAGS, runFolder } from '../setup/own-program.ts';

const SCRIPT = `if (process.version === '${process.version}' && require('node:worker_threads').isMainThread)
  require('node:v8').setFlagsFromString('${LAZY_JIT_FLAGS.join(' ')}');`;

/** Returns a value for NODE_OPTIONS that applies `LAZY_JIT_FLAGS` to a program and its children. */
export function lazyJitOptions(): string {
  const file = join(runFolder(), 'lazy-jit.cjs');
  if (!existsSync(file)) {
    writeFileSync(`${file}.${process.pid}`, SCRIPT);
    renameSync(`${file}.${process.pid}`, file);
  }
  return `--require ${JSON.stringify(file)}`;
}

// Applies the V8 flags of test processes to the programs of a project. NODE_OPTIONS does not accept
// these flags.

import { existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  LAZY_JIT_FLAGS,
  MAIN_THREAD_JIT_FLAG,
  runFolder,
  SHORT_LIVED_FLAGS,
} from '../setup/own-program.ts';

const SCRIPT = `if (process.version === '${process.version}' && require('node:worker_threads').isMainThread)
  require('node:v8').setFlagsFromString('${LAZY_JIT_FLAGS.join(' ')}');`;

function sharedScript(name: string, text: string): string {
  const file = join(runFolder(), name);
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, text, { mode: 0o755 });
    renameSync(`${file}.${process.pid}`, file);
  }
  return file;
}

/** Returns a value for NODE_OPTIONS that applies `LAZY_JIT_FLAGS` to a program and its children. */
export const lazyJitOptions = (): string =>
  `--require ${JSON.stringify(sharedScript('lazy-jit.cjs', SCRIPT))}`;

/**
 * Returns the directories that put `node` on the PATH. A wrapper adds the flags that V8 reads only at
 * startup. They pause the main thread, so real-time tests and the deep tier get no wrapper.
 */
export function nodeDirectories(node: string): string[] {
  if (node !== process.execPath || !process.execArgv.includes(MAIN_THREAD_JIT_FLAG))
    return [dirname(node)];
  const flags = [...SHORT_LIVED_FLAGS, MAIN_THREAD_JIT_FLAG].join(' ');
  const wrapper = sharedScript('bin/node', `#!/bin/sh\nexec '${node}' ${flags} "$@"\n`);
  return [dirname(wrapper), dirname(node)];
}

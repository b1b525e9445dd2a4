// Locates the entry points and modules of the running copy of linlab, whether built or run from
// source. Child processes and user modules must use this same copy.

import { fileURLToPath, pathToFileURL } from 'node:url';
import { sourceFlags } from './source-flags.ts';

/** The Node flags and script path that start a program. */
export interface OwnProgram {
  readonly flags: readonly string[];
  readonly file: string;
}

const FROM_SOURCES = import.meta.url.endsWith('.ts');

/** Returns the Node flags and script path for one of linlab's entry points. */
export function ownProgram(
  name: 'linlab' | 'kvpaxos' | 'check-main' | 'workers/worker-main',
): OwnProgram {
  const directory = name === 'workers/worker-main' ? '..' : '../../cli';
  const file = new URL(`${directory}/${name}.${FROM_SOURCES ? 'ts' : 'js'}`, import.meta.url);
  return { flags: FROM_SOURCES ? sourceFlags() : [], file: fileURLToPath(file) };
}

/** Returns the URL from which a user's module imports the linlab module at `path`. */
export function ownModule(path: string): string {
  return pathToFileURL(path).href;
}

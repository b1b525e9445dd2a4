// Precompiles a bundle into a V8 code cache, so that short-lived workers do not each parse and
// compile the same source. Node 20 supports code caches only for scripts (`vm.Script` with
// `cachedData`), and V8 accepts a cache only from a process with the same flags.

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * The names of the variables that a bundled script receives in addition to `require`: its URL and
 * the system's name.
 */
export const INJECTED_NAMES = { url: 'linlabUrl', name: 'linlabSystemName' } as const;

const SCRIPT_FILE = 'script.js';
const CACHE_FILE = 'script.compiled';

const PREAMBLE = `
const { readFileSync, writeFileSync } = require('node:fs');
const { Script } = require('node:vm');
const filename = __dirname + '/${SCRIPT_FILE}';
const [text, compiled] = [readFileSync(filename, 'utf8'), __dirname + '/${CACHE_FILE}'];
`;

/**
 * A program that writes the code cache. It disables lazy compilation so that the cache includes
 * every function.
 */
const COMPILER_SOURCE = `${PREAMBLE}
const { setFlagsFromString } = require('node:v8');
setFlagsFromString('--no-lazy');
const script = new Script(text, { filename });
setFlagsFromString('--lazy');
writeFileSync(compiled, script.createCachedData());
`;

/**
 * Returns the source of the launcher script. If V8 rejects the code cache, it compiles the bundle
 * from source. The script requires packages from linlab's installation.
 */
const launcherSource = (name: string): string => `${PREAMBLE}
const script = new Script(text, { filename, cachedData: readFileSync(compiled) });
const linlabRequire = require('node:module').createRequire(${JSON.stringify(import.meta.url)});
script.runInThisContext()(linlabRequire, require('node:url').pathToFileURL(__filename).href, ${JSON.stringify(name)});
`;

function writeScript(directory: string, text: string): void {
  const head = `(function (require, ${INJECTED_NAMES.url}, ${INJECTED_NAMES.name}) { 'use strict'; `;
  writeFileSync(join(directory, SCRIPT_FILE), `${head}${text}\n})`);
}

/**
 * Returns the V8 code cache for CommonJS source. On failure it returns an empty cache, and each
 * worker compiles the source itself.
 */
export async function createCodeCache(directory: string, text: string): Promise<Uint8Array> {
  const file = join(directory, 'compile.cjs');
  writeScript(directory, text);
  writeFileSync(file, COMPILER_SOURCE);
  try {
    await promisify(execFile)(process.execPath, [file]);
    return readFileSync(join(directory, CACHE_FILE));
  } catch {
    // The compiler process may have been killed by Ctrl-C.
    return new Uint8Array(0);
  }
}

/** Writes the script, its code cache and a launcher. Returns the launcher's path. */
export function writeCompiled(
  directory: string,
  text: string,
  codeCache: Uint8Array,
  name: string,
): string {
  const file = join(directory, 'process.cjs');
  writeScript(directory, text);
  writeFileSync(join(directory, CACHE_FILE), codeCache);
  writeFileSync(file, launcherSource(name));
  return file;
}

// A bundle that is compiled once for all its processes: each lives for a few cases, and would parse and compile
// the same text first. Node 20 keeps compiled code for scripts alone (`vm.Script`, `cachedData`), and V8 takes it
// only from a process with the same flags. Called by bundle.ts.

import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** What a script may use beside `require`: its address, and the name of its system. */
export const GIVEN = { url: 'linlabUrl', name: 'linlabSystemName' } as const;

const SCRIPT = 'script.js';
const COMPILED = 'script.compiled';

const PREAMBLE = `
const { readFileSync, writeFileSync } = require('node:fs');
const { Script } = require('node:vm');
const filename = __dirname + '/${SCRIPT}';
const [text, compiled] = [readFileSync(filename, 'utf8'), __dirname + '/${COMPILED}'];
`;

/** All functions, also those that V8 would leave for when they are called. */
const COMPILER = `${PREAMBLE}
const { setFlagsFromString } = require('node:v8');
setFlagsFromString('--no-lazy');
const script = new Script(text, { filename });
setFlagsFromString('--lazy');
writeFileSync(compiled, script.createCachedData());
`;

/** V8 compiles the text where it refuses the code. */
const starterOf = (name: string): string => `${PREAMBLE}
const script = new Script(text, { filename, cachedData: readFileSync(compiled) });
script.runInThisContext()(require, require('node:url').pathToFileURL(__filename).href, ${JSON.stringify(name)});
`;

function writeScript(directory: string, text: string): void {
  const head = `(function (require, ${GIVEN.url}, ${GIVEN.name}) { 'use strict'; `;
  writeFileSync(join(directory, SCRIPT), `${head}${text}\n})`);
}

/** The code of a CommonJS text; empty where it cannot be had, and processes compile for themselves. */
export async function compile(directory: string, text: string): Promise<Uint8Array> {
  const file = join(directory, 'compile.cjs');
  writeScript(directory, text);
  writeFileSync(file, COMPILER);
  try {
    await promisify(execFile)(process.execPath, [file]);
    return readFileSync(join(directory, COMPILED));
  } catch {
    // Ctrl-C reaches it, too.
    return new Uint8Array(0);
  }
}

/** Writes what a process of a system needs. Returns the file that Node runs. */
export function writeCompiled(
  directory: string,
  text: string,
  compiled: Uint8Array,
  name: string,
): string {
  const file = join(directory, 'process.cjs');
  writeScript(directory, text);
  writeFileSync(join(directory, COMPILED), compiled);
  writeFileSync(file, starterOf(name));
  return file;
}

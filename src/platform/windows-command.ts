// Starts POSIX command lines on Windows, which has no /bin/sh, no `env` and no #! lines.

import type { ChildProcess, SpawnOptions } from 'node:child_process';
import { spawn } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, resolve } from 'node:path';
import type CrossSpawn from 'cross-spawn';
import { HostError } from '../lab/run/system.ts';

/** Outside quotes, a backslash escapes only a quote, because it separates the parts of a path. */
const QUOTED = /'([^']*)'|"((?:[^"\\$`]|\\[^])*)"|\\(['"])/g;
const WORD = new RegExp(`(?:${QUOTED.source}|\\S)+`, 'g');

/** Splits a simple shell command into its words. Throws a HostError if it needs a real shell. */
export function splitCommand(line: string): string[] {
  const [syntax] = /[|&;<>()$`*\n]|(?<!\S)[#~]/.exec(line.trim().replace(QUOTED, '_')) ?? [];
  if (syntax !== undefined)
    throw new HostError(
      'unsupported',
      `Windows has no POSIX shell for the ${JSON.stringify(syntax)} in the command ${line}. Move the command into a script, or use WSL`,
    );
  return (line.match(WORD) ?? []).map((word) =>
    word.replace(
      QUOTED,
      (_, single?: string, double?: string, quote?: string) =>
        single ?? double?.replace(/\\(["$\\`])/g, '$1') ?? quote ?? '',
    ),
  );
}

/**
 * cross-spawn cannot do this lookup. In a worker thread it ignores `cwd`, and it takes a #! line with
 * options for the name of a program.
 */
function findProgram(name: string, cwd: string, env: NodeJS.ProcessEnv): string | undefined {
  const [, path = ''] = Object.entries(env).findLast(([key]) => /^path$/i.test(key)) ?? [];
  return (/[\\/]/.test(name) ? [''] : path.split(delimiter))
    .flatMap((folder) =>
      ['.exe', '.cmd', '.bat', ''].map((end) => resolve(cwd, folder, name + end)),
    )
    .find((file) => {
      try {
        return statSync(file).isFile();
      } catch {
        return false;
      }
    });
}

function spawnBatchFile(file: string, args: string[], options: SpawnOptions): ChildProcess {
  if (args.some((word) => /[\r\n]/.test(word)))
    throw new HostError(
      'unsupported',
      `cannot pass a line break to the batch file ${file}. Start the program directly, as in \`node server.js\``,
    );
  const crossSpawn = createRequire(import.meta.url)('cross-spawn') as typeof CrossSpawn;
  return crossSpawn(file, args, options);
}

/** Applies leading variables, and starts a program, a script or a batch file such as `npm`. */
export function spawnOnWindows(
  [name = '', ...args]: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const { cwd = '.', env = process.env } = options;
  if (name === 'env' || name === 'exec') return spawnOnWindows(args, options);
  const [, variable, value] = /^([\w.-]+)=([^]*)/.exec(name) ?? [];
  if (variable !== undefined)
    return spawnOnWindows(args, { ...options, env: { ...env, [variable]: value } });
  const file = findProgram(name, String(cwd), env);
  if (file === undefined) return spawn(name === 'node' ? process.execPath : name, args, options);
  if (/\.exe$/i.test(file)) return spawn(file, args, options);
  if (/\.(?:cmd|bat)$/i.test(file)) return spawnBatchFile(file, args, options);
  const [, interpreter] =
    /^#! *\S*\/(?:env +(?:-S +)?)?(.+)/.exec(readFileSync(file, 'utf8')) ?? [];
  if (interpreter === undefined) return spawn(file, args, options);
  // Python's Windows installer provides no `python3`.
  const words = splitCommand(interpreter.replace(/^python3\S*/, 'python'));
  return spawnOnWindows([...words, file, ...args], options);
}

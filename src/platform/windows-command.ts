// Starts POSIX command lines on Windows, which has no /bin/sh, no `env` and no #! lines.

import { readFileSync, statSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { HostError } from '../lab/run/system.ts';

export interface WindowsCommand {
  readonly argv: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly windowsVerbatimArguments: boolean;
}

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

/** cmd.exe interprets these characters even between quotes. */
function quoteForCmd(word: string): string {
  if (!/["%\r\n]/.test(word)) return `"${word.replace(/\\+$/, '$&$&')}"`;
  throw new HostError(
    'unsupported',
    `cannot pass ${word} to a batch file. Start the program directly, as in \`node server.js\``,
  );
}

/** Applies leading variables, and adds the interpreter of a script or of a batch file such as `npm`. */
export function toWindowsCommand(
  [name = '', ...args]: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
): WindowsCommand {
  if (name === 'env' || name === 'exec') return toWindowsCommand(args, cwd, env);
  const [, variable, value] = /^([\w.-]+)=([^]*)/.exec(name) ?? [];
  if (variable !== undefined) return toWindowsCommand(args, cwd, { ...env, [variable]: value });
  const file = findProgram(name, cwd, env);
  const start = (...words: string[]): WindowsCommand => ({
    argv: [...words, ...args],
    env,
    windowsVerbatimArguments: false,
  });
  if (file === undefined) return start(name === 'node' ? process.execPath : name);
  if (/\.exe$/i.test(file)) return start(file);
  if (/\.(?:cmd|bat)$/i.test(file)) {
    const line = [file, ...args].map(quoteForCmd).join(' ');
    return {
      argv: ['cmd.exe', '/d', '/s', '/c', `"${line}"`],
      env,
      windowsVerbatimArguments: true,
    };
  }
  const [, interpreter] =
    /^#! *\S*\/(?:env +(?:-S +)?)?(.+)/.exec(readFileSync(file, 'utf8')) ?? [];
  if (interpreter === undefined) return start(file);
  // Python's Windows installer provides no `python3`.
  const words = splitCommand(interpreter.replace(/^python3\S*/, 'python'));
  return toWindowsCommand([...words, file, ...args], cwd, env);
}

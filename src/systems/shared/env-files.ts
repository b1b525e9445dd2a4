// Finds the secrets in the `.env` files that a server may load itself, so that results can mask them.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { rememberSecrets } from '../../lab/run/secrets.ts';

/** Matches `.env`, `.env.local` and `production.env`. */
const ENV_FILE = /^\.env\.|\.env$/;
const FILE_FLAG = /^(?:--env-file(?:-if-exists)?|dotenv_config_path)$/i;
const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|php|sh)$/;
const SHELL_WORD = /'([^']*)'|"([^"]*)"|([^\s;&|()='"]+)/g;

/** The server reports a file that it needs and cannot read. */
function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // There is nothing to mask.
  }
}

/** Reading a named pipe, which password managers use for `.env`, could block. */
const rememberFile = (path: string): void =>
  ignoreErrors(() => {
    if (statSync(path).isFile()) rememberSecrets({ ...parseEnv(readFileSync(path, 'utf8')) });
  });

const wordsOf = (command: string | readonly string[]): string[] =>
  typeof command === 'string'
    ? [...command.matchAll(SHELL_WORD)].map((match) => match[1] ?? match[2] ?? match[0])
    : command.flatMap((each, index) =>
        command[index - 1] === '-c' ? wordsOf(each) : each.split(/=(.*)/s, 2),
      );

/**
 * Masks the secrets in the files that `command` names, and in those of the working directory, of
 * `cwd`, of the target of a `cd`, and of a script's directory.
 */
export function rememberEnvFiles(command: string | readonly string[], cwd = '.'): void {
  let current = resolve(cwd);
  const directories = new Set([resolve(), current]);
  const words = wordsOf(command);
  for (const [index, word] of words.entries()) {
    const previous = words[index - 1] ?? '';
    const path = resolve(current, word);
    if (previous === 'cd') directories.add((current = path));
    else if (FILE_FLAG.test(previous) || ENV_FILE.test(word)) rememberFile(path);
    else if (SCRIPT.test(word)) directories.add(dirname(path));
  }
  for (const directory of directories)
    ignoreErrors(() => {
      for (const name of readdirSync(directory))
        if (ENV_FILE.test(name)) rememberFile(resolve(directory, name));
    });
}

// Saves exported tables. CSV has no room for a mark, and people edit such files, so a list of
// checksums in the directory tells which files a later export may replace.

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { readText, writeText } from '../../runner/files.ts';
import { checkOutput } from '../../runner/own-output.ts';
import type { Io } from '../io/io.ts';

/** In the format of `sha256sum`. */
const CHECKSUMS_FILE = '.linlab-tables';

const lineOf = (name: string, text: string): string =>
  `${createHash('sha256').update(text).digest('hex')}  ${name}`;

/** `files` has the text of each file by its name. Throws CliError. */
export async function saveTables(
  io: Io,
  folder: string,
  files: ReadonlyMap<string, string>,
): Promise<void> {
  const list = join(folder, CHECKSUMS_FILE);
  const saved = existsSync(resolve(io.cwd, list)) ? await readText(io, list) : '';
  const added = [...files].map(([name, text]) => lineOf(name, text));
  const lines = new Set([...saved.split('\n').filter((line) => line !== ''), ...added]);
  for (const name of files.keys()) {
    const isOwn = (_head: string, readAll: () => string): boolean =>
      lines.has(lineOf(name, readAll()));
    checkOutput(
      io,
      join(folder, name),
      { name: 'an unedited table that linlab wrote', isOwn },
      '--out',
    );
  }
  writeText(io, list, `${[...lines].join('\n')}\n`);
  for (const [name, text] of files) writeText(io, join(folder, name), text);
}

/** Writes output files and creates their parent directories as needed. */

import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Refusal } from './errors.ts';

/**
 * Creates directories one level at a time, because Node's recursive `mkdir` hangs in locations such
 * as /proc.
 */
async function ensureDirectory(path: string): Promise<void> {
  // On Windows, the root of a path can be missing too.
  if (existsSync(path) || dirname(path) === path) return;
  await ensureDirectory(dirname(path));
  await mkdir(path);
}

/** Writes `text` to `file`. Throws `Refusal` if the write fails. */
export async function saveFile(file: string, text: string | Iterable<string>): Promise<void> {
  try {
    await ensureDirectory(dirname(file));
    await writeFile(file, text);
  } catch (error) {
    throw new Refusal('file', error instanceof Error ? error.message : String(error), file);
  }
}

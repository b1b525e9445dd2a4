/** Writes output files, and replaces only those that a command can recognize as its own. */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isCheckerPage } from '../internal/page.ts';
import type { Content } from '../internal/text.ts';
import { headOfFile, textChunks } from '../internal/text.ts';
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

async function write(file: string, text: string | Iterable<string>): Promise<void> {
  await ensureDirectory(dirname(file));
  await writeFile(file, text);
}

/** Converts every error of `action` to a `Refusal`. */
async function onFile(file: string, action: () => void | Promise<void>): Promise<void> {
  try {
    await action();
  } catch (error) {
    throw new Refusal('file', error instanceof Error ? error.message : String(error), file);
  }
}

/** Throws `Refusal` if `file` holds anything but a page. Call this before a long check. */
export function checkPagePath(file: string): Promise<void> {
  return onFile(file, () => {
    const head = headOfFile(file);
    if (head === '' || isCheckerPage(head)) return;
    throw new Error(
      `${file} is not a page of porcupine-ts and would be overwritten. Move the file, or choose another path.`,
    );
  });
}

/** Throws `Refusal` if `file` holds anything but a page, or if the write fails. */
export async function savePage(file: string, page: string | Iterable<string>): Promise<void> {
  await checkPagePath(file);
  await onFile(file, () => write(file, page));
}

async function digestOf(chunks: Iterable<string> | AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of chunks) hash.update(chunk);
  return hash.digest('hex');
}

/**
 * A converted history cannot be told from a recorded one, so no existing file is changed. Throws
 * `Refusal` if `file` has other content, or if the write fails.
 */
export function saveHistory(file: string, content: Content): Promise<void> {
  return onFile(file, async () => {
    if (headOfFile(file) === '') return write(file, textChunks(content));
    if ((await digestOf(createReadStream(file))) === (await digestOf(textChunks(content)))) return;
    throw new Error(
      `${file} already exists with other content. Move the file, choose another path, or redirect standard output in place of --out.`,
    );
  });
}

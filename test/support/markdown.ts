import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../setup/sources.ts';

/** Lists the Markdown files in a directory. All paths are relative to the repository root. */
export function pagesIn(directory: string, { recursive = true } = {}): string[] {
  if (!existsSync(join(ROOT, directory))) return [];
  return readdirSync(join(ROOT, directory), { recursive, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => join(directory, name));
}

/** The user manual of both packages. */
export const MANUAL = [
  'README.md',
  ...pagesIn('docs'),
  ...pagesIn('checker', { recursive: false }),
  ...pagesIn('checker/docs'),
];

export const readPage = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

/** Captures the optional HTML comment before a code block, the block's language and its text. */
export const CODE_BLOCK = /^(?:<!-- ([^\n]*) -->\n+)?```(\w*)[^\n]*\n(.*?)^```$/gms;

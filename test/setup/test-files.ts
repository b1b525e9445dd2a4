// Lists the test files with their tags, from which `vitest.config.ts` builds its projects.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const TAGS = [
  { name: 'slow', description: 'Is in a unit test file, but uses large inputs or real time.' },
  { name: 'search', description: 'Runs only in the search tier, with a fresh seed.' },
  { name: 'sampled', description: 'Runs again in the search tier, with larger samples.' },
  { name: 'conformance', description: 'Runs again on the other versions of Node.js.' },
  { name: 'own-process', description: 'Inspects or replaces the state of its process.' },
] as const;

type Tag = (typeof TAGS)[number]['name'];

export interface TestFile {
  /** The path is relative to the repository, and has forward slashes. */
  readonly path: string;
  readonly suffix: 'unit' | 'integration' | 'realtime' | 'long';
  /** Returns whether the file as a whole has the tag. */
  is(tag: Tag): boolean;
  /** Returns whether any of its tests has the tag. */
  has(tag: Tag): boolean;
}

const ROOT = join(import.meta.dirname, '../..');

const SUFFIXES = ['integration', 'realtime', 'long'] as const;

/** Vitest reads the same tags, but only after it has assigned the files to projects. */
function readTestFile(path: string): TestFile {
  const text = readFileSync(join(ROOT, path), 'utf8');
  const is = (tag: Tag): boolean => text.includes(`@module-tag ${tag}\n`);
  return {
    path,
    suffix: SUFFIXES.find((suffix) => path.endsWith(`.${suffix}.test.ts`)) ?? 'unit',
    is,
    has: (tag) => is(tag) || new RegExp(`\\btags: .*'${tag}'`).test(text),
  };
}

export const TEST_FILES: readonly TestFile[] = ['test', 'checker/test'].flatMap((directory) =>
  readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
    .map((file) => readTestFile(`${directory}/${file.replaceAll('\\', '/')}`)),
);

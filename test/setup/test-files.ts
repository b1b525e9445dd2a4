// Lists the test files with their module tags, from which `vitest.config.ts` builds its projects.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const TAGS = [
  { name: 'slow', description: 'Searches, uses large inputs or needs real time.' },
  {
    name: 'sampled',
    description: 'Runs again in the deep tier, with full samples and other seeds.',
  },
  { name: 'own-process', description: 'Inspects or replaces the state of its process.' },
] as const;

type Tag = (typeof TAGS)[number]['name'];

export const TEST_DIRECTORIES = ['test', 'checker/test'];

const ROOT = join(import.meta.dirname, '../..');

/** Vitest reads the same comments, but only after it has assigned the files to projects. */
const moduleTagsOf = (path: string): string[] =>
  Array.from(
    readFileSync(join(ROOT, path), 'utf8').matchAll(/^(?:\/\/| \*) @module-tag (\S+)/gm),
    ([, tag = '']) => tag,
  );

/** The paths are relative to the repository, and have forward slashes. */
export const TEST_FILES = TEST_DIRECTORIES.flatMap((directory) =>
  readdirSync(join(ROOT, directory), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
    .map((file) => `${directory}/${file.replaceAll('\\', '/')}`),
);

const TAGS_BY_FILE = new Map(TEST_FILES.map((path) => [path, moduleTagsOf(path)]));

export const filesTagged = (tag: Tag): string[] =>
  TEST_FILES.filter((path) => TAGS_BY_FILE.get(path)?.includes(tag));

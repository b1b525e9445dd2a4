// Tests published Raft libraries. Each search keeps one known bug, and fixes the others in a copy.

import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { digestOf } from './builds.ts';
import type { Run } from './measure.ts';
import { copyToProject } from './projects.ts';
import { changedSource } from './subjects.ts';

const SOURCE = join(import.meta.dirname, '../../examples/found-bugs/stores');

const editSchema = z.strictObject({ file: z.string(), find: z.string(), replace: z.string() });
const bugSchema = z.strictObject({
  name: z.string(),
  symptom: z.string(),
  fix: z.array(editSchema),
});
const librarySchema = z.strictObject({
  name: z.string(),
  packages: z.tuple([z.string()], z.string()),
  bugs: z.array(bugSchema),
});

type Library = z.infer<typeof librarySchema>;

/** The scoreboard identifies a test by its files, so the script names the version of the fixes. */
const testScript = ({ name, bugs }: Library): string => `// ${digestOf(JSON.stringify(bugs))}
import { testSystem } from 'linlab';
import { system } from './${name}.mjs';
await testSystem(system);
`;

function prepare(library: Library, search: string, label: string): Run {
  const { packages, bugs } = library;
  const cwd = copyToProject(SOURCE, packages, `${search}.${label}`);
  const path = join('node_modules', packages[0].replace(/@\d.*/, ''));
  const root = join(cwd, path);
  cpSync(join(cwd, '..', path), root, { recursive: true });
  for (const bug of bugs.filter((each) => each.name !== search)) {
    for (const edit of bug.fix)
      writeFileSync(join(root, edit.file), changedSource({ root }, { ...edit, name: bug.name }));
  }
  writeFileSync(join(cwd, 'test.mjs'), testScript(library));
  const symptom = bugs.find((bug) => bug.name === search)?.symptom ?? null;
  return {
    cwd,
    file: 'test.mjs',
    argument: search,
    env: {},
    service: 'memory',
    symptom,
    budget: null,
  };
}

const searchNames = ({ name, bugs }: Library): string[] => [
  ...bugs.map((bug) => bug.name),
  ...(bugs.every(({ fix }) => fix.length > 0) ? [`${name}-fixed`] : []),
];

export const LIBRARY_SEARCHES = z
  .array(librarySchema)
  .parse(parse(readFileSync(join(import.meta.dirname, 'libraries/bugs.yaml'), 'utf8')))
  .flatMap((library) =>
    searchNames(library).map((name) => ({
      name,
      kinds: ['library'],
      prepare: (label: string) => prepare(library, name, label),
    })),
  );

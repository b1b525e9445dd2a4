// Tests the porcupine-ts tarball when it is installed without its optional peer dependencies.

import { readdirSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { CHECKER, expectModulesToLoad, Project, specifiersOf } from '../support/project.ts';
import { tarballs } from '../support/tarballs.ts';

const project = new Project('module');
beforeAll(async () => project.install((await tarballs()).checker));

it('installs only the parsers of its command line and of BSON', () => {
  const names = readdirSync(project.path('node_modules'));
  expect(names.filter((name) => !name.startsWith('.'))).toEqual([
    'bson',
    'commander',
    'porcupine-ts',
  ]);
});

it('every module except porcupine-ts/race loads with both `import` and `require`', () =>
  expectModulesToLoad(
    project,
    specifiersOf(CHECKER).filter((name) => !name.endsWith('/race')),
  ));

it('lists its models and checks a history', async () => {
  expect(await project.run('porcupine-ts models')).toContain('multi-register');
  const file = 'node_modules/porcupine-ts/examples/stale-read.edn';
  expect(await project.run(`porcupine-ts check ${file} --model cas-register`, 1)).toContain(
    'stale-read',
  );
});

// Installing from git clones the last commit, installs its development dependencies and builds it.

import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { VERSION } from '../../src/runner/version.ts';
import { missing } from '../setup/prerequisites.ts';
import { expectModulesToLoad, LINLAB, Project, specifiersOf } from './project.ts';
import { CHECKOUT } from './tarballs.ts';

const project = new Project('module');

it.skipIf(missing('git'))('linlab installs from git with its programs and modules', async () => {
  await project.install(`git+${pathToFileURL(CHECKOUT).href}`);
  for (const program of ['linlab', 'kvpaxos', 'porcupine-ts']) {
    expect(await project.run(`${program} --version`)).toContain(VERSION);
  }
  await expectModulesToLoad(project, specifiersOf(LINLAB));
});

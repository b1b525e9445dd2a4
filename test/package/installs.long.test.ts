// Follows the whole README after each kind of installation. Installing from git clones the last
// commit, installs its development dependencies and builds it.

import { pathToFileURL } from 'node:url';
import { beforeAll, describe, it } from 'vitest';
import { testReadme } from '../docs/commands.ts';
import { missing } from '../support/prerequisites.ts';
import { installCheckout, readmeInstaller } from './installers.ts';
import { expectModulesToLoad, LINLAB, Project, specifiersOf } from '../support/project.ts';
import { CHECKOUT, tarballs } from '../support/tarballs.ts';

const INSTALL_TIMEOUT_MS = 900_000;

const SOURCES: Readonly<Record<string, () => Promise<string>>> = {
  'the tarball': async () => (await tarballs()).linlab,
  git: async () => `git+${pathToFileURL(CHECKOUT).href}`,
};

describe.skipIf(missing('bash', 'git'))('the README', () => {
  describe('in a checkout', () => {
    const project = new Project('module');
    beforeAll(() => installCheckout(project), INSTALL_TIMEOUT_MS);
    testReadme(project, { withStore: true });
  });

  for (const manager of ['npm', 'yarn', 'pnpm'] as const) {
    describe.each(Object.entries(SOURCES))(`after ${manager} installs from %s`, (_, source) => {
      const project = new Project('module');
      const install = readmeInstaller(manager);
      beforeAll(async () => install(project, await source()), INSTALL_TIMEOUT_MS);
      it('loads every module', () => expectModulesToLoad(project, specifiersOf(LINLAB)));
      testReadme(project, { withStore: true });
    });
  }
});

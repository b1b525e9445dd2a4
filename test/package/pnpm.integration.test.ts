// pnpm hides the dependencies of linlab from the project, and links linlab from another folder.

// @module-tag search

import { existsSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { missing } from '../support/prerequisites.ts';
import { readmeInstaller } from './installers.ts';
import { expectTypesToCheck, NEWEST_NODE, Project } from '../support/project.ts';
import { SEED } from '../support/seed.ts';
import { tarballs } from '../support/tarballs.ts';

describe.skipIf(missing('newest-node'))("linlab installed with the README's pnpm command", () => {
  const project = new Project('module', NEWEST_NODE);
  const install = readmeInstaller('pnpm', NEWEST_NODE);

  beforeAll(async () => {
    project.write('package.json', { type: 'module', dependencies: { ioredis: '5' } });
    await install(project, (await tarballs()).linlab);
  });

  it('type-checks and runs the `linlab init` template without fast-check in the project', async () => {
    expect(existsSync(project.path('node_modules/fast-check'))).toBe(false);
    await project.run('linlab init object');
    await expectTypesToCheck(project, 'cache.ts');
    await project.run(
      `linlab run --system ./cache.ts --cases 5000 --findings 1 --seed ${SEED} --workers 1`,
      1,
    );
  });

  it('starts replica processes', async () => {
    const scenario = 'node_modules/linlab/scenarios/mutants/local-reads.json';
    expect(await project.run(`linlab replay ${scenario} --host zeromq`, 1)).toContain('stale-read');
  });
});

// pnpm hides the dependencies of linlab from the project, and links linlab from another folder.

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { missing } from '../setup/prerequisites.ts';
import { expectTypesToCheck, NEWEST_NODE, Project } from './project.ts';
import { CHECKOUT, tarballs } from './tarballs.ts';

describe.skipIf(missing('newest-node'))("linlab installed with the README's pnpm command", () => {
  const tools = new Project('module', NEWEST_NODE);
  const project = new Project('module', NEWEST_NODE);

  beforeAll(async () => {
    await tools.install('pnpm@12');
    const registry = (await tools.run('npm config get registry --silent')).trim();
    project.write('pnpm-workspace.yaml', stringify({ registry, storeDir: tools.path('store') }));
    project.write('package.json', { type: 'module', dependencies: { ioredis: '5' } });
    const readme = readFileSync(join(CHECKOUT, 'README.md'), 'utf8');
    const [command] = /^pnpm add .*(?= \S+\.tgz$)/m.exec(readme) ?? [];
    await project.run(
      `'${tools.path('node_modules/.bin')}'/${command} '${(await tarballs()).linlab}'`,
    );
  });

  it('type-checks and runs the `linlab init` template without fast-check in the project', async () => {
    expect(existsSync(project.path('node_modules/fast-check'))).toBe(false);
    await project.run('linlab init object');
    await expectTypesToCheck(project, 'cache.ts');
    await project.run(
      'linlab run --system ./cache.ts --cases 200 --findings 1 --seed 1 --workers 1',
      1,
    );
  });

  it('starts replica processes', async () => {
    const scenario = 'node_modules/linlab/scenarios/mutants/local-reads.json';
    expect(await project.run(`linlab replay ${scenario} --host zeromq`, 1)).toContain('stale-read');
  });
});

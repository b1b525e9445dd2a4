// Tests the templates of `linlab init` in a CommonJS project. `npm run typecheck` covers them as ES
// modules.

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TEMPLATES } from '../../src/cli/arguments/templates.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { installOffline } from '../support/offline-install.ts';
import { Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';
import { sampleOf } from '../support/runs.ts';

const project = new Project('commonjs');
const cli = createCliHarness();
afterAll(cli.clear);

beforeAll(async () => {
  await installOffline(project);
  for (const path of ['node_modules/@types', 'node_modules/node-zookeeper-client']) {
    symlinkSync(join(CHECKOUT, path), project.path(path));
  }
  for (const name of Object.keys(TEMPLATES)) {
    expect(await cli.runWith({ cwd: project.path('.') }, 'init', name)).toMatchObject({ code: 0 });
  }
});

it.each(
  sampleOf([
    ['nodenext', 'typescript-7', {}],
    ['commonjs', 'typescript', { moduleResolution: 'node10', ignoreDeprecations: '6.0' }],
  ]),
)(
  'every template type-checks with "module": "%s"',
  { tags: 'sampled' },
  async (module, compiler, options) => {
    const common = { strict: true, target: 'es2022', types: ['node'], skipLibCheck: true };
    project.write('tsconfig.json', { compilerOptions: { module, ...common, ...options } });
    await project.run(`node '${CHECKOUT}/node_modules/${compiler}/bin/tsc' --noEmit`);
  },
);

it('a template finds its server from another working directory', { tags: 'search' }, async () => {
  const flags = '--faults none --cases 1 --seed 1 --workers 1 --allow-inconclusive';
  expect(
    await project.run(`mkdir other && cd other && linlab run --system ../cluster.ts ${flags}`),
  ).toContain('1 linearizable');
});

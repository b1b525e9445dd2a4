// Tests a copy of the working tree after `npm ci`, where a reader first types the README's commands.

// @module-tag search

import { existsSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { VERSION } from '../../src/runner/version.ts';
import { testReadme } from '../docs/commands.ts';
import { missing } from '../support/prerequisites.ts';
import { installCheckout } from './installers.ts';
import { LINLAB, Project, specifiersOf } from '../support/project.ts';

describe.skipIf(missing('bash', 'git'))('a checkout after `npm ci`', () => {
  const project = new Project('module');
  const runOffline = (command: string, code?: number): Promise<string> =>
    project.run(
      `export npm_config_offline=true npm_config_cache='${project.path('.npm')}'; ${command}`,
      code,
    );
  const printOnLoad = (file: string, text: string): void =>
    project.write(file, `${project.read(file)}\nconsole.log('${text}');\n`);

  beforeAll(() => installCheckout(project));

  testReadme(project, { withStore: false });

  it('has the programs and examples in node_modules after npm installs a package', async () => {
    await project.run('npm install --prefer-offline --no-audit --no-fund zeromq');
    expect(existsSync(project.path('node_modules/linlab/examples/cluster.ts'))).toBe(true);
    expect(await project.run('node_modules/.bin/kvpaxos --version')).toContain(VERSION);
  });

  it('prints a replay command that works in a subdirectory', async () => {
    const flags = '--system kvpaxos:local-reads --host sim --seed 1 --findings 1 --no-shrink';
    const output = await runOffline(`cd docs && linlab run ${flags} --workers 1 --out bug`, 1);
    const [, replay] = /replay: +(.*)/.exec(output) ?? [];
    expect(await runOffline(`cd docs && ${replay}`, 1)).toContain('✗ violation');
  });

  it('lets plain Node.js import every module from the edited sources', async () => {
    printOnLoad('checker/src/race/index.ts', 'the edited checker');
    const imports = specifiersOf(LINLAB).map((name) => `await import('${name}');`);
    project.write('load.mjs', imports.join('\n'));
    expect(await project.run('node load.mjs')).toContain('the edited checker');
  });

  it('runs the edited store instead of an earlier build, and keeps that build', async () => {
    const build = "#!/usr/bin/env node\nconsole.log('the earlier build');\n";
    project.write('dist/cli/linlab.js', build);
    printOnLoad('src/kvpaxos/kv/apply.ts', 'the edited store');
    const replay = 'npx linlab replay scenarios/mutants/local-reads.json --host sim';
    expect(await runOffline(replay, 1)).toContain('the edited store');
    expect(project.read('dist/cli/linlab.js')).toBe(build);
  });
});

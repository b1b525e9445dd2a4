// Tests that `linlab init` writes complete templates and never overwrites a file.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { TEMPLATES } from '../../src/cli/commands/init.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

it.each(Object.entries(TEMPLATES))(
  'init writes all files of the %s template',
  async (kind, template) => {
    const { code, stdout } = await cli.run('init', kind);
    expect(code).toBe(0);
    for (const file of [template.file, ...template.extraFiles]) {
      expect(existsSync(join(cli.folder, file)), file).toBe(true);
    }
    const isProgram = 'subcommand' in template;
    const command = isProgram ? template.subcommand : 'run --system';
    const program = 'program' in template ? template.program : 'npx linlab';
    expect(stdout).toContain(`${program} ${command} ./${template.file}`);
    if (!isProgram) expect(cli.read(template.file)).toContain('export const system =');
  },
);

it('init does not overwrite an existing file', async () => {
  cli.write('cache.ts', 'mine');
  const { code, stderr } = await cli.run('init', 'object');
  expect([code, cli.read('cache.ts')]).toEqual([254, 'mine']);
  expect(stderr).toContain('cache.ts already exists');
});

it.each([
  ['redlock', ['npm install ioredis']],
  ['postgres', ['npm install pg']],
  ['service', ['npm install @electric-sql/pglite pg']],
  ['mysql-isolation', ['npm install mysql2']],
  ['etcd', null],
])('names the packages that the %s template imports', async (kind, commands) => {
  const freshCli = createCliHarness();
  const { stdout } = await freshCli.run('init', kind);
  freshCli.clear();
  expect(stdout.match(/npm install.*/g)).toEqual(commands);
});

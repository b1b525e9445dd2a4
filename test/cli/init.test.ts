// Tests that `linlab init` writes complete templates and never overwrites a file.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { TEMPLATES } from '../../src/cli/arguments/templates.ts';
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

it('init without an argument describes each template once, under its way in', async () => {
  const { code, stdout } = await cli.run('init');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^My code:\n {2}object .*\n {2}service .*\n\nMy servers:\n {2}cluster /);
  expect(stdout).toMatch(/^A history file:\n.*npx linlab check FILE$/m);
  const rows = [...stdout.matchAll(/^ {2}(\S+) {2,}(.*)$/gm)].map((match) => match.slice(1));
  expect(rows).toEqual(
    Object.entries(TEMPLATES).map(([name, { description }]) => [name, description]),
  );
});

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

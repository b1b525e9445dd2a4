import { expect, it } from 'vitest';
import type { SystemUnderTest } from '../../../src/index.ts';
import { withSystem } from '../../../src/lab/replay/execute.ts';
import { programWith } from './programs.ts';
import { scenarioWith } from './systems.ts';

const read = (system: SystemUnderTest) =>
  withSystem(
    system,
    'sim',
    async (running) =>
      (await running.execute(scenarioWith([{ kind: 'get', key: 'x' }]))).history[1]?.output,
  );

it('a later campaign sees a package that was installed or edited', async () => {
  const { system, write } = programWith(
    "function handle() { try { return require('store'); } catch { return 'none'; } }",
  );
  expect(await read(system)).toBe('none');
  for (const version of ['first', 'second']) {
    write('node_modules/store.js', `module.exports = '${version}'`);
    expect(await read(system)).toBe(version);
  }
});

it('a program gets its fallback for an addon that an earlier one could not do without', async () => {
  const { system, write } = programWith("const kind = require('./load.cjs'), handle = () => kind");
  write('fast.node', '');
  write('load.cjs', "require('./fast.node'); module.exports = 'native'");
  expect(await read(system)).toBe('native');
  write('load.cjs', "try { require('./fast.node'); } catch { module.exports = 'fallback'; }");
  expect(await read(system)).toBe('fallback');
});

it.each([
  ['zeromq', /addon zeromq 4\.6\.0, which .* only the addons of zeromq [\d and]+\. Use --host/],
  ['other', /addon other, which .* only the addons of better-sqlite3 12 and 13; /],
])('the refusal of the addon of %s 4 names the replaced ones', async (name, message) => {
  const { system, write } = programWith("const { open: handle } = require('alias')");
  write('node_modules/alias/package.json', JSON.stringify({ name, version: '4.6.0' }));
  write('node_modules/alias/index.node', '');
  await expect(read(system)).rejects.toThrow(message);
});

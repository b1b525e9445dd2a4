// Tests that user modules load as they would in Node and share this process's loaded packages.

import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { importModule } from '../../src/runner/load/import-module.ts';
import { Refused } from '../../src/index.ts';
import { ROOT, spawnLinlab } from './child-processes.ts';

let folder: string;

beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'linlab-test-')));
  mkdirSync(join(folder, 'node_modules/counted'), { recursive: true });
  symlinkSync(ROOT, join(folder, 'node_modules/linlab'), 'junction');
  write('node_modules/counted/package.json', '{ "main": "main.cjs" }');
  write(
    'node_modules/counted/main.cjs',
    'exports.loaded = global.loaded = (global.loaded ?? 0) + 1;',
  );
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return pathToFileURL(join(folder, name)).href;
}

it('importModule reuses the loaded instances of linlab and other packages', async () => {
  const text = "export { Refused } from 'linlab'; export { loaded } from 'counted';";
  const exported = await importModule(write('first.ts', text));
  expect(exported['Refused']).toBe(Refused);
  expect(exported['loaded']).toBe(1);
  expect((await importModule(write('second.ts', text)))['loaded']).toBe(1);
});

it('sets import.meta.url and import.meta.dirname in transitively imported files', async () => {
  write('place.ts', 'export const dirname: string = import.meta.dirname, url = import.meta.url;');
  const url = write('main.mts', "#!/usr/bin/env node\nexport * from './place.ts';");
  const importedUrl = pathToFileURL(join(folder, 'place.ts')).href;
  expect({ ...(await importModule(url)) }).toEqual({ dirname: folder, url: importedUrl });
});

it('resolves relative TypeScript imports of a module inside node_modules', async () => {
  write('node_modules/counted/beside.ts', 'export const system: object = { name: "beside" };');
  const url = write('node_modules/counted/system.ts', "export * from './beside.ts';");
  expect((await importModule(url))['system']).toEqual({ name: 'beside' });
});

it('loads a CommonJS module', async () => {
  const text = `const { join } = require('node:path'); const { loaded } = require('counted');
    const system: object = { name: join(__dirname, 'x'), loaded }; module.exports = { system };`;
  const { system } = await importModule(write('old.cts', text));
  expect(system).toEqual({ name: join(folder, 'x'), loaded: 1 });
});

it("maps stack traces to the lines of the user's TypeScript source", { tags: 'slow' }, async () => {
  const text = 'interface Lost {\n  readonly a: 1;\n}\nconsole.error(new Error("lost").stack);';
  write('throws.ts', text);
  const child = spawnLinlab(folder, 'run', '--system', 'throws.ts');
  expect(await child.ended).toBe(254);
  expect(child.stderr()).toContain(`${join(folder, 'throws.ts')}:4:`);
});

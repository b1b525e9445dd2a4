// Tests the bundles and V8 code caches from which replica processes start.

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { bundleProcess } from '../../../../src/kvpaxos/testing/zeromq/bundle.ts';
import {
  createCodeCache,
  writeCompiled,
} from '../../../../src/kvpaxos/testing/zeromq/code-cache.ts';
import { CORRECT_STORE } from '../../../../src/kvpaxos/testing/registry.ts';

const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
afterAll(() => rmSync(directory, { recursive: true }));

const scriptThatPrints = (word: string): string => `(() => console.log('${word}'))()`;
const runScript = (file: string): string =>
  execFileSync(process.execPath, ['--v8-pool-size=1', file], { encoding: 'utf8' }).trim();

it('a process runs the cached code instead of the source, including nested functions', async () => {
  const codeCache = await createCodeCache(
    directory,
    `const say = () => ${scriptThatPrints('cached')}; say()`,
  );
  // V8 matches a code cache to its source only by length, so different source of the same length
  // reveals which one runs.
  const text = `const say = () => ${scriptThatPrints('source')}; say()`;
  expect(runScript(writeCompiled(directory, text, codeCache, 'any'))).toBe('cached');
});

it('a process compiles the source when the code cache is empty', () => {
  expect(
    runScript(writeCompiled(directory, scriptThatPrints('source'), new Uint8Array(0), 'any')),
  ).toBe('source');
});

it.each([
  ['a literal specifier', "'node:os'"],
  ['a computed specifier', "['data:text/javascript', 'export const EOL = 1'].join()"],
])('a bundled module can use dynamic import() with %s', async (label, name) => {
  const module = join(directory, `${label.replaceAll(' ', '-')}.mjs`);
  writeFileSync(
    module,
    `import(${name}).then(({ EOL }) => { console.log(EOL !== undefined); process.exit(); });
    export const system = { name: 'one', code: {} };`,
  );
  const bundle = await bundleProcess({ module, name: 'one' }, 'live');
  const { stdout } = spawnSync(process.execPath, [bundle.file], { encoding: 'utf8' });
  bundle.remove();
  expect(stdout).toBe('true\n');
});

it('kvpaxos is bundled as CommonJS so that it can use the code cache', async () => {
  const bundle = await bundleProcess({
    module: CORRECT_STORE.module ?? '',
    name: CORRECT_STORE.name,
  });
  bundle.remove();
  expect(bundle.file).toMatch(/\.cjs$/);
});

it.each([
  ['import.meta.url', 'import.meta.url.length > 0', 'cjs'],
  ['top-level-await', 'await Promise.resolve(true)', 'mjs'],
  ['import.meta.dirname', 'import.meta.dirname.length > 0', 'mjs'],
])(
  'a bundle finds each exported system by name in a module that uses %s',
  async (kind, condition, extension) => {
    const module = join(directory, `${kind}.mjs`);
    writeFileSync(
      module,
      `const holds = ${condition};
    const systemOf = (name) => ({ name, get code() { throw new Error('found ' + name + ' ' + holds); } });
    export const systems = [systemOf('one'), systemOf('other')];`,
    );
    for (const name of ['one', 'other']) {
      const bundle = await bundleProcess({ module, name });
      const { stderr } = spawnSync(process.execPath, [bundle.file], { encoding: 'utf8' });
      bundle.remove();
      expect(stderr).toContain(`found ${name} true`);
      expect(bundle.file.endsWith(extension)).toBe(true);
    }
  },
);

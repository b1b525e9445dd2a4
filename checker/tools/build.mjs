// Builds porcupine-ts into dist/. The package has no compiler with which to convert modules at
// run time, so the library is also written as CommonJS, for jest and for Node before 20.19.

import { join, resolve } from 'node:path';
import { transform } from 'esbuild';
import { bundle, resetToDeclarations, writeFile } from './build-steps.mjs';

const root = resolve(import.meta.dirname, '..');
const ESM_ONLY = join(root, 'dist', 'vitest');

async function toCommonJs(source) {
  const { code } = await transform(source, {
    format: 'cjs',
    platform: 'node',
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': 'importMetaUrl' },
    banner:
      "'use strict'; const importMetaUrl = require('node:url').pathToFileURL(__filename).href;",
  });
  return code.replaceAll(/require\("(\.[^"]*)\.js"\)/g, 'require("$1.cjs")');
}

resetToDeclarations(root, 'tsconfig.json');
// Loading dominates a small check. The command therefore has its own minified copy of what it needs.
const command = await bundle(root, [], {
  entryPoints: [
    'src/cli/porcupine-ts.ts',
    'src/cli/check-process.ts',
    'src/cli/check-thread.ts',
    'src/internal/check.ts',
  ],
  chunkNames: 'cli/[name]-[hash]',
  packages: 'external',
  minify: true,
});
for (const { path, text } of await bundle(root, [], { packages: 'external' })) {
  writeFile(path, text);
  if (path.startsWith(ESM_ONLY)) continue;
  writeFile(path.replace(/\.js$/, '.cjs'), await toCommonJs(text));
}
// This replaces the library's internal/check.js, so that linlab ships the command's code only once.
for (const { path, text } of command) writeFile(path, text);

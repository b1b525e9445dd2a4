// Lets plain `node` import linlab in a checkout, without a build.

import { rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import { build } from 'esbuild';
import { manifestOf, writeFile } from '../checker/tools/build-steps.mjs';

/**
 * Returns the names that each module exports, by its path from the root.
 * @param {string} root
 * @param {string[]} modules
 * @returns {Promise<Map<string, string[]>>}
 */
async function exportedNames(root, modules) {
  const { dependencies, peerDependencies } = manifestOf(root);
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: modules,
    outdir: 'dist',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    conditions: ['@linlab/source'],
    external: Object.keys({ ...dependencies, ...peerDependencies }),
    metafile: true,
    write: false,
  });
  return new Map(
    Object.values(metafile.outputs).map(({ entryPoint, exports }) => [`./${entryPoint}`, exports]),
  );
}

/**
 * Replaces the build with modules that load the sources.
 * @param {string} root
 * @returns {Promise<void>}
 */
export async function linkSources(root) {
  const entries = Object.values(manifestOf(root).exports)
    .map((targets) => ({ source: targets['@linlab/source'], target: targets.default }))
    .filter(({ source }) => source !== undefined);
  const sources = entries.map(({ source }) => source);
  const names = await exportedNames(root, sources);
  for (const directory of ['dist', 'checker/dist']) {
    rmSync(join(root, directory), { recursive: true, force: true });
  }
  for (const { source, target } of entries) {
    // `export * from` would load the source before tsx has registered its hooks.
    const specifier = posix.relative(posix.dirname(target), source);
    writeFile(
      join(root, target),
      `import 'tsx';\nexport const { ${names.get(source).join(', ')} } = await import('${specifier}');\n`,
    );
  }
}

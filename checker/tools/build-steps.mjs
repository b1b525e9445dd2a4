// Build steps that porcupine-ts and linlab share. Each takes the directory of a package.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { build } from 'esbuild';

const TSC = resolve(import.meta.dirname, '../../node_modules/typescript-7/bin/tsc');

export const manifestOf = (root) => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Writes a file and creates its parent directories. A file with a hashbang becomes executable. */
export function writeFile(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
}

/** Lists the exported modules as paths below src/, without extension. */
function exportedModules(root) {
  return Object.values(manifestOf(root).exports).flatMap(
    (targets) => /^\.\/src\/(.*)\.ts$/.exec(targets['@linlab/source'])?.[1] ?? [],
  );
}

/** Empties dist/ and writes the declarations that the package's exports refer to. */
export function resetToDeclarations(root, tsconfig) {
  const dist = join(root, 'dist');
  execFileSync(process.execPath, [TSC, '-p', join(root, tsconfig)], { stdio: 'inherit' });
  const reachable = new Map();
  const visit = (module) => {
    if (reachable.has(module)) return;
    const text = readFileSync(`${module}.d.ts`, 'utf8');
    reachable.set(module, text);
    for (const [, path] of text.matchAll(/(?:from |import[ (])['"](\.[^'"]*)\.[jt]s['"]/g)) {
      visit(resolve(dirname(module), path));
    }
  };
  for (const module of exportedModules(root)) visit(join(dist, module));
  rmSync(dist, { recursive: true });
  for (const [module, text] of reachable) writeFile(`${module}.d.ts`, text);
}

/**
 * Bundles the exports and `otherEntries`, and returns the files without writing them. Each entry keeps
 * its path, and shared code goes to dist/chunks. Node loads these much faster than single modules.
 */
export async function bundle(root, otherEntries, options) {
  const { outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [...exportedModules(root), ...otherEntries].map((module) => `src/${module}.ts`),
    outbase: 'src',
    outdir: 'dist',
    chunkNames: 'chunks/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    write: false,
    logLevel: 'warning',
    ...options,
  });
  return outputFiles;
}

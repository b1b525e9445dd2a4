// Build steps that porcupine-ts and linlab share. Each takes the directory of a package.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parse } from 'acorn';
import { build } from 'esbuild';

const TSC = resolve(import.meta.dirname, '../../node_modules/typescript-7/bin/tsc');

export const manifestOf = (root) => JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** Writes a file and creates its parent directories. A file with a hashbang becomes executable. */
export function writeFile(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
}

/** The declarations already have the doc comments that the bundler keeps inside classes. */
export function withoutDocComments(code) {
  const comments = [];
  parse(code, { ecmaVersion: 'latest', sourceType: 'module', onComment: comments });
  const parts = [];
  let keptFrom = 0;
  for (const { start, end } of comments) {
    const lineStart = code.lastIndexOf('\n', start) + 1;
    const hasOwnLines = code.slice(lineStart, start).trim() === '' && code[end] === '\n';
    if (!hasOwnLines || !code.startsWith('/**', start)) continue;
    parts.push(code.slice(keptFrom, lineStart));
    keptFrom = end + 1;
  }
  return parts.join('') + code.slice(keptFrom);
}

/** Indentation is a large part of the bundles. Lines inside a template literal keep theirs. */
export function indentWithTabs(code) {
  const literals = [];
  const onToken = ({ type, start, end }) => {
    if (/template/i.test(type.label) && code.slice(start, end).includes('\n'))
      literals.push({ start, end });
  };
  parse(code, { ecmaVersion: 'latest', sourceType: 'module', onToken });
  return code.replace(/^(?: {2})+/gm, (spaces, at) =>
    literals.some(({ start, end }) => start <= at && at < end)
      ? spaces
      : '\t'.repeat(spaces.length / 2),
  );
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
  // The compiler indents with four spaces, which are a large part of the declarations.
  const withTabs = (text) => text.replace(/^(?: {4})+/gm, ({ length }) => '\t'.repeat(length / 4));
  for (const [module, text] of reachable) writeFile(`${module}.d.ts`, withTabs(text));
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

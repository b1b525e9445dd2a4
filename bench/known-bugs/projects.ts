// Installs each set of packages in its own project. The projects are outside the checkout, so that
// they cannot resolve its dependencies.

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, transformSync } from 'esbuild';
import { CHECKOUT } from './cases.ts';
import type { Variant } from './subjects.ts';
import { changedSource, PACKAGES } from './subjects.ts';

export const CACHE = process.env['KNOWN_BUGS_CACHE'] ?? join(homedir(), '.cache/linlab-known-bugs');

export function npm(cwd: string, ...args: string[]): void {
  const program = process.env['npm_execpath'];
  if (program === undefined) throw new Error('Start this with `npm run bench -- known-bugs`.');
  execFileSync(process.execPath, [program, '--prefix', cwd, ...args], { cwd, stdio: 'pipe' });
}

/** Makes the name `linlab` resolve to the driver below `directory`, and to the build of `checkout` in the driver. */
export async function installDriver(directory = CACHE, checkout = CHECKOUT): Promise<void> {
  const outdir = join(directory, 'node_modules/linlab');
  const built = (path: string, file = 'index.js'): string =>
    pathToFileURL(join(checkout, path, file)).href;
  await build({
    entryPoints: [join(import.meta.dirname, 'driver.ts')],
    outdir,
    bundle: true,
    format: 'esm',
    platform: 'node',
    alias: {
      linlab: built('dist'),
      'linlab/porcupine': built('checker/dist'),
      'linlab/porcupine/race': built('checker/dist/race'),
      // The baseline's helpers are no part of the measured build, which may be too old to have them.
      'linlab/porcupine/internal/text': join(CHECKOUT, 'checker/src/internal/text.ts'),
      'fast-check': import.meta.resolve('fast-check'),
      ioredis: import.meta.resolve('ioredis'),
      pg: import.meta.resolve('pg'),
    },
    external: ['file:*'],
  });
  const exports = { '.': './driver.js', './*': './driver.js' };
  writeFileSync(join(outdir, 'package.json'), JSON.stringify({ type: 'module', exports }));
}

/** Returns a directory with the packages. No install script runs. */
function projectWith(packages: readonly string[]): string {
  const directory = join(CACHE, packages.join('+').replaceAll('/', '-'));
  if (!existsSync(join(directory, 'package-lock.json'))) {
    mkdirSync(directory, { recursive: true });
    // Older packages depend on pg 7, which cannot connect on current Node.js versions.
    const overrides = { 'pg@7': '8.23.1' };
    writeFileSync(join(directory, 'package.json'), JSON.stringify({ overrides }));
    const flags = ['--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--prefer-offline'];
    npm(directory, 'install', ...flags, ...packages);
  }
  return directory;
}

/** Copies `source` into a project with the packages, and returns the path of the copy. */
export function copyToProject(source: string, packages: readonly string[], name: string): string {
  const directory = join(projectWith(packages), name);
  rmSync(directory, { recursive: true, force: true });
  cpSync(source, directory, { recursive: true });
  return directory;
}

/** Copies a subject, applies the change, and returns the location of the test script. */
export function copyVariant(
  { subject, change }: Variant,
  name: string,
): { cwd: string; file: string } {
  const cwd = copyToProject(subject.root, PACKAGES, name);
  if (change) writeFileSync(join(cwd, change.file), changedSource(subject, change));
  if (subject.definition === undefined) return { cwd, file: `${subject.name}/test.mjs` };
  const { code } = transformSync(readFileSync(join(cwd, subject.definition)), { loader: 'ts' });
  const test = "import { testSystem } from 'linlab';\nawait testSystem(system);";
  const file = join(dirname(subject.definition), 'test.mjs');
  writeFileSync(join(cwd, file), code + test);
  return { cwd, file };
}

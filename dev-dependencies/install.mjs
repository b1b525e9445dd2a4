// Usage: node install.mjs GROUP...
// Installs groups of development dependencies that the root `npm ci` leaves out. Their packages are
// linked into the root's node_modules, where the sources, examples and tests all resolve them.

import { execSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

const ROOT_MODULES = join(import.meta.dirname, '../node_modules');

function install(group) {
  const directory = join(import.meta.dirname, group);
  const manifest = readFileSync(join(directory, 'package.json'), 'utf8');
  const wanted = manifest + readFileSync(join(directory, 'package-lock.json'), 'utf8');
  const names = Object.keys(JSON.parse(manifest).dependencies);
  const stamp = join(ROOT_MODULES, `.installed-${group}`);
  // An `npm install` in the root removes the links, but keeps the stamp.
  const isLinked = names.every((name) => existsSync(join(ROOT_MODULES, name)));
  if (isLinked && existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted) return;

  console.error(`Installing dev-dependencies/${group}`);
  rmSync(stamp, { force: true });
  // Some subjects warn that they need a newer Node.js. The tests allow for that.
  execSync('npm ci --prefer-offline --no-audit --no-fund --loglevel error', {
    cwd: directory,
    stdio: ['ignore', process.stderr, process.stderr],
  });
  for (const name of names) {
    const link = join(ROOT_MODULES, name);
    rmSync(link, { recursive: true, force: true });
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(relative(dirname(link), join(directory, 'node_modules', name)), link, 'junction');
  }
  writeFileSync(stamp, wanted);
}

for (const group of process.argv.slice(2)) install(group);

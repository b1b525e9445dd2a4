// Builds the package when it is installed from git. After `npm ci` in a checkout, links the sources
// instead, which is faster and follows later edits.

import { spawnSync } from 'node:child_process';
import { relative, resolve } from 'node:path';

const root = resolve(import.meta.dirname, '..');
/** The directory in which the package manager was invoked. */
const caller = process.env.INIT_CWD ?? root;
const isOutside = /^(\.\.|[/\\]|\w:)/.test(relative(root, caller));
/** npm also runs this script for each `npx linlab`, and between `prepack` and packing the build. */
const isInstalling = !['exec', 'pack', 'publish'].includes(process.env.npm_command ?? '');

if (isOutside) {
  const argv = [process.env.npm_execpath ?? '', 'run', 'build'];
  const { status } = spawnSync(process.execPath, argv, { cwd: root, stdio: 'inherit' });
  process.exitCode = status ?? 1;
} else if (isInstalling) {
  const { linkSources } = await import('./link-sources.mjs');
  await linkSources(root);
}

// Prepares a directory in each of the ways that the README describes.

import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { readPage } from '../support/markdown.ts';
import { Project } from '../support/project.ts';
import { CHECKOUT } from '../support/tarballs.ts';

const MANAGERS = { npm: null, yarn: 'yarn@1', pnpm: 'pnpm@12' } as const;

/** Copies the working tree without its ignored files, and runs `npm ci` in the copy. */
export async function installCheckout(project: Project): Promise<void> {
  const argv = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  for (const file of execFileSync('git', argv, { cwd: CHECKOUT, encoding: 'utf8' }).split('\0')) {
    const source = join(CHECKOUT, file);
    if (file !== '' && existsSync(source)) cpSync(source, project.path(file));
  }
  await project.run('npm ci --prefer-offline --no-audit --no-fund');
}

/** Returns the README's command for a package manager. `source` is a tarball or a git URL. */
function readmeCommand(manager: string, source: string): string {
  const readme = readPage('README.md');
  const [, before, after] = new RegExp(`^(${manager} .*) \\S+\\.tgz(.*)$`, 'm').exec(readme) ?? [];
  if (before === undefined) throw new Error(`The README has no command for ${manager}.`);
  const [, gitFlag = ''] = new RegExp(`${manager} then also needs \`(.*?)\``).exec(readme) ?? [];
  const flag = source.startsWith('git+') ? gitFlag.replace('git+URL', `'${source}'`) : '';
  return `${before} ${flag} '${source}'${after}`;
}

/**
 * Returns a function that installs linlab with the README's command. The package manager and its cache
 * are in a project of their own, so call this outside of a test.
 */
export function readmeInstaller(
  manager: keyof typeof MANAGERS,
  node?: string,
): (project: Project, source: string) => Promise<void> {
  const tools = new Project('module', node);
  return async (project, source) => {
    const program = MANAGERS[manager];
    if (program !== null) await tools.install(program);
    const registry = (await tools.run('npm config get registry --silent')).trim();
    const cache = tools.path('cache');
    if (manager === 'pnpm') {
      project.write('pnpm-workspace.yaml', stringify({ registry, storeDir: cache }));
    }
    const variables = `YARN_REGISTRY='${registry}' YARN_CACHE_FOLDER='${cache}'`;
    const path = `PATH='${tools.path('node_modules/.bin')}':"$PATH"`;
    await project.run(`${variables} ${path} ${readmeCommand(manager, source)}`);
  };
}

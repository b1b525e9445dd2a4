// Checks that the CLIs do not load command implementations or their dependencies at startup.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { sourceFlags } from '../../src/runner/workers/source-flags.ts';
import { ROOT } from './child-processes.ts';
import { sampleOf } from '../support/runs.ts';

interface Coverage {
  readonly result: readonly { readonly url: string }[];
}

/**
 * Runs a program with V8 coverage and returns the modules it loaded, relative to the repository
 * root.
 */
function listLoadedModules(file: string, ...argv: string[]): string[] {
  const folder = mkdtempSync(join(tmpdir(), 'linlab-loaded-'));
  const root = pathToFileURL(`${ROOT}/`).href;
  try {
    const env = { ...process.env, NODE_V8_COVERAGE: folder };
    execFileSync(process.execPath, [...sourceFlags(), join(ROOT, file), ...argv], { env });
    return readdirSync(folder).flatMap((name) => {
      const { result } = JSON.parse(readFileSync(join(folder, name), 'utf8')) as Coverage;
      const projectModules = result.filter(({ url }) => url.startsWith(root));
      return projectModules.map(({ url }) => url.slice(root.length));
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Returns the npm packages that the modules belong to, except the TypeScript loader (tsx and
 * esbuild).
 */
function packageNamesOf(modules: readonly string[]): string[] {
  const names = modules.map((path) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path)?.[1]);
  const packages = new Set(names.filter((name) => name !== undefined));
  return [...packages].filter((name) => name !== 'tsx' && name !== 'esbuild').sort();
}

it.each(
  sampleOf([
    ['linlab', ['@bomb.sh/tab', 'commander', 'picocolors']],
    ['kvpaxos', ['commander', 'picocolors']],
  ]),
)(
  '%s --version loads only the packages needed to parse arguments',
  { tags: 'sampled' },
  (name, packages) => {
    const program = `src/cli/${name}.ts`;
    const modules = listLoadedModules(program, '--version');
    expect(modules).toContain(program);
    expect(packageNamesOf(modules)).toEqual(packages);
    expect(modules.filter((path) => path.startsWith('src/cli/commands/'))).toEqual([]);
    expect(modules).not.toContain('checker/src/index.ts');
  },
);

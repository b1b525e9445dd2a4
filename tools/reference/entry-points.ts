// The public entry points of both packages, as package.json declares them.

import { readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';

export const ROOT = resolve(import.meta.dirname, '../..');
export const LINLAB_API = 'docs/reference/api';
export const CHECKER_API = 'checker/docs/api';

const SUMMARIES: Readonly<Record<string, string>> = {
  linlab: 'Define a system under test, and test it from a test runner.',
  'linlab/client': 'Read, write and watch keys in a kvpaxos cluster.',
  'linlab/replica': 'Run a kvpaxos replica inside your own process.',
  'porcupine-ts': 'Check a history against a sequential model, and explain violations.',
  'porcupine-ts/formats': 'Read and write history files.',
  'porcupine-ts/page': 'Render a checked history or a race condition as HTML.',
  'porcupine-ts/race': 'Find, shrink and replay race conditions in asynchronous objects.',
  'porcupine-ts/record': 'Record the history of calls to an asynchronous object.',
  'porcupine-ts/vitest': 'Add the `toBeLinearizable` matcher to Vitest.',
};

export interface EntryPoint {
  /** The import path in the package that owns the code, such as `porcupine-ts/race`. */
  readonly name: string;
  /** The import path in linlab, such as `linlab/porcupine/race`. */
  readonly linlabName: string;
  readonly summary: string;
  /** The absolute path of the source file. */
  readonly source: string;
  /** The path of the reference page, relative to `ROOT`. */
  readonly page: string;
}

const manifest = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly exports: Record<string, { readonly '@linlab/source'?: string }>;
};

export const ENTRY_POINTS = Object.entries(manifest.exports).flatMap(
  ([subpath, { '@linlab/source': source }]): EntryPoint[] => {
    if (source === undefined || subpath.includes('/internal')) return [];
    const linlabName = posix.join('linlab', subpath);
    const name = linlabName.replace('linlab/porcupine', 'porcupine-ts');
    const summary = SUMMARIES[name];
    if (summary === undefined) throw new Error(`Add the entry point ${name} to SUMMARIES.`);
    const page = `${name === linlabName ? LINLAB_API : CHECKER_API}/${posix.basename(name)}.md`;
    return [{ name, linlabName, summary, source: join(ROOT, source), page }];
  },
);

/**
 * Lists each `export * as name` with its doc comment, because TypeDoc omits re-exports of other
 * packages.
 */
export function reexportedPackages({ source }: EntryPoint): [name: string, comment: string][] {
  const matches = readFileSync(source, 'utf8').matchAll(/\/\*\* (.*) \*\/\s+export \* as (\w+)/g);
  return [...matches].map(([, comment = '', name = '']) => [name, comment]);
}

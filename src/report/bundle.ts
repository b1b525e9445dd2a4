// Loads the scripts that pages embed. The published package contains prebuilt scripts, and a source
// checkout bundles them on demand.

import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

/** The entry module of each script, below src/ or dist/. */
export const PAGE_ENTRIES = { report: 'report/page/main', serve: 'cli/serve/page/main' } as const;

const scripts = new Map<string, Promise<string>>();

async function load(entry: string): Promise<string> {
  const path = fileURLToPath(new URL(`../${entry}`, import.meta.url));
  if (!import.meta.url.endsWith('.ts')) return readFile(`${path}.js`, 'utf8');
  const { buildWithRestart: buildAnyway } = await import('../platform/esbuild.ts');
  const { outputFiles } = await buildAnyway({
    entryPoints: [`${path}.ts`],
    bundle: true,
    write: false,
    format: 'iife',
    target: 'es2022',
    minify: true,
    legalComments: 'none',
    logLevel: 'silent',
    tsconfigRaw: {},
  });
  // The script is embedded in HTML, so it must not contain a closing tag.
  return (outputFiles[0]?.text ?? '').replaceAll('</', '<\\/').trim();
}

/** Returns the script of a page. Each script is loaded once per process. */
export function pageScript(page: keyof typeof PAGE_ENTRIES): Promise<string> {
  const script = scripts.get(page) ?? load(PAGE_ENTRIES[page]);
  scripts.set(page, script);
  return script;
}

// Imports a user's JavaScript or TypeScript module. A TypeScript module's source files are bundled,
// but packages stay external. The module therefore shares the loaded linlab instance instead of
// spending seconds on loading a second copy.

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { ownModule } from '../workers/own-program.ts';

export type Exports = Readonly<Record<string, unknown>>;

const FROM_SOURCES = import.meta.url.endsWith('.ts');
const LINLAB_ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const LINLAB_MODULE = /^(checker[\\/])?(src|dist)[\\/]/;
/** The package.json `exports` conditions that Node applies by default but esbuild does not. */
const NODE_CONDITIONS = process.features.require_module ? ['module-sync'] : [];

const isLinlabModule = (path: string): boolean => LINLAB_MODULE.test(relative(LINLAB_ROOT, path));
/**
 * Whether an import is a bare specifier that resolves into node_modules. Relative and absolute
 * imports always count as the user's source.
 */
const isPackage = (name: string, path: string): boolean =>
  !/^\.{1,2}\//.test(name) && !isAbsolute(name) && /[\\/]node_modules[\\/]/.test(path);

/** Returns the kind of specifier that Node accepts: a URL for `import` and a path for `require`. */
const externalSpecifier = (path: string, kind: string): string => {
  if (kind.startsWith('require')) return path;
  return isLinlabModule(path) ? ownModule(path) : pathToFileURL(path).href;
};

/** Resolves packages as Node does and excludes them from the bundle. */
const externalPackagesPlugin: Plugin = {
  name: 'packages',
  setup(builder) {
    builder.onResolve({ filter: /./ }, async ({ pluginData, path, ...args }) => {
      if (args.kind === 'entry-point' || pluginData === externalPackagesPlugin) return null;
      const resolution = await builder.resolve(path, {
        ...args,
        pluginData: externalPackagesPlugin,
      });
      if (resolution.external || resolution.errors.length > 0) return resolution;
      if (!isLinlabModule(resolution.path) && !isPackage(path, resolution.path)) return resolution;
      return { path: externalSpecifier(resolution.path, args.kind), external: true };
    });
  },
};

const USES_SOURCE_LOCATION = /import\.meta\.|__dirname|__filename/;
const SOURCE_LOCATION_DEFINES = {
  'import.meta.url': 'linlabUrl',
  'import.meta.dirname': 'linlabDirname',
  'import.meta.filename': 'linlabFilename',
  __dirname: 'linlabDirname',
  __filename: 'linlabFilename',
};

/**
 * Makes `import.meta`, `__dirname` and `__filename` refer to the original source file instead of
 * the bundle.
 */
const sourceLocationPlugin: Plugin = {
  name: 'places',
  setup(builder) {
    builder.onLoad({ filter: /\.[cm]?[jt]s$/ }, ({ path }) => {
      const text = readFileSync(path, 'utf8');
      if (!USES_SOURCE_LOCATION.test(text)) return null;
      const [url, folder, file] = [pathToFileURL(path).href, dirname(path), path].map((value) =>
        JSON.stringify(value),
      );
      // Put the declarations on the existing first line to preserve line numbers.
      const declarations = `const linlabUrl = ${url}, linlabDirname = ${folder}, linlabFilename = ${file};`;
      const contents = `${declarations} ${text.replace(/^#!/, '//')}`;
      return { contents, loader: /\.[cm]?ts$/.test(path) ? 'ts' : 'js' };
    });
  },
};

async function importTypeScript(path: string): Promise<Exports> {
  const { buildWithRestart: buildAnyway } = await import('../../platform/esbuild.ts');
  const folder = mkdtempSync(join(tmpdir(), 'linlab-module-'));
  const outfile = join(folder, `${basename(path).replace(/\.[cm]?ts$/, '')}.mjs`);
  try {
    await buildAnyway({
      entryPoints: [path],
      outfile,
      bundle: true,
      sourcemap: 'inline',
      logLevel: 'silent',
      platform: 'node',
      format: 'esm',
      target: 'node20',
      define: SOURCE_LOCATION_DEFINES,
      conditions: FROM_SOURCES ? ['@linlab/source'] : NODE_CONDITIONS,
      plugins: [externalPackagesPlugin, sourceLocationPlugin],
      // Bundled CommonJS code needs a `require` function.
      banner: {
        js: `import { createRequire as linlabRequire } from 'node:module'; const require = linlabRequire(${JSON.stringify(path)});`,
      },
    });
    // Make stack traces point to the user's source lines.
    process.setSourceMapsEnabled(true);
    const exported = (await import(pathToFileURL(outfile).href)) as Exports;
    // A CommonJS module's exports appear as a single default export.
    const defaultExport = exported['default'];
    const hasOnlyDefaultExport =
      typeof defaultExport === 'object' &&
      defaultExport !== null &&
      Object.keys(exported).length === 1;
    return hasOnlyDefaultExport && 'system' in defaultExport
      ? (defaultExport as Exports)
      : exported;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export async function importModule(url: string): Promise<Exports> {
  if (/\.[cm]?ts$/.test(url)) return importTypeScript(fileURLToPath(url));
  return (await import(url)) as Exports;
}

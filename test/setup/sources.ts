// Compiles each source file to JavaScript once per test run. Test processes load the result instead
// of transforming the sources themselves, and it runs as fast as a production build.

import { build, transform } from 'esbuild';
import type { Plugin } from 'esbuild';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin as VitestPlugin } from 'vitest/config';

export const ROOT = resolve(import.meta.dirname, '../..');

/** The environment variable that holds the directory of the compiled sources. */
const COMPILED_SOURCES_ENV = 'LINLAB_TEST_SOURCES';

/** Each of these test modules takes the place of the product's modules that have its name. */
export const STAND_INS = ['own-program', 'default-seed'].map((name) => ({
  find: new RegExp(`^\\..*/${name}\\.ts$`),
  replacement: join(import.meta.dirname, `${name}.ts`),
}));

/** The stand-ins, and the modules that they import. */
const STAND_IN_FILES = [
  ...STAND_INS.map(({ replacement }) => replacement),
  join(import.meta.dirname, '../support/seed.ts'),
];

const standInFor = (specifier: string): string | undefined =>
  STAND_INS.find(({ find }) => find.test(specifier))?.replacement;

const isSource = (path: string): boolean =>
  /^(?:checker[\\/])?src[\\/].*\.ts$/.test(relative(ROOT, path));

/**
 * These modules need their real URL, to start a compiled worker thread, to find themselves in stack
 * traces, or to find the compiled sources.
 */
const NEEDS_REAL_URL = /[\\/](check-worker|real-io|setup[\\/]own-program)\.ts$/;

/** Gives each compiled module the `import.meta.url` of its source file. */
export const testSourcesPlugin: Plugin = {
  name: 'test-sources',
  setup(builder) {
    builder.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      if (!isSource(path) && !STAND_IN_FILES.includes(path)) return null;
      const text = readFileSync(path, 'utf8');
      if (!text.includes('import.meta.url') || NEEDS_REAL_URL.test(path))
        return { contents: text, loader: 'ts' };
      const define = { 'import.meta.url': JSON.stringify(pathToFileURL(path).href) };
      const options = { loader: 'ts', sourcefile: path, sourcemap: 'inline' } as const;
      return { contents: (await transform(text, { ...options, define })).code, loader: 'js' };
    });
  },
};

const compiledPath = (directory: string, source: string): string =>
  join(directory, relative(ROOT, source).replace(/\.ts$/, '.js'));

/** Redirects project imports to the compiled files and leaves package imports unchanged. */
const redirectImportsPlugin: Plugin = {
  name: 'file-by-file',
  setup(builder) {
    builder.onResolve({ filter: /./ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (kind === 'entry-point' || pluginData === 'resolving') return null;
      // Windows cannot import an absolute path.
      const pathTo = (source: string): string =>
        `./${relative(resolveDir, source).replaceAll(sep, '/').replace(/\.ts$/, '.js')}`;
      if (path.startsWith('.'))
        return { path: pathTo(standInFor(path) ?? resolve(resolveDir, path)), external: true };
      if (!/^(linlab|porcupine-ts|#wire)(\/|$)/.test(path)) return { path, external: true };
      const resolution = await builder.resolve(path, {
        kind,
        importer,
        resolveDir,
        pluginData: 'resolving',
      });
      return { path: pathTo(resolution.path), external: true };
    });
  },
};

export async function compileSources(directory: string): Promise<void> {
  const sources = ['src', 'checker/src'].flatMap((sourceRoot) =>
    readdirSync(join(ROOT, sourceRoot), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.d.ts'))
      .map((file) => join(ROOT, sourceRoot, file)),
  );
  await build({
    entryPoints: [...sources, ...STAND_IN_FILES],
    outdir: directory,
    outbase: ROOT,
    bundle: true,
    sourcemap: 'linked',
    sourcesContent: false,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@linlab/source'],
    plugins: [redirectImportsPlugin, testSourcesPlugin],
  });
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  process.env[COMPILED_SOURCES_ENV] = directory;
}

/** Redirects the tests' source imports to the compiled files. */
export const compiledSourcesPlugin: VitestPlugin = {
  name: 'compiled-sources',
  enforce: 'pre',
  async resolveId(path, importer, options) {
    const directory = process.env[COMPILED_SOURCES_ENV];
    if (directory === undefined) return null;
    // Most imports name a source file by its relative path, which needs no resolver.
    const file = path.startsWith('.') && importer ? resolve(importer, '..', path) : undefined;
    const resolution =
      file !== undefined && isSource(file)
        ? { id: file }
        : await this.resolve(path, importer, { ...options, skipSelf: true });
    if (resolution === null) return null;
    const isCompiled =
      isSource(resolution.id) ||
      STAND_INS.some(({ replacement }) => replacement === resolve(resolution.id));
    if (!isCompiled) return resolution;
    return {
      id: compiledPath(directory, resolution.id).replaceAll(sep, '/'),
      external: true,
    };
  },
};

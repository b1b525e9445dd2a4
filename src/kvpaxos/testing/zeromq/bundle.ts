// Bundles the worker entry point and the system's module into the single JavaScript file that every
// worker runs. The module is included because its rules are functions, which cannot be sent between
// processes. A bundle starts five times faster than the TypeScript sources.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { BuildOptions, Plugin } from 'esbuild';
import { HostError } from '../../../lab/run/system.ts';
import { buildWithRestart } from '../../../platform/esbuild.ts';
import { createCodeCache, INJECTED_NAMES, writeCompiled } from './code-cache.ts';
import { BUNDLE_DIRECTORY_PREFIX } from './control.ts';

/**
 * Locates a system for another process: the URL or absolute path of the module that exports it, and
 * the system's name.
 */
export interface SystemSource {
  readonly module: string;
  readonly name: string;
}

export interface Bundle {
  readonly file: string;
  /** Deletes the file and its directory. */
  remove(): void;
}

const MODULE_URL = import.meta.url;
const FROM_SOURCES = MODULE_URL.endsWith('.ts');
const LINLAB_ROOT = fileURLToPath(new URL('../../../', MODULE_URL));

/** The module of the built-in systems. */
const REGISTRY = new URL(`../registry.${FROM_SOURCES ? 'ts' : 'js'}`, MODULE_URL).href;

/** The package has their worker as a script, because bundling it would slow every start. */
export const PREBUILT_WORKER = 'dist/kvpaxos/testing/zeromq/worker.cjs';

function pathOf(module: string): string {
  return module.startsWith('file:') ? fileURLToPath(module) : module;
}

/**
 * An esbuild plugin that excludes native packages, which load from linlab's installation, and
 * linlab's dynamic imports, which replicas do not need.
 */
const externalsPlugin = (format: BuildOptions['format']): Plugin => ({
  name: 'outside-the-bundle',
  setup(builder) {
    const require = createRequire(MODULE_URL);
    builder.onResolve({ filter: /^(zeromq|esbuild)$/ }, ({ path }) => ({
      path: format === 'esm' ? pathToFileURL(require.resolve(path)).href : path,
      external: true,
    }));
    builder.onResolve({ filter: /^\.{1,2}\// }, ({ kind, importer, path }) =>
      kind === 'dynamic-import' && importer.startsWith(LINLAB_ROOT)
        ? { path, external: true }
        : null,
    );
  },
});

/** The entry module and entry function for each kind of worker process. */
const ROLES = {
  lockstep: ['process-main', 'serveLockstep'],
  live: ['../live/process-main', 'serveForLab'],
} as const;

type Role = keyof typeof ROLES;

function entrySource(module: string, role: Role): string {
  const [file, serve] = ROLES[role];
  const pathTo = (name: string): string =>
    JSON.stringify(fileURLToPath(new URL(`${name}.${FROM_SOURCES ? 'ts' : 'js'}`, MODULE_URL)));
  return [
    `import * as exported from ${JSON.stringify(pathOf(module))};`,
    `import { findRules } from ${pathTo('find-rules')};`,
    `import { ${serve} } from ${pathTo(file)};`,
    `${serve}(findRules(exported, ${INJECTED_NAMES.name}));`,
  ].join('\n');
}

const SCRIPT_OPTIONS: BuildOptions = {
  format: 'cjs',
  define: { 'import.meta.url': INJECTED_NAMES.url },
  supported: { 'dynamic-import': false },
  logOverride: { 'empty-import-meta': 'error', 'unsupported-dynamic-import': 'error' },
};

const MODULE_OPTIONS: BuildOptions = {
  format: 'esm',
  // Dependencies of the user's module may still call `require`.
  banner: {
    js: "import { createRequire as linlabRequire } from 'node:module'; const require = linlabRequire(import.meta.url);",
  },
};

async function buildSource(module: string, role: Role, options: BuildOptions): Promise<string> {
  const { outputFiles } = await buildWithRestart({
    ...options,
    stdin: { contents: entrySource(module, role), resolveDir: LINLAB_ROOT, loader: 'js' },
    bundle: true,
    platform: 'node',
    target: 'node20',
    write: false,
    logLevel: 'silent',
    conditions: [FROM_SOURCES ? '@linlab/source' : 'module-sync'],
    plugins: [externalsPlugin(options.format)],
  });
  return outputFiles?.[0]?.text ?? '';
}

/** Returns the text of `PREBUILT_WORKER`. */
export const buildPrebuiltWorker = (): Promise<string> =>
  buildSource(REGISTRY, 'lockstep', { ...SCRIPT_OPTIONS, minify: true });

/** Returns null if the code needs top-level `await`, `import.meta` or a computed dynamic import. */
async function scriptFor(module: string, role: Role): Promise<string | null> {
  if (!FROM_SOURCES && role === 'lockstep' && module === REGISTRY)
    return readFileSync(join(LINLAB_ROOT, '..', PREBUILT_WORKER), 'utf8');
  return buildSource(module, role, SCRIPT_OPTIONS).catch(() => null);
}

/**
 * Writes the bundle for the named system into `directory` and returns the path of its entry file.
 */
type BundleWriter = (directory: string, name: string) => string;

async function createBundleWriter(
  module: string,
  role: Role,
  scratch: string,
): Promise<BundleWriter> {
  // Unlike an ES module, a script can be precompiled.
  const script = await scriptFor(module, role);
  if (script !== null) {
    const compiled = await createCodeCache(scratch, script);
    return (directory, name) => writeCompiled(directory, script, compiled, name);
  }
  const text = await buildSource(module, role, MODULE_OPTIONS);
  return (directory, name) => {
    const file = join(directory, 'process.mjs');
    writeFileSync(file, `const ${INJECTED_NAMES.name} = ${JSON.stringify(name)};\n${text}`);
    return file;
  };
}

/**
 * Bundle writers, cached by role and module. This process also loads each module only once, so
 * caching keeps the workers and the simulator on the same code.
 */
const writers = new Map<string, BundleWriter>();

/** Bundles the worker program for a system. Rejects with a `HostError` whose code is `bundle`. */
export async function bundleProcess(
  { module, name }: SystemSource,
  role: Role = 'lockstep',
): Promise<Bundle> {
  const directory = mkdtempSync(join(tmpdir(), BUNDLE_DIRECTORY_PREFIX));
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  try {
    const write =
      writers.get(`${role} ${module}`) ?? (await createBundleWriter(module, role, directory));
    writers.set(`${role} ${module}`, write);
    return { file: write(directory, name), remove };
  } catch (error) {
    remove();
    const reason = error instanceof Error ? error.message : String(error);
    throw new HostError('bundle', `cannot bundle ${name}: ${reason}`, error);
  }
}

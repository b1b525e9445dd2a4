// Bundles the CLI programs once per test run, which saves about four seconds per process start.
// Bundled modules keep the `import.meta.url` of their source, so relative paths still resolve.

import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { withoutImpliedImports } from '../../tools/implied-imports.ts';
import { PROGRAMS_ENV } from './own-program.ts';
import { testSourcesPlugin, compileSources, ROOT, STAND_INS } from './sources.ts';

const SOURCES = join(ROOT, 'src/cli');
// The bundles must be inside the project to resolve external packages.
const CACHE = join(ROOT, 'node_modules/.cache');

/** The systems that these programs load in tests may import only these modules of the sources. */
const IMPORTED_BY_SYSTEMS = [
  'checker/src/index',
  'src/index',
  'src/kvpaxos/testing/generate/generator',
  'src/kvpaxos/testing/generate/interpret',
  'src/kvpaxos/testing/registry',
  'src/kvpaxos/testing/shrink/shrinking',
  'src/kvpaxos/testing/system',
  'src/lab/generate/generate',
  'src/lab/run/system',
  'src/lab/shrink/parts',
];

const standInsPlugin: Plugin = {
  name: 'stand-in',
  setup(builder) {
    for (const { find, replacement } of STAND_INS)
      builder.onResolve({ filter: find }, () => ({ path: replacement }));
  },
};

/**
 * Builds the programs and returns a cleanup function. Under vitest, which passes `project`, it also
 * precompiles the sources.
 */
export async function setup(project?: TestProject): Promise<() => void> {
  // Loading extra CA certificates slows every process start, and tests connect only to this
  // machine.
  delete process.env['NODE_EXTRA_CA_CERTS'];
  // A nested vitest must not add to the results of this run.
  delete process.env['LINLAB_TEST_RESULTS'];
  // A nested vitest reuses the programs of the outer run.
  if (process.env[PROGRAMS_ENV] !== undefined) return () => undefined;
  mkdirSync(CACHE, { recursive: true });
  const directory = mkdtempSync(join(CACHE, 'programs-'));
  const { outputFiles } = await build({
    entryPoints: {
      linlab: join(SOURCES, 'linlab.ts'),
      kvpaxos: join(SOURCES, 'kvpaxos.ts'),
      'check-main': join(SOURCES, 'check-main.ts'),
      'workers/worker-main': join(ROOT, 'src/runner/workers/worker-main.ts'),
      ...Object.fromEntries(IMPORTED_BY_SYSTEMS.map((name) => [name, join(ROOT, `${name}.ts`)])),
    },
    outdir: directory,
    bundle: true,
    splitting: true,
    write: false,
    // A program would parse these maps whenever it has loaded a TypeScript system.
    sourcemap: process.env['NODE_OPTIONS']?.includes('--enable-source-maps') ?? false,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    conditions: ['@linlab/source'],
    // These packages are native, loaded by name or rarely needed.
    external: ['zeromq', 'esbuild', 'tsx', 'tsx/*', 'ioredis', 'bullmq'],
    banner: {
      js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
    },
    plugins: [standInsPlugin, testSourcesPlugin],
  });
  for (const { path, text } of withoutImpliedImports(outputFiles)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  process.env[PROGRAMS_ENV] = directory;
  // In watch mode the sources change, so vitest must transform them itself.
  if (project?.vitest.config.watch === false) await compileSources(join(directory, 'sources'));
  return () => rmSync(directory, { recursive: true, force: true });
}

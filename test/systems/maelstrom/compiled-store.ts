// Precompiles the `kvpaxos` CLI for tests that start it hundreds of times.

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { createCodeCache, writeCompiled } from '../../../src/kvpaxos/testing/zeromq/code-cache.ts';
import { PROGRAMS_ENV } from '../../setup/own-program.ts';
import { testSourcesPlugin, ROOT } from '../../setup/sources.ts';

/** Returns the path of the compiled entry file. The global teardown deletes it. */
export async function compileKvpaxos(): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [join(ROOT, 'src/cli/kvpaxos.ts')],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    conditions: ['@linlab/source'],
    // The `maelstrom` command does not load these packages.
    external: ['zeromq', 'yaml', 'zod', 'hono', '@hono/node-server'],
    plugins: [testSourcesPlugin],
  });
  const text = (outputFiles[0]?.text ?? '').replace(/^#!/, '//');
  const folder = mkdtempSync(join(process.env[PROGRAMS_ENV] ?? '', 'store-'));
  return writeCompiled(folder, text, await createCodeCache(folder, text), 'kvpaxos');
}

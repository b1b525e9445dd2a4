import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { sharedFixture } from '../../../../test/support/shared-fixture.ts';

/** Compiles a program in `../fixtures`, and returns its path. */
export async function compileFixture(name: string): Promise<string> {
  const directory = await sharedFixture(name, async (target) => {
    await build({
      entryPoints: [fileURLToPath(new URL(`../fixtures/${name}.ts`, import.meta.url))],
      outfile: join(target, 'main.mjs'),
      bundle: true,
      packages: 'external',
      platform: 'node',
      format: 'esm',
    });
  });
  return join(directory, 'main.mjs');
}

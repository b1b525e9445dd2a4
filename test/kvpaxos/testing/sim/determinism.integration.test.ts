// @module-tag sampled

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { deepOnly } from '../../../support/runs.ts';
import { runFolder, SHORT_LIVED_FLAGS } from '../../../setup/own-program.ts';
import { ROOT } from '../../../setup/sources.ts';

test('generated cases have the same trace hashes in two processes', async () => {
  const [cases = '80'] = deepOnly('2000');
  // A bundle starts much faster than the sources. The simulator needs neither of the other hosts.
  const outfile = join(runFolder(), 'twice.mjs');
  await build({
    entryPoints: [join(ROOT, 'bench/twice.ts')],
    external: ['*/live-host.ts', '*/zeromq/host.ts'],
    conditions: ['@linlab/source'],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  const { stdout } = await promisify(execFile)(process.execPath, [
    ...SHORT_LIVED_FLAGS,
    outfile,
    cases,
  ]);
  expect(stdout).toContain(`${cases} of ${cases} trace hashes equal`);
});

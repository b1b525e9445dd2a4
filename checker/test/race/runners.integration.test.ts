/** Tests `race` under the node:test runner. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, expect, it } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'race-runners-'));
afterAll(() => rmSync(directory, { recursive: true }));

it('node:test reports a race as a test failure', { tags: 'search' }, async () => {
  const outfile = join(directory, 'races.test.mjs');
  await build({
    entryPoints: [fileURLToPath(new URL('fixtures/node-test.ts', import.meta.url))],
    conditions: ['@linlab/source'],
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  const args = ['--test', '--test-reporter=tap', outfile];
  // If inherited, this variable would make the child report to an enclosing test runner.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: 'utf8', env });
  expect(status).toBe(1);
  expect(stdout).toMatch(/not ok \d - a cache/);
  expect(stdout).toMatch(/not linearizable: client .'s get\("."\) returns null although put/);
  expect(stdout).toMatch(/not ok \d - a bank/);
  expect(stdout).toMatch(/^ok \d - a fixed bank/m);
});

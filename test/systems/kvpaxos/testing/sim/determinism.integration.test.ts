import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { runs } from '../../../../../checker/test/trust/runs.ts';

test('generated cases have the same trace hashes in two processes', async () => {
  const cases = String(runs(2000));
  const { stdout } = await promisify(execFile)('npm', ['run', '-s', 'bench', '--', 'twice', cases]);
  expect(stdout).toContain(`${cases} of ${cases} trace hashes equal`);
});

// Tests that a file name with leading dots is not mistaken for a path in a parent directory.

import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { parseBisect } from '../../src/schemas/output.ts';
import { missing } from '../support/prerequisites.ts';
import { newRepository } from './bisect/repository.ts';
import { createCliHarness } from './cli-harness.ts';
import { ROOT } from './child-processes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SCENARIO = join(ROOT, 'scenarios/mutants/no-dedup.json');

const systemModule = (name: string): string =>
  `import { findSystem } from '${join(ROOT, 'src/index.ts')}';
export const system = { ...findSystem('${name}'), name: 'custom' };`;

it.skipIf(missing('git'))(
  'bisect accepts the module ..x.ts but rejects ../x.ts',
  { tags: 'search' },
  async () => {
    const { folder, write, commit, clear } = newRepository();
    onTestFinished(clear);
    write('..x.ts', systemModule('kvpaxos'));
    const good = commit('correct');
    write('..x.ts', systemModule('kvpaxos:no-dedup'));
    const bad = commit('broken');
    const argv = ['bisect', SCENARIO, '--good', good, '--json', '--system'];
    const bisect = (system: string) =>
      cli.runWith({ cwd: folder, env: process.env }, ...argv, system);

    const { code, stdout } = await bisect('./..x.ts');
    expect(code, stdout).toBe(0);
    expect(parseBisect(stdout, 'stdout').first?.commit).toBe(bad);
    expect((await bisect('../x.ts')).stdout).toContain('is not in the repository');
  },
);

it('--emit-test imports a module whose name starts with a dot by a relative path', async () => {
  cli.write('.system.ts', systemModule('kvpaxos:no-dedup'));
  await cli.run(
    'replay',
    SCENARIO,
    '--host',
    'sim',
    '--system',
    './.system.ts',
    '--emit-test',
    'bug.test.ts',
  );
  expect(cli.read('bug.test.ts')).toContain('import { system } from "./.system.ts";');
});

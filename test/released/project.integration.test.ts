// Checks that the systems, saved failures and histories in a user's project still work after an
// upgrade.

import { mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../../checker/test/cli/run.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { ROOT } from '../cli/child-processes.ts';
import { raceCache } from './0.2.0/programs/race.ts';
import { loadReleasedSchemas } from './fields.ts';
import { releasesWith, unpack } from './releases.ts';
import { expectSameResult, readTranscript } from './transcript.ts';

describe.each(releasesWith('project'))('a project created with %s', (release) => {
  const cli = createCliHarness();
  afterAll(cli.clear);
  const cwd = unpack(release, 'project', cli.folder);
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(ROOT, join(cwd, 'node_modules/linlab'));
  for (const name of ['fast-check', 'porcupine-ts', 'zeromq']) {
    symlinkSync(join(ROOT, 'node_modules', name), join(cwd, 'node_modules', name));
  }
  const linlab = (args: readonly string[]) => cli.runWith({ cwd, env: process.env }, ...args);
  // The checker has no option for its working directory, so it gets absolute file names.
  const checker = (args: readonly string[]) =>
    runInProcess(args.map((arg) => (arg.includes('.') ? join(cwd, arg) : arg)));
  const readJson = (...path: string[]): unknown =>
    JSON.parse(readFileSync(join(cwd, ...path), 'utf8'));

  for (const recorded of readTranscript(cwd)) {
    const { program, args } = recorded;
    it(`gets the same result from ${program} ${args.join(' ')}`, async () => {
      const result = await (program === 'linlab' ? linlab : checker)(args);
      expectSameResult(recorded, result);
      // This compares the trace hash too, unless the system's behavior version has changed.
      if (recorded.outputs[0]?.['matchesExpected'] === true) {
        expect(JSON.parse(result.stdout)).toMatchObject({ matchesExpected: true });
      }
    });
  }

  it('writes scenarios and runs that match the released schemas', async () => {
    const command =
      'run --system ./object-system.ts --seed 1 --cases 500 --findings 1 --workers 1 --out new';
    const { code, stderr } = await linlab(command.split(' '));
    expect(code, stderr).toBe(1);
    for (const [folder, schema] of Object.entries({
      findings: 'system-scenario',
      runs: 'system-run',
    })) {
      const [name = ''] = readdirSync(join(cwd, 'new', folder));
      const validate = loadReleasedSchemas(release).get(schema);
      validate?.(readJson('new', folder, name));
      expect(validate?.errors, schema).toBeNull();
    }
  });

  it('reproduces a stored race failure without a search', async () => {
    const { again } = readJson('race-failures/cache.json') as { again: string };
    const failure = { name: 'RaceError', message: expect.stringContaining('not linearizable') };
    await expect(raceCache({ again, keep: false })).rejects.toMatchObject(failure);
    await expect(raceCache({ keep: join(cwd, 'race-failures'), runs: 0 })).rejects.toMatchObject(
      failure,
    );
  });
});

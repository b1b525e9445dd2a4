// Checks that the systems, saved failures and histories in a user's project still work after an
// upgrade.

import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '../../checker/test/cli/run.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { ROOT } from '../cli/child-processes.ts';
import { raceCache } from './0.2.0/programs/race.ts';
import { raceShop } from './0.4.0/programs/workflow.ts';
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
  // Crash points name their source files relative to the working directory of the process.
  beforeAll(() => {
    process.chdir(cwd);
    return () => process.chdir(ROOT);
  });
  const linlab = (args: readonly string[]) => cli.runWith({ cwd, env: process.env }, ...args);
  const readJson = (...path: string[]): unknown =>
    JSON.parse(readFileSync(join(cwd, ...path), 'utf8'));

  for (const recorded of readTranscript(cwd)) {
    const { program, args } = recorded;
    it(`gets the same result from ${program} ${args.join(' ')}`, async () => {
      const result = await (program === 'linlab' ? linlab : runInProcess)(args);
      expectSameResult(recorded, result);
      // This compares the trace hash too, unless the system's behavior version has changed.
      if (recorded.outputs[0]?.['matchesExpected'] === true) {
        expect(JSON.parse(result.stdout)).toMatchObject({ matchesExpected: true });
      }
      // A new behavior version must not excuse these findings from replaying exactly.
      if (args.includes('--expected')) {
        expect(JSON.parse(result.stdout)).toMatchObject({
          traceHash: recorded.outputs[0]?.['traceHash'],
        });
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

  const clusterRun = join(cwd, 'cluster/runs/01-stale-read.run.json');
  if (existsSync(clusterRun) && readFileSync(clusterRun, 'utf8').includes('"digests"')) {
    it('explains a finding from its saved evidence, without further runs', async () => {
      const command = 'replay cluster/findings/01-stale-read.json --system ./cluster-system.ts';
      const { code, stdout, stderr } = await linlab(command.split(' '));
      expect(code, stderr).toBe(1);
      expect(stdout).toMatch(/Passing run: .*\(cluster-server\.mjs:\d+\)/);
      expect(stderr).not.toContain('looking for the cause');
    });
  }

  if (existsSync(join(cwd, 'killed-plan'))) {
    it('finishes the plan of a killed campaign', async () => {
      const { code, stdout, stderr } = await linlab([
        'run',
        '--resume',
        'killed-plan',
        '--workers',
        '1',
      ]);
      expect(code, stderr).toBe(0);
      expect(stdout).not.toContain('partial pass');
      expect(readJson('killed-plan/campaign.json')).toMatchObject({
        seed: 1,
        verdicts: { violation: 0, unknown: 0 },
      });
    });
  }

  if (existsSync(join(cwd, 'race-accepted'))) {
    it('passes a race test only with the file that accepts its finding', async () => {
      await expect(raceCache({ keep: false, runs: 100 })).rejects.toThrow('not linearizable');
      await raceCache({ keep: join(cwd, 'race-accepted'), runs: 100 });
    });
  }

  for (const [name, raceWith] of Object.entries({ cache: raceCache, shop: raceShop })) {
    if (!existsSync(join(cwd, `race-failures/${name}.json`))) continue;
    it(`reproduces the stored race failure of the ${name} without a search`, async () => {
      const { again } = readJson(`race-failures/${name}.json`) as { again: string };
      const failure = { name: 'RaceError', message: expect.stringContaining('not linearizable') };
      await expect(raceWith({ again, keep: false })).rejects.toMatchObject(failure);
      await expect(raceWith({ keep: join(cwd, 'race-failures'), runs: 0 })).rejects.toMatchObject(
        failure,
      );
    });
  }
});

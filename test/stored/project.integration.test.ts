// Checks that the findings, campaigns, race failures and histories in a user's project still work
// after an upgrade.

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { runInProcess } from '../support/checker-cli.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { ROOT } from '../cli/child-processes.ts';
import { raceCache } from './programs/race.ts';
import { raceShop } from './programs/workflow.ts';
import { releasesWith, replayStringIn, unpack } from './releases.ts';
import type { RecordedCommand } from './transcript.ts';
import { expectSameResult, readTranscript } from './transcript.ts';

const PROGRAMS = join(import.meta.dirname, 'programs');

// freeze/project.sh gave the findings of secret-system.ts this value.
vi.stubEnv('STORED_TOKEN', 'only-for-this-test-4711');

const PROJECTS = ['project', 'leveldb'].flatMap((name) =>
  releasesWith(name).map((release) => [name, release] as const),
);

/** Unpacks a project, and gives it the current packages and system definitions. */
function unpackProject(release: string, name: string, destination: string): string {
  const folder = unpack(release, name, destination);
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(ROOT, join(folder, 'node_modules/linlab'));
  for (const dependency of ['fast-check', 'level', 'porcupine-ts', 'zeromq']) {
    symlinkSync(join(ROOT, 'node_modules', dependency), join(folder, 'node_modules', dependency));
  }
  // The servers stay as they are, because findings refer to their lines.
  for (const file of readdirSync(PROGRAMS).filter((each) => each.endsWith('.ts'))) {
    copyFileSync(join(PROGRAMS, file), join(folder, file));
  }
  return folder;
}

const seenCommands = new Set<string>();

/** Returns whether a command reads stored data that no earlier command has read in the same way. */
function readsNewData(folder: string, { args }: RecordedCommand): boolean {
  const [command = '', path = ''] = args;
  if (command === 'report') return true;
  if (!['check', 'page', 'recheck', 'replay'].includes(command) || path.startsWith('-'))
    return false;
  const key = JSON.stringify([args, readFileSync(join(folder, path), 'utf8')]);
  if (seenCommands.has(key)) return false;
  seenCommands.add(key);
  return true;
}

/** A stale read counts as a lost write only after late reads, which records before 0.8.0 lack. */
function withProvableAnomaly(folder: string, recorded: RecordedCommand): RecordedCommand {
  const [command, path = ''] = recorded.args;
  const [output] = recorded.outputs;
  if (command !== 'recheck' || output?.['anomaly'] !== 'lost-write') return recorded;
  if (readFileSync(join(folder, path), 'utf8').includes('"hasLateReads"')) return recorded;
  return { ...recorded, outputs: [{ ...output, anomaly: 'stale-read' }] };
}

describe.each(PROJECTS)('%s.zip of %s', (archive, release) => {
  const cli = createCliHarness();
  afterAll(cli.clear);
  const cwd = unpackProject(release, archive, cli.folder);
  // Crash points name their source files relative to the working directory of the process.
  beforeAll(() => {
    process.chdir(cwd);
    return () => process.chdir(ROOT);
  });
  const linlab = (args: readonly string[]) => cli.runWith({ cwd, env: process.env }, ...args);
  const readJson = (path: string): unknown => JSON.parse(readFileSync(join(cwd, path), 'utf8'));

  for (const recorded of readTranscript(cwd).filter((each) => readsNewData(cwd, each))) {
    const { program, args } = recorded;
    it(`gets the same result from ${program} ${args.join(' ')}`, async () => {
      const result = await (program === 'linlab' ? linlab : runInProcess)(args);
      expectSameResult(withProvableAnomaly(cwd, recorded), result);
    });
  }

  it('reads every campaign and every run record', async () => {
    const campaigns = readdirSync(cwd).filter((name) => existsSync(join(cwd, name, 'runs')));
    expect(campaigns).not.toEqual([]);
    for (const campaign of campaigns) {
      const { code, stderr } = await linlab(['watch', campaign]);
      expect(code, `${campaign}: ${stderr}`).toBe(1);
      for (const name of readdirSync(join(cwd, campaign, 'runs'))) {
        const report = await linlab(['report', join(campaign, 'runs', name), '--out', 'run.html']);
        expect(report.code, `${name}: ${report.stderr}`).toBe(0);
      }
    }
  });

  const clusterRun = join(cwd, 'cluster/runs/01-stale-read.run.json');
  if (existsSync(clusterRun) && readFileSync(clusterRun, 'utf8').includes('"digests"')) {
    it('explains a finding, and reuses its saved evidence if the trace is the same', async () => {
      const command = 'replay cluster/findings/01-stale-read.json --system ./cluster-system.ts';
      const { code, stdout, stderr } = await linlab(command.split(' '));
      expect(code, stderr).toBe(1);
      expect(stdout).toMatch(/Passing run: .*\(cluster-server\.mjs:\d+\)/);
      const { traceHash } = JSON.parse((await linlab(`${command} --json`.split(' '))).stdout);
      const isSameTrace = readFileSync(clusterRun, 'utf8').includes(traceHash);
      expect(stderr.includes('looking for the cause')).toBe(!isSameTrace);
    });
  }

  if (existsSync(join(cwd, 'killed-plan'))) {
    it('resumes a killed plan with its results', async () => {
      const interrupt = new AbortController();
      let stderr = '';
      const sink = cli.sink((text) => {
        stderr += text;
        if (text.includes('resuming after')) setTimeout(() => interrupt.abort(), 200);
      });
      const io = {
        cwd,
        env: process.env,
        stderr: sink,
        listenForInterrupt: () => interrupt.signal,
      };
      const command = 'run --resume killed-plan --workers 1';
      await cli.runWith(io, ...command.split(' '));
      const savedCases = Number(/resuming after (\d+)/.exec(stderr)?.[1]);
      expect(savedCases, stderr).toBeGreaterThan(0);
      const result = readJson('killed-plan/campaign.json') as { cases: number };
      expect(result, stderr).toMatchObject({ seed: 1, verdicts: { violation: 0 } });
      expect(result.cases).toBeGreaterThanOrEqual(savedCases);
    });

    it('finishes the plan of a killed campaign', { tags: 'search' }, async () => {
      const command = 'run --resume killed-plan --workers 1';
      const { code, stdout, stderr } = await linlab(command.split(' '));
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
      const replay = replayStringIn(join(cwd, `race-failures/${name}.json`));
      const failure = { name: 'RaceError', message: expect.stringContaining('not linearizable') };
      for (const options of [
        { replay, keep: false } as const,
        { keep: join(cwd, 'race-failures'), runs: 0 },
      ]) {
        await expect(raceWith(options)).rejects.toMatchObject(failure);
      }
    });
  }
});

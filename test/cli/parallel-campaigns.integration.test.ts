// Tests that parallel, sharded and resumed campaigns give the same result as one uninterrupted
// process.

// @module-tag sampled

import { cpSync, existsSync, mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { deepOnly, runs } from '../support/runs.ts';
import type { CampaignCounters } from '../../src/schemas/counts.ts';
import { parseCounts } from '../../src/schemas/counts.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import {
  childrenOf,
  normalizeCampaign,
  readProcFile,
  ROOT,
  spawnLinlab,
  until,
} from './child-processes.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
afterAll(cli.clear);

/** This mutant supports only the simulator, so its findings are not confirmed over ZeroMQ. */
const MUTANT = resolve(import.meta.dirname, 'fixtures/short-mutant.ts');
/** Even the smaller campaign has three batches. */
const CASES = runs(120, 70);
const CAMPAIGN = ['run', '--host', 'sim', '--seed', '11', '--cases', String(CASES), '--json'];
/** In the gate, the tests in `queue` compare shrunk findings. */
const [SHRINKING = ['--no-shrink']] = deepOnly<string[]>([]);
const MUTANT_CAMPAIGN = [...CAMPAIGN, '--system', MUTANT, ...SHRINKING];

async function runCampaign(out: string, ...argv: string[]): Promise<unknown> {
  const result = await cli.run(...argv, '--out', out);
  return normalizeCampaign(parseCampaign(result.stdout, out));
}

function tryKill(pid: number): boolean {
  try {
    return process.kill(pid, 'SIGKILL');
  } catch {
    return false;
  }
}

/** Reads a campaign's counters, which do not depend on the order in which its cases finished. */
const readCounts = (out: string): CampaignCounters =>
  parseCounts(cli.read(`${out}/counts.json`), out);

/** The cached result of the mutant campaign in one uninterrupted process. */
let cachedBaseline: Promise<unknown> | undefined;
const runBaseline = (): Promise<unknown> =>
  (cachedBaseline ??= runCampaign('whole', ...MUTANT_CAMPAIGN, '--workers', '1'));

const absolutePath = (path: string): string => join(cli.folder, path);

describe.skipIf(missing('proc'))('run --workers', () => {
  it('gives the same findings and counters with two workers as with one', async () => {
    const baseline = await runBaseline();
    const parallelOutput = await runCampaign('shared', ...MUTANT_CAMPAIGN, '--workers', '2');
    expect(parallelOutput).toEqual(baseline);
    expect(readCounts('shared')).toEqual(readCounts('whole'));
    expect(parallelOutput).toMatchObject({ cases: CASES });
    expect((parallelOutput as CampaignOutput).findings.length).toBeGreaterThan(0);
  });

  it('counts every case exactly once when workers are killed', { tags: 'search' }, async () => {
    const campaign = [...CAMPAIGN, '--cases', String(runs(120, 40))];
    const argv = [...campaign, '--workers', '2', '--out', 'killed'];
    const coordinator = spawnLinlab(cli.folder, ...argv);
    let kills = 0;
    // Kill only workers. The esbuild process that tsx starts is also a child.
    const workers = (): number[] =>
      childrenOf(coordinator.pid).filter((child) =>
        readProcFile(`${String(child)}/cmdline`).includes('worker-main'),
      );
    while (kills < 3 && coordinator.isRunning()) {
      await wait(250);
      const [victim] = workers();
      if (victim !== undefined && tryKill(victim)) kills++;
    }
    expect(await coordinator.ended).toBe(0);
    expect(kills).toBeGreaterThan(0);
    const baseline = await runCampaign('undisturbed', ...campaign, '--workers', '1');
    expect(normalizeCampaign(parseCampaign(coordinator.stdout(), 'stdout'))).toEqual(baseline);
  });

  it(
    'finds a bug in a server when each worker starts its own nodes',
    { tags: 'search' },
    async () => {
      const system = resolve(import.meta.dirname, '../../examples/hasty-store.ts');
      const limits = ['--faults', 'crash', '--cases', '500', '--findings', '1'];
      const flags = ['--system', system, ...limits, '--workers', '2', '--no-shrink', '--json'];
      const { code, stdout } = await cli.run('run', ...flags, '--out', 'side-by-side');
      expect(code).toBe(1);
      expect(parseCampaign(stdout, 'stdout').findings).toHaveLength(1);
    },
  );

  it('rejects multiple workers for kvpaxos on the ZeroMQ host', async () => {
    const result = await cli.run('run', '--host', 'zeromq', '--workers', '2', '--cases', '1');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('--workers must be 1 for this system on the zeromq host');
  });
});

describe('sharded campaigns', () => {
  it('merging all shards gives the same result as an unsharded campaign', async () => {
    const baseline = await runBaseline();
    for (const shard of ['1/3', '2/3', '3/3']) {
      await cli.run(...MUTANT_CAMPAIGN, '--shard', shard, '--out', `part-${shard.slice(0, 1)}`);
    }
    const shards = ['part-3', 'part-1', 'part-2'];
    const mergedOutput = await runCampaign('merged', 'merge', ...shards, '--json');
    expect(mergedOutput).toEqual(baseline);
    expect(readCounts('merged')).toEqual(readCounts('whole'));
    expect(existsSync(absolutePath('merged/report.html'))).toBe(true);
  });

  it('merge names a missing shard and exits with code 2', async () => {
    const argv = ['run', '--host', 'sim', '--seed', '3', '--cases', '10', '--shard', '2/2'];
    await cli.run(...argv, '--out', 'second');
    const result = await cli.run('merge', 'second', '--out', 'halved');
    expect(result.code).toBe(2);
    expect(result.stderr).toContain('missing: shard 1 of 2');
    expect(result.stdout).toContain('5 cases');
    // A full disk can cost a campaign its counts.json.
    rmSync(absolutePath('second/counts.json'));
    const withoutCounts = await cli.run('merge', 'second', '--out', 'uncounted');
    expect(withoutCounts.stdout).toContain('5 cases');
  });

  it('merge rejects directories that are not distinct shards of one campaign', async () => {
    const argv = ['run', '--host', 'sim', '--cases', '4'];
    await cli.run(...argv, '--seed', '3', '--shard', '1/2', '--out', 'three');
    await cli.run(...argv, '--seed', '4', '--shard', '2/2', '--out', 'four');
    await cli.run(...argv, '--seed', '3', '--shard', '2/3', '--out', 'third');
    await cli.run(...argv, '--seed', '3', '--out', 'all');
    const pct = ['--strategy', 'pct'];
    await cli.run(...argv, '--seed', '3', '--shard', '2/2', ...pct, '--out', 'pct');
    const invalidMerges = [
      [['three', 'four'], 'belong to different campaigns: seed'],
      [['three', 'three'], 'are both shard 1'],
      [['three', 'third'], 'with 3 shards, but the first directory belongs to a campaign with 2'],
      [['three', 'pct'], 'belong to different campaigns: --strategy pct versus none'],
      [['all'], 'is not a shard'],
      [['nowhere'], 'cannot read nowhere/campaign.json'],
    ] as const;
    for (const [folders, reason] of invalidMerges) {
      const result = await cli.run('merge', ...folders, '--out', 'refused');
      expect(result.code).toBe(254);
      expect(result.stderr).toContain(reason);
    }
  });

  it('rejects invalid --shard values', async () => {
    for (const shard of ['0/2', '3/2', 'half', '1/0', '1']) {
      const result = await cli.run('run', '--shard', shard);
      expect(result.code).toBe(254);
      expect(result.stderr).toContain('--shard');
    }
  });
});

describe('run --resume', () => {
  it('resuming a killed campaign gives the same result as an uninterrupted one', async () => {
    const argv = [...MUTANT_CAMPAIGN, '--workers', '1', '--out', 'cut'];
    const child = spawnLinlab(cli.folder, ...argv);
    await until(() => existsSync(absolutePath('cut/progress.json')) || !child.isRunning());
    child.kill('SIGKILL');
    await child.ended;
    expect(existsSync(absolutePath('cut/campaign.json'))).toBe(false);
    const resumeResult = await cli.run('run', '--resume', 'cut', '--json');
    expect(normalizeCampaign(parseCampaign(resumeResult.stdout, 'stdout'))).toEqual(
      await runBaseline(),
    );
    expect(existsSync(absolutePath('cut/progress.json'))).toBe(false);
  });

  it('resumes an interrupted campaign, but rejects a new --seed or a completed campaign', async () => {
    const stop = new AbortController();
    const interrupt = { listenForInterrupt: () => stop.signal };
    const system = resolve(import.meta.dirname, 'fixtures/short-cases.ts');
    const flags = ['--system', system, '--workers', '1', '--out', 'stopped'];
    const running = cli.runWith(interrupt, ...CAMPAIGN, ...flags);
    // The exact delay does not matter: progress is saved even before the first case.
    await wait(50);
    stop.abort();
    const result = await running;
    expect(result.code).toBe(130);
    expect(result.stderr).toContain('resume with: npx linlab run --resume stopped');
    const completedCases = parseCampaign(result.stdout, 'stdout').cases;
    expect(completedCases).toBeLessThan(CASES);
    const resumeResult = await cli.run('run', '--resume', 'stopped', '--json');
    expect(resumeResult.code).toBe(0);
    expect(parseCampaign(resumeResult.stdout, 'stdout').cases).toBe(CASES);
    const withSeed = await cli.run('run', '--resume', 'stopped', '--seed', '5');
    expect(withSeed.code).toBe(254);
    expect(withSeed.stderr).toContain('--seed');
    const afterCompletion = await cli.run('run', '--resume', 'stopped');
    expect(afterCompletion.code).toBe(254);
    expect(afterCompletion.stderr).toContain('completed campaigns have no checkpoint');
  });
});

/** Copies saved scenarios into a new directory, and returns its name. */
function corpusOf(directory: string, ...names: string[]): string {
  for (const file of names.map((name) => `${directory}/${name}.json`))
    cpSync(join(ROOT, 'scenarios', file), absolutePath(file));
  return directory;
}

describe('run --corpus and --findings', () => {
  it('runs the corpus and fails if any of its scenarios fails', async () => {
    const corpus = corpusOf('found', 'gap-below-decided', 'lease-after-restart');
    const argv = ['run', '--host', 'sim', '--seed', '3', '--cases', '4', '--corpus', corpus];
    const passingResult = await cli.run(...argv, '--out', 'sound');
    expect(passingResult.code).toBe(0);
    expect(passingResult.stdout).toMatch(/corpus: \d+ scenarios, none failed/);
    // Four generated cases do not expose this mutant, so only the corpus fails.
    const mutantFlags = ['--system', 'kvpaxos:lease-forgotten'];
    const mutants = [
      '--corpus',
      corpusOf('mutants', 'lease-forgotten', 'no-dedup'),
      '--exact',
      ...mutantFlags,
    ];
    const failingResult = await cli.run(
      ...argv.slice(0, -2),
      ...mutants,
      '--out',
      'known',
      '--json',
    );
    expect(failingResult.code).toBe(1);
    const { corpus: corpusResults = [], verdicts } = parseCampaign(failingResult.stdout, 'stdout');
    expect(verdicts.violation).toBe(0);
    const failing = corpusResults.filter(({ verdict }) => verdict === 'violation');
    expect(failing.map(({ scenario }) => scenario.split('/').at(-1))).toContain(
      'lease-forgotten.json',
    );
    expect(cli.read('known/junit.xml')).toContain('the corpus scenario fails again');
    const html = cli.read('known/report.html');
    expect(html).toMatch(/\d+ of \d+ corpus scenarios fail/);
  });

  it('rejects a missing or empty corpus directory', async () => {
    for (const folder of ['nowhere', 'parts-of-nothing']) {
      if (folder !== 'nowhere') mkdirSync(absolutePath(folder));
      const result = await cli.run('run', '--host', 'sim', '--cases', '1', '--corpus', folder);
      expect(result.code).toBe(254);
      expect(result.stderr).toContain(folder);
    }
  });

  it('stops when the --findings limit is reached', async () => {
    const result = await cli.run(
      ...MUTANT_CAMPAIGN,
      '--findings',
      '1',
      '--workers',
      '1',
      '--out',
      'one',
    );
    const { findings, cases } = parseCampaign(result.stdout, 'stdout');
    expect(result.code).toBe(1);
    expect(findings.length).toBe(1);
    expect(cases).toBeLessThan(CASES);
  });
});

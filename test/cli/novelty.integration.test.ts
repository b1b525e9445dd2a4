// Tests the `novelty` strategy, which derives cases from the coverage of earlier cases. The results
// must not depend on the number of workers or on a crash and resume.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';
import { normalizeCampaign, spawnLinlab, until } from './child-processes.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const MUTANT = resolve(import.meta.dirname, 'fixtures/short-mutant.ts');
/**
 * Coverage feedback starts after the first epoch of 256 cases, so the campaign must be longer than
 * that.
 */
const CASES = 290;
const RUN = ['run', '--host', 'sim', '--system', MUTANT, '--seed', '5'];
const NOVELTY = [...RUN, '--strategy', 'novelty', '--cases', String(CASES)];

const absolutePath = (path: string): string => join(cli.folder, path);
const readCounts = (folder: string): unknown => JSON.parse(cli.read(join(folder, 'counts.json')));

async function runCampaign(out: string, ...argv: string[]): Promise<CampaignOutput> {
  const { stdout } = await cli.run(...argv, '--out', out, '--json');
  return normalizeCampaign(parseCampaign(stdout, out));
}

describe('run --strategy novelty', () => {
  const baselineRun = cli.run(...NOVELTY, '--workers', '1', '--out', 'alone');
  const baseline = baselineRun.then(() =>
    normalizeCampaign(parseCampaign(cli.read('alone/campaign.json'), 'alone')),
  );

  it('generates cases from coverage feedback and finds the bug', async () => {
    expect((await baseline).mix?.strategies['novelty']).toBeGreaterThan(0);
    expect((await baseline).findings.length).toBeGreaterThan(0);
  });

  it('gives the same result with two workers as with one', async () => {
    expect(await runCampaign('shared', ...NOVELTY, '--workers', '2')).toEqual(await baseline);
    expect(readCounts('shared')).toEqual(readCounts('alone'));
  });

  it('gives the same result when killed and resumed with a different number of workers', async () => {
    const child = spawnLinlab(cli.folder, ...NOVELTY, '--workers', '1', '--out', 'cut');
    await until(() => existsSync(absolutePath('cut/progress.json')) || !child.isRunning());
    child.kill('SIGKILL');
    await child.ended;
    expect(existsSync(absolutePath('cut/campaign.json'))).toBe(false);
    const resumeResult = await cli.run('run', '--resume', 'cut', '--workers', '2', '--json');
    expect(normalizeCampaign(parseCampaign(resumeResult.stdout, 'stdout'))).toEqual(await baseline);
    expect(readCounts('cut')).toEqual(readCounts('alone'));
  });

  // Each shard must run more than 256 cases (one epoch) before coverage feedback starts.
  it('merges the statistics of shards that each use their own coverage feedback', async () => {
    const system = resolve(import.meta.dirname, 'fixtures/short-cases.ts');
    const argv = [
      ...RUN,
      '--system',
      system,
      '--strategy',
      'scenes,novelty',
      '--cases',
      String(2 * CASES),
    ];
    const shards = ['1/2', '2/2'];
    const shardOutputs = [];
    for (const [index, shard] of shards.entries()) {
      shardOutputs.push(await runCampaign(`part-${String(index)}`, ...argv, '--shard', shard));
    }
    const mergedOutput = await runCampaign('merged', 'merge', 'part-0', 'part-1', '--json');
    expect(mergedOutput.cases).toBe(2 * CASES);
    const noveltyCounts = shardOutputs.map(({ mix }) => mix?.strategies['novelty'] ?? 0);
    expect(Math.min(...noveltyCounts)).toBeGreaterThan(0);
    expect(mergedOutput.mix?.strategies['novelty']).toBe(
      noveltyCounts.reduce((sum, count) => sum + count, 0),
    );
    const newCoverageCounts = Object.values(mergedOutput.discovery?.paid ?? {});
    const { states, firstSeen } = readCounts('merged') as Record<string, object>;
    const totalCoverage = Object.keys(states ?? {}).length + Object.keys(firstSeen ?? {}).length;
    expect(newCoverageCounts.reduce((sum, count) => sum + count, 0)).toBe(totalCoverage);
  });

  it("prints each strategy's share of cases and new coverage, and the rerun command", async () => {
    const { stdout } = await baselineRun;
    const line = /share of cases and new coverage by strategy: (.*)/.exec(stdout)?.[1];
    expect(line).toMatch(/novelty \d+ % \(\d+ new\)/);
    expect(stdout).toContain('--strategy novelty');
    expect(cli.read('alone/report.html')).toContain('New: the number of abstract states');
  });

  it('rejects the novelty strategy on the live host', async () => {
    const result = await cli.run('run', '--host', 'live', '--strategy', 'novelty', '--cases', '1');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('needs internal states, which the live host cannot observe');
  });
});

describe('saved state of the novelty strategy', () => {
  it('--resume rejects a checkpoint with invalid novelty state', async () => {
    const stop = new AbortController();
    stop.abort();
    const interrupt = { listenForInterrupt: () => stop.signal };
    await cli.runWith(interrupt, ...NOVELTY, '--out', 'changed');
    const progress = absolutePath('changed/progress.json');
    const file = JSON.parse(readFileSync(progress, 'utf8')) as Record<string, unknown>;
    writeFileSync(progress, JSON.stringify({ ...file, knowledge: { corpus: [] } }));
    const result = await cli.run('run', '--resume', 'changed');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('knowledge.lately');
  });
});

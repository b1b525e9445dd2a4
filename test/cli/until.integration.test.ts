// Tests the stop conditions of --until and how the stop reason is reported.

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseDurationSeconds } from '../../src/cli/arguments/until.ts';
import type { CampaignOutput } from '../../src/schemas/output.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const MUTANT = resolve(import.meta.dirname, 'fixtures/simulated-only.ts');
const SHORT_CASES = resolve(import.meta.dirname, 'fixtures/short-cases.ts');
const SIM = ['run', '--host', 'sim', '--seed', '5'];

async function runCampaign(out: string, ...argv: string[]): Promise<CampaignOutput> {
  const result = await cli.run(...SIM, ...argv, '--out', out, '--json');
  return parseCampaign(result.stdout, out);
}

/** Removes timings and paths, so that the outputs of two campaigns can be compared. */
function normalizeCampaign({
  casesPerSecond: _rate,
  realSeconds: _time,
  out: _out,
  ...rest
}: CampaignOutput): unknown {
  return rest;
}

describe('--until', () => {
  it('stops at the lowest of several case limits', async () => {
    const output = await runCampaign('cases', '--until', '9cases,1h', '--until', '7cases');
    expect(output.cases).toBe(7);
    expect(output.ended).toEqual({ kind: 'cases' });
    expect((await runCampaign('less', '--until', '7cases', '--cases', '3')).cases).toBe(3);
  });

  it('stops at a time limit', async () => {
    const output = await runCampaign('time', '--until', '0.2s');
    expect(output.ended).toEqual({ kind: 'time' });
  });

  it('stops at a limit on findings', async () => {
    const argv = ['--system', MUTANT, '--until', '1finding', '--cases', '5000', '--workers', '1'];
    const output = await runCampaign('findings', ...argv, '--no-shrink');
    expect(output.findings.length).toBe(1);
    expect(output.cases).toBeLessThan(5000);
    expect(output.ended).toEqual({ kind: 'findings' });
  });

  it('shows the stop reason in the terminal and in the report', async () => {
    const argv = ['--system', SHORT_CASES, '--until', 'plateau:30', '--out', 'text-output'];
    const { stdout } = await cli.run(...SIM, ...argv, '--workers', '1');
    const stopReason = /ended: (the last 30 cases after case \d+ found no new coverage)/.exec(
      stdout,
    )?.[1];
    expect(stopReason).toBeDefined();
    expect(cli.read('text-output/report.html')).toContain(stopReason);
  });
});

describe('--until plateau', () => {
  const PLATEAU = ['--system', SHORT_CASES, '--until', 'plateau:25'];
  const PERCENTAGE = ['--system', SHORT_CASES, '--until', 'plateau:8%,5000cases'];

  it('stops at the same case with two workers as with one', { tags: 'search' }, async () => {
    const baseline = await runCampaign('alone', ...PLATEAU, '--workers', '1');
    const parallelOutput = await runCampaign('shared', ...PLATEAU, '--workers', '2');
    expect(normalizeCampaign(parallelOutput)).toEqual(normalizeCampaign(baseline));
    const { ended, cases } = baseline;
    if (ended?.kind !== 'plateau') expect.fail('expected the campaign to stop at a plateau');
    expect(cases).toBe((ended.lastNews ?? -1) + 1 + 25);
  });

  it('keeps the plateau condition when an interrupted campaign is resumed', async () => {
    const stop = new AbortController();
    stop.abort();
    const argv = [...SIM, ...PLATEAU, '--workers', '1', '--out', 'cut', '--json'];
    const interruptedResult = await cli.runWith({ listenForInterrupt: () => stop.signal }, ...argv);
    expect(interruptedResult.code).toBe(130);
    expect(parseCampaign(interruptedResult.stdout, 'cut').ended).toEqual({ kind: 'interrupt' });
    const resumeResult = await cli.run('run', '--resume', 'cut', '--workers', '1', '--json');
    expect(parseCampaign(resumeResult.stdout, 'cut').ended).toMatchObject({ kind: 'plateau' });
    expect(existsSync(join(cli.folder, 'cut/progress.json'))).toBe(false);
  });

  it(
    'stops when the probability of new coverage falls below the given percentage',
    { tags: 'search' },
    async () => {
      const { ended, cases, discovery } = await runCampaign(
        'flat',
        ...PERCENTAGE,
        '--workers',
        '1',
      );
      if (ended?.kind !== 'plateau') expect.fail('expected the campaign to stop at a plateau');
      expect(ended.chance).toBeLessThan(0.08);
      expect(cases % 256).toBe(0);
      expect(discovery?.states?.chance).toBeLessThan(0.08);
      expect(cli.read('flat/report.html')).toMatch(
        /the probability of new coverage in the next case fell to [\d.]+ %/,
      );
    },
  );

  it('reaches a percentage at the same case with two workers', { tags: 'search' }, async () => {
    const baseline = await runCampaign('flat-alone', ...PERCENTAGE, '--workers', '1');
    const parallelOutput = await runCampaign('flat-shared', ...PERCENTAGE, '--workers', '2');
    expect(normalizeCampaign(parallelOutput)).toEqual(normalizeCampaign(baseline));
  });

  it(
    'continues while there are too few cases to show that the probability of new coverage is below 1%',
    { tags: 'search' },
    async () => {
      const output = await runCampaign(
        'early',
        '--system',
        SHORT_CASES,
        '--until',
        'plateau:1%,300cases',
      );
      expect(output.ended).toEqual({ kind: 'cases' });
    },
  );

  it('rejects a plateau condition with --shard', async () => {
    const result = await cli.run(...SIM, '--until', 'plateau:5', '--shard', '1/2');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('--until cannot detect a plateau with --shard');
    const percentageResult = await cli.run(...SIM, '--until', 'plateau:5%', '--shard', '1/2');
    expect(percentageResult.code).toBe(254);
  });
});

describe('parseDurationSeconds', () => {
  it.each([
    ['90s', 90],
    ['1.5h', 5400],
    ['10m', 600],
    ['2d', 172_800],
    ['0m', null],
    ['10', null],
    ['10ms', null],
  ])('parses %s as %s', (text, seconds) => {
    expect(parseDurationSeconds(text)).toBe(seconds);
  });
});

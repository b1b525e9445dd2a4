// Tests `linlab watch` and the live.json status file for running, finished, failed and killed
// campaigns.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from 'vitest';
import { campaignStatus } from '../../src/runner/campaign/status.ts';
import { isAlive } from '../../src/runner/campaign/status.ts';
import type { LiveOutput, WatchOutput } from '../../src/schemas/live.ts';
import { parseLive, parseWatch } from '../../src/schemas/live.ts';
import { createCliHarness } from './cli-harness.ts';
import type { ProcessHandle } from './child-processes.ts';
import { spawnLinlab, until } from './child-processes.ts';
import { startRedis } from './queue/redis.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
const children = new Set<ProcessHandle>();
afterEach(async () => {
  for (const child of children) child.kill('SIGKILL');
  for (const child of children) await child.ended;
  children.clear();
});
afterAll(cli.clear);

/** This system fails in almost every case. */
const SYSTEM = resolve(import.meta.dirname, 'fixtures/paced-counter.ts');
const CAMPAIGN = ['run', '--system', SYSTEM, '--host', 'sim', '--seed', '11', '--no-shrink'];

function start(...argv: string[]): ProcessHandle {
  const child = spawnLinlab(cli.folder, ...argv);
  children.add(child);
  return child;
}

const readLiveFile = (folder: string): LiveOutput =>
  parseLive(cli.read(`${folder}/live.json`), folder);
const hasLiveFile = (folder: string): boolean => existsSync(join(cli.folder, folder, 'live.json'));

const parseUpdates = (text: string): WatchOutput[] =>
  text
    .split('\n')
    .slice(0, -1)
    .map((line) => parseWatch(line, 'stdout'));

describe.skipIf(missing('proc'))('live.json', () => {
  it('a campaign writes its progress to live.json and deletes the file when it finishes', async () => {
    const campaign = start(...CAMPAIGN, '--cases', '40', '--workers', '1', '--out', 'short');
    await until(() => hasLiveFile('short') || !campaign.isRunning());
    const first = readLiveFile('short');
    expect(first).toMatchObject({ system: 'counting', host: 'sim', seed: 11 });
    expect(first.process.pid).toBe(campaign.pid);
    await until(() => !hasLiveFile('short') || readLiveFile('short').findings.length > 0);
    const later = readLiveFile('short');
    expect(later.progress.cases).toBeGreaterThan(0);
    expect(later.progress.casesMax).toBe(40);
    expect(later.findings[0]).toMatchObject({
      signature: 'non-linearizable',
      firstCase: expect.any(Number),
    });
    expect(Date.parse(later.updatedAt)).toBeGreaterThan(Date.parse(first.updatedAt));
    expect(await campaign.ended).toBe(1);
    expect(hasLiveFile('short')).toBe(false);
    expect(campaignStatus(join(cli.folder, 'short')).kind).toBe('ended');
  });

  it('the coordinator of a Redis campaign writes live.json', { tags: 'search' }, async () => {
    const redis = await startRedis();
    try {
      const backendFlags = ['--cases', '30', '--backend', redis.url, '--out', 'queued', '--json'];
      const coordinator = start(...CAMPAIGN, ...backendFlags);
      await until(() => hasLiveFile('queued') || !coordinator.isRunning());
      // The coordinator updates the file even before any worker has started.
      const { updatedAt } = readLiveFile('queued');
      await until(() => readLiveFile('queued').updatedAt !== updatedAt);
      expect(readLiveFile('queued').progress.cases).toBe(0);
      expect(readLiveFile('queued').process.pid).toBe(coordinator.pid);
      const pendingWatch = cli.run('watch', 'queued', '--json');
      start('worker', '--backend', redis.url, '--workers', '1');
      const watchResult = await pendingWatch;
      expect([await coordinator.ended, watchResult.code]).toEqual([1, 1]);
      expect(parseUpdates(watchResult.stdout).at(-1)?.campaign?.cases).toBe(30);
    } finally {
      await redis.stop();
    }
  });

  it('detects a dead local campaign by its process start time, and a dead remote one by the age of its last update', () => {
    const progress = {
      cases: 0,
      casesMax: 1,
      seconds: 0,
      secondsMax: null,
      findings: 0,
      marks: 0,
      states: 0,
      chanceOfNew: null,
    };
    const verdicts = { linearizable: 0, holds: 0, violation: 0, unknown: 0 };
    const timestamp = '2026-01-01T00:00:00.000Z';
    const live: LiveOutput = {
      format: 'linlab/live@1',
      id: 'x',
      system: 'kvpaxos',
      host: 'sim',
      seed: 1,
      startedAt: timestamp,
      updatedAt: timestamp,
      secondsLeft: null,
      marksMax: 0,
      findings: [],
      unknowns: [],
      process: { pid: process.pid, since: null, machine: 'elsewhere' },
      progress: { ...progress, phase: 'running', casesPerSecond: 0, virtualSeconds: 0, verdicts },
      failed: null,
    };
    const timestampMs = Date.parse(timestamp);
    expect(isAlive(live, timestampMs + 59_000)).toBe(true);
    expect(isAlive(live, timestampMs + 61_000)).toBe(false);
    mkdirSync(join(cli.folder, 'mine'));
    const statusForStartTime = (since: number | null): string => {
      const machine = readFileSync('/proc/sys/kernel/hostname', 'utf8').trim();
      const localStatus = { ...live, process: { pid: process.pid, since, machine } };
      writeFileSync(join(cli.folder, 'mine/live.json'), JSON.stringify(localStatus));
      return campaignStatus(join(cli.folder, 'mine')).kind;
    };
    expect(statusForStartTime(null)).toBe('running');
    expect(statusForStartTime(1)).toBe('died');
  });
});

describe('watch', () => {
  it("shows a running campaign's findings and exits with the campaign's exit code", async () => {
    const campaign = start(...CAMPAIGN, '--cases', '60', '--workers', '1', '--out', 'run');
    await until(() => hasLiveFile('run') || !campaign.isRunning());
    const [textResult, jsonResult] = await Promise.all([
      cli.run('watch', 'run'),
      cli.run('watch', 'run', '--json'),
    ]);
    expect([await campaign.ended, textResult.code, jsonResult.code]).toEqual([1, 1, 1]);
    expect(textResult.stderr).toContain('counting on sim, seed 11\n');
    expect(textResult.stderr).toMatch(
      /found non-linearizable in case \d+: run\/findings\/01-non-linearizable\.json\n/,
    );
    expect(textResult.stdout).toMatch(/✗ counting on sim: .* violations?, .*; 1 finding\n/);
    expect(textResult.stdout).toContain('report: run/report.html\n');
    const updates = parseUpdates(jsonResult.stdout);
    expect(updates.length).toBeGreaterThan(2);
    expect(updates.slice(0, -1).map(({ state, exitCode }) => [state, exitCode])).toEqual(
      updates.slice(0, -1).map(() => ['running', null]),
    );
    const cases = updates.map(({ live }) => live?.progress.cases ?? Infinity);
    expect(cases).toEqual([...cases].sort((left, right) => left - right));
    expect(updates.at(-1)).toMatchObject({ state: 'ended', exitCode: 1, live: null });
    expect(updates.at(-1)?.campaign?.cases).toBe(60);
  });

  it('reports that a killed campaign died and prints the resume command', async () => {
    const campaign = start(...CAMPAIGN, '--cases', '100000', '--workers', '1', '--out', 'dead');
    await until(() => hasLiveFile('dead') || !campaign.isRunning());
    const pendingWatch = cli.run('watch', 'dead', '--json');
    // The campaign can be resumed once progress.json exists.
    const canResume = (): boolean => existsSync(join(cli.folder, 'dead/progress.json'));
    await until(() => readLiveFile('dead').findings.length > 0 && canResume());
    campaign.kill('SIGKILL');
    const watchResult = await pendingWatch;
    expect(watchResult.code).toBe(2);
    const updates = parseUpdates(watchResult.stdout);
    expect(updates[0]?.state).toBe('running');
    expect(updates.at(-1)).toMatchObject({ state: 'died', exitCode: 2, campaign: null });
    await campaign.ended;
    const textResult = await cli.run('watch', 'dead');
    expect(textResult.code).toBe(2);
    expect(textResult.stdout).toContain(`process ${String(campaign.pid)} on `);
    expect(textResult.stdout).toContain('resume with: npx linlab run --resume dead');
    expect(textResult.stderr).toMatch(/found non-linearizable in case \d/);
  });

  it('reports an interrupted campaign and follows it after it is resumed', async () => {
    const stop = new AbortController();
    stop.abort();
    const interrupt = { listenForInterrupt: () => stop.signal };
    await cli.runWith(interrupt, ...CAMPAIGN, '--cases', '30', '--workers', '1', '--out', 'cut');
    const textResult = await cli.run('watch', 'cut');
    expect(textResult.code).toBe(130);
    expect(textResult.stdout).toContain('the campaign was interrupted; resume with');
    const campaign = start('run', '--resume', 'cut');
    await until(() => hasLiveFile('cut') || !campaign.isRunning());
    expect((await cli.run('watch', 'cut')).code).toBe(1);
  });

  it('prints the error that stopped a campaign', async () => {
    mkdirSync(join(cli.folder, 'failed/junit.xml.linlab-part'), { recursive: true });
    const failed = await cli.run('run', '--host', 'sim', '--cases', '1', '--out', 'failed');
    const textResult = await cli.run('watch', 'failed');
    expect([failed.code, textResult.code]).toEqual([255, 255]);
    expect(textResult.stdout).toContain('the campaign has failed: cannot write failed/junit.xml');
    const [line] = parseUpdates((await cli.run('watch', 'failed', '--json')).stdout);
    expect(line).toMatchObject({ state: 'failed', exitCode: 255 });
  });

  it('exits on SIGINT and leaves the campaign running', async () => {
    const campaign = start(...CAMPAIGN, '--cases', '100000', '--workers', '1', '--out', 'on');
    await until(() => hasLiveFile('on') || !campaign.isRunning());
    const watcher = start('watch', 'on');
    await until(() => watcher.stderr().includes('seed 11'));
    watcher.kill('SIGINT');
    expect(await watcher.ended).toBe(130);
    expect(watcher.stderr()).toContain('the campaign keeps running');
    expect(campaign.isRunning()).toBe(true);
  });

  it('rejects an empty directory, a missing directory and an invalid live.json', async () => {
    mkdirSync(join(cli.folder, 'empty'));
    const empty = await cli.run('watch', 'empty');
    expect(empty.code).toBe(254);
    expect(empty.stderr).toContain('there is no campaign in empty');
    expect((await cli.run('watch', 'nowhere')).code).toBe(254);
    writeFileSync(join(cli.folder, 'empty/live.json'), '{}');
    const damaged = await cli.run('watch', 'empty');
    expect(damaged.code).toBe(254);
    expect(damaged.stderr).toContain('live.json');
  });
});

// Tests --record-status, which records the commits on which each corpus scenario passed or failed.

import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseCampaign, parseCorpusFolder } from '../../src/schemas/output.ts';
import type { StatusOutput } from '../../src/schemas/output.ts';
import { newRepository } from './bisect/repository.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';
import { missing } from '../support/prerequisites.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const cli = createCliHarness();
const repository = newRepository();
afterAll(cli.clear);
afterAll(repository.clear);

const runInRepository = (...argv: string[]): Promise<CliResult> =>
  cli.runWith({ cwd: repository.folder, env: process.env }, ...argv);
const RUN = [
  'run',
  '--host',
  'sim',
  '--cases',
  '1',
  '--seed',
  '1',
  '--corpus',
  'corpus',
  '--exact',
];
const MUTANT = ['--system', 'kvpaxos:no-dedup'];
const file = join(repository.folder, 'corpus/status.jsonl');

async function statusOf(system: string): Promise<StatusOutput | undefined> {
  const { stdout } = await runInRepository('corpus', 'corpus', '--json');
  const [scenario] = parseCorpusFolder(stdout, 'stdout').scenarios;
  return scenario?.status.find((status) => status.system === system);
}

describe.skipIf(missing('git'))('corpus status', () => {
  const commits: string[] = [];
  beforeAll(() => {
    const name = 'scenarios/mutants/no-dedup.json';
    mkdirSync(join(repository.folder, 'corpus'));
    repository.write('corpus/no-dedup.json', readFileSync(join(ROOT, name), 'utf8'));
    repository.write('.gitignore', 'reports\n');
    commits.push(repository.commit('first'));
  });

  it('does not write status.jsonl without --record-status', async () => {
    const result = await runInRepository(...RUN, '--json');
    expect(parseCampaign(result.stdout, 'stdout').corpus?.[0]?.status).toBeUndefined();
    expect(existsSync(file)).toBe(false);
    expect((await runInRepository('corpus', 'corpus')).stdout).toBe(
      'no-dedup.json: no status recorded\n',
    );
  });

  it("records a scenario's first and last failing commit and the number of passes since", async () => {
    const record = (...argv: string[]): Promise<CliResult> =>
      runInRepository(...RUN, ...argv, '--record-status', '--json');
    expect((await record(...MUTANT)).code).toBe(1);
    commits.push(repository.commit('second'));
    await record(...MUTANT);
    // Repeating a result on the same commit must not add a line.
    await record(...MUTANT);
    await record('--system', 'kvpaxos');
    const lines = readFileSync(file, 'utf8').trim().split('\n');
    expect(lines).toHaveLength(3);
    expect(await statusOf('kvpaxos:no-dedup')).toMatchObject({
      firstSeen: { commit: commits[0], changed: false },
      lastReproduced: { commit: commits[1], changed: false },
      passesSince: 0,
    });
    const passingStatus = { firstSeen: null, lastReproduced: null, passesSince: 1 };
    expect(await statusOf('kvpaxos')).toMatchObject(passingStatus);
    expect(readdirSync(join(repository.folder, 'corpus'))).toHaveLength(2);
  });

  it('counts passes after the last failure and flags uncommitted changes', async () => {
    const before = readFileSync(file, 'utf8');
    const fixed = before.split('\n').find((line) => line.includes('"system":"kvpaxos"'));
    const later = fixed?.replace('"kvpaxos"', '"kvpaxos:no-dedup"').replace('"at":"2', '"at":"3');
    repository.write('corpus/status.jsonl', `${later ?? ''}\n${before}`);
    expect(await statusOf('kvpaxos:no-dedup')).toMatchObject({ passesSince: 1 });
    repository.write('corpus/status.jsonl', before);
    repository.write('.gitignore', 'reports\nmore\n');
    await runInRepository(...RUN, '--record-status');
    expect(await statusOf('kvpaxos')).toMatchObject({ last: { changed: true } });
  });

  it("shows the first failing commit in the campaign's output and report", async () => {
    const result = await runInRepository(...RUN, ...MUTANT, '--out', 'reports/text-output');
    const firstSeenText = `first seen at ${(commits[0] ?? '').slice(0, 10)}, `;
    expect(result.stdout).toContain(`✗ corpus/no-dedup.json: duplicated-append; ${firstSeenText}`);
    const page = readFileSync(join(repository.folder, 'reports/text-output/report.html'), 'utf8');
    expect(page).toContain(firstSeenText);
  });

  it('rejects a corrupt status file before running any case and leaves the file unchanged', async () => {
    const text = `${readFileSync(file, 'utf8')}{"scenario":\n`;
    repository.write('corpus/status.jsonl', text);
    const result = await runInRepository(...RUN, '--record-status', '--out', 'reports/refused');
    expect(result.code).toBe(254);
    expect(result.stderr).toMatch(/corpus\/status\.jsonl:\d+:1: expected a status record/);
    expect(readFileSync(file, 'utf8')).toBe(text);
    expect(existsSync(join(repository.folder, 'reports/refused'))).toBe(false);
  });

  it('rejects --record-status without --corpus', async () => {
    const result = await runInRepository('run', '--record-status', '--host', 'sim');
    expect([result.code, result.stderr]).toEqual([254, expect.stringContaining('--corpus DIR')]);
  });
});

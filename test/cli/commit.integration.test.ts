// Tests that run records, campaign summaries and reports name the git commit that was tested.

import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parseCompare } from '../../src/schemas/compare.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import { parseRun } from '../../src/builtin/formats.ts';
import { createCliHarness } from './cli-harness.ts';
import { missing } from '../support/prerequisites.ts';

const cli = createCliHarness();
const cliWithoutGit = createCliHarness();
afterAll(() => {
  cli.clear();
  cliWithoutGit.clear();
});

const SCENARIO = resolve(import.meta.dirname, '../../scenarios/mutants/no-dedup.json');
const CAMPAIGN = [
  'run',
  '--host',
  'sim',
  '--workers',
  '1',
  '--system',
  join(import.meta.dirname, 'fixtures/simulated-only.ts'),
  '--no-shrink',
];
const SIZE = ['--findings', '1', '--cases', '80', '--seed', '11', '--out', 'found'];

/** A fake commit hash that does not exist in the test repository. */
const EARLIER_COMMIT = 'fedcba987654';

const git = (...argv: string[]): string => {
  const identity = ['-c', 'user.name=a', '-c', 'user.email=a@localhost'];
  return execFileSync('git', [...identity, ...argv], { cwd: cli.folder, encoding: 'utf8' }).trim();
};

function readRunRecord({ folder, read }: typeof cli): ReturnType<typeof parseRun> {
  const [file = ''] = readdirSync(join(folder, 'found/runs'));
  return parseRun(read(`found/runs/${file}`), file);
}

it.skipIf(missing('git'))(
  'shows the commit in run records and reports, with -dirty for uncommitted changes',
  async () => {
    git('init', '-q');
    cli.write('system.txt', 'one');
    git('add', 'system.txt');
    git('commit', '-qm', 'first');
    cli.write('system.txt', 'two');
    const name = `${git('rev-parse', '--short=12', 'HEAD')}-dirty`;
    expect((await cli.run(...CAMPAIGN, ...SIZE)).code).toBe(1);
    expect(readRunRecord(cli).commit).toBe(name);
    const commitPattern = new RegExp(`<dt>Commit</dt>\\s*<dd>${name}</dd>`);
    expect(cli.read('found/report.html')).toMatch(commitPattern);
    await cli.run('report', SCENARIO, '--out', 'one.html');
    expect(cli.read('one.html')).toMatch(commitPattern);
    await cli.run('replay', SCENARIO, '--host', 'sim', '--report', 'two.html');
    expect(cli.read('two.html')).toMatch(commitPattern);
  },
);

const extractCommit = (page: string): string | undefined =>
  /<dl[^>]*>.*?<dt>Commits?<\/dt>\s*<dd>(.*?)<\/dd>/s.exec(page)?.[1];

it.skipIf(missing('git'))(
  'uses the commit stored in campaign.json when a report is generated later',
  async () => {
    const argv = ['run', '--host', 'sim', '--workers', '1', '--seed', '1', '--cases', '3'];
    await cli.run(...argv, '--out', 'before');
    const testedCommit = git('describe', '--always', '--dirty', '--abbrev=12');
    expect(extractCommit(cli.read('before/report.html'))).toBe(testedCommit);
    const path = 'before/campaign.json';
    // Pretend that the campaign ran on an earlier commit than HEAD.
    cli.write(path, cli.read(path).replace(testedCommit, EARLIER_COMMIT));
    await cli.run('report', 'before');
    expect(extractCommit(cli.read('before/report.html'))).toBe(EARLIER_COMMIT);
    const comparison = await cli.run('compare', 'before', 'before', '--out', 'two.html');
    expect(comparison.stdout).toContain(`seed 1, at ${EARLIER_COMMIT}`);
    expect(extractCommit(cli.read('two.html'))).toBe(EARLIER_COMMIT);
    const json = await cli.run('compare', 'before', 'before', '--json');
    expect(parseCompare(json.stdout, 'stdout').second.commits).toEqual([EARLIER_COMMIT]);
  },
);

it.skipIf(missing('git'))('lists the commits of all shards in a merged campaign', async () => {
  for (const shard of [1, 2]) {
    const flags = ['--seed', '1', '--cases', '4', '--shard', `${String(shard)}/2`];
    await cli.run(
      'run',
      '--host',
      'sim',
      '--workers',
      '1',
      ...flags,
      '--out',
      `part${String(shard)}`,
    );
  }
  const path = 'part2/campaign.json';
  const { commits = [] } = parseCampaign(cli.read('part1/campaign.json'), 'part1');
  cli.write(path, cli.read(path).replace(commits[0] ?? '', EARLIER_COMMIT));
  await cli.run('merge', 'part1', 'part2', '--out', 'whole');
  const both = [...commits, EARLIER_COMMIT];
  expect(parseCampaign(cli.read('whole/campaign.json'), 'whole').commits).toEqual(both);
  expect(extractCommit(cli.read('whole/report.html'))).toBe(both.join(', '));
});

it.skipIf(missing('git'))(
  'lists both commits when a campaign is resumed on a different commit',
  async () => {
    const stop = new AbortController();
    const stderr = cli.sink((text) => {
      if (text.includes('found')) stop.abort();
    });
    const overrides = { listenForInterrupt: () => stop.signal, stderr };
    await cli.runWith(overrides, ...CAMPAIGN, '--cases', '40', '--seed', '11', '--out', 'cut');
    const path = 'cut/campaign.json';
    const { commits = [] } = parseCampaign(cli.read(path), path);
    const state = 'cut/progress.json';
    cli.write(state, cli.read(state).replace(commits[0] ?? '', EARLIER_COMMIT));
    await cli.run('run', '--resume', 'cut');
    expect(parseCampaign(cli.read(path), path).commits).toEqual([EARLIER_COMMIT, ...commits]);
  },
);

it.skipIf(missing('git'))(
  'generates a report from a campaign.json that has no commits field',
  async () => {
    const path = 'before/campaign.json';
    const { commits: _commits, ...withoutCommits } = parseCampaign(cli.read(path), path);
    cli.write(path, JSON.stringify(withoutCommits));
    expect((await cli.run('report', 'before')).code).toBe(0);
    expect(extractCommit(cli.read('before/report.html'))).toBeUndefined();
  },
);

it.skipIf(missing('git'))('omits the commit outside a git repository', async () => {
  expect((await cliWithoutGit.run(...CAMPAIGN, ...SIZE)).code).toBe(1);
  expect(readRunRecord(cliWithoutGit).commit).toBeUndefined();
  expect(cliWithoutGit.read('found/report.html')).not.toContain('<dt>Commit</dt>');
});

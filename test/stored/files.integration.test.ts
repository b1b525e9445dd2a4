// Checks that linlab reads the campaigns, run records, scenarios, histories and benchmark results
// of past releases.

import { copyFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { parseCampaign } from '../../src/schemas/output.ts';
import { parseRun } from '../../src/builtin/formats.ts';
import { createCliHarness } from '../cli/cli-harness.ts';
import { releasePath, RELEASES, releasesWith, unpack } from './releases.ts';

const FINDING = 'invariant:chosen-once';

describe.each(RELEASES)('files written by release %s', (release) => {
  const cli = createCliHarness();
  afterAll(cli.clear);
  const { run } = cli;
  const unpackFixture = (name: string): string => {
    unpack(release, name, cli.folder);
    return name;
  };

  it('watch, report and tables read a campaign with a finding', async () => {
    const campaign = unpackFixture('campaign');
    const { findings, verdicts } = parseCampaign(cli.read(`${campaign}/campaign.json`), 'campaign');
    const { violation } = verdicts;
    expect(verdicts).toStrictEqual(JSON.parse(cli.read(`${campaign}/campaign.json`)).verdicts);
    expect(findings.map(({ signature }) => signature)).toStrictEqual([FINDING]);
    expect((await run('watch', campaign)).stdout).toMatch(
      new RegExp(`${violation} violations?, 0 unknown; 1 finding`),
    );
    expect((await run('report', campaign)).code).toBe(0);
    expect(cli.read(`${campaign}/report.html`)).toContain(FINDING);
    expect((await run('tables', campaign, '--out', 'tables')).code).toBe(0);
    expect(readdirSync(join(cli.folder, 'tables')).length).toBeGreaterThan(5);
  });

  it('recheck and replay reproduce the verdict of a run record', async () => {
    const folder = `${unpackFixture('campaign')}/runs`;
    const [name = ''] = readdirSync(join(cli.folder, folder));
    const { judgement, trace } = parseRun(cli.read(`${folder}/${name}`), name);
    expect(judgement.signature).toBe(FINDING);
    expect(trace?.length).toBeGreaterThan(10);
    for (const command of [['recheck'], ['replay', '--host', 'sim']]) {
      const result = await run(...command, `${folder}/${name}`, '--json');
      expect(result.code).toBe(1);
      expect(JSON.parse(result.stdout)).toMatchObject({ verdict: 'violation', anomaly: FINDING });
    }
  });

  it('resumes a killed campaign', async () => {
    const killed = unpackFixture('killed');
    expect((await run('watch', killed)).code).toBe(2);
    const result = await run('run', '--resume', killed, '--workers', '1', '--json');
    expect(parseCampaign(result.stdout, 'stdout')).toMatchObject({
      seed: 3,
      cases: 40,
      findings: [],
      verdicts: { linearizable: 40, violation: 0, unknown: 0 },
    });
  });

  it('resumes a killed campaign that a rerun has moved', { tags: 'search' }, async () => {
    const out = unpack(release, 'killed', join(cli.folder, 'rerun'));
    await run('run', '--host', 'sim', '--cases', '1', '--workers', '1', '--out', out);
    const moved = join(out, 'previous/1');
    const { stdout } = await run('run', '--resume', moved, '--workers', '1', '--json');
    expect(parseCampaign(stdout, 'stdout')).toMatchObject({ seed: 3, cases: 40 });
    expect(JSON.parse(cli.read('rerun/killed/campaign.json')).cases).toBe(1);
  });

  it('merges the shards of a campaign', async () => {
    const result = await run(
      'merge',
      unpackFixture('part-1'),
      unpackFixture('part-2'),
      '--out',
      'all',
      '--json',
    );
    const { cases, findings } = parseCampaign(result.stdout, 'stdout');
    expect(cases).toBe(20);
    const firstCases = ['part-1', 'part-2']
      .flatMap((part) => parseCampaign(cli.read(`${part}/campaign.json`), part).findings)
      .map(({ firstCase }) => firstCase);
    expect(findings).toMatchObject([{ signature: FINDING, firstCase: Math.min(...firstCases) }]);
  });

  it('replays scenarios with their expected results', async () => {
    const corpus = unpackFixture('corpus');
    const names = readdirSync(join(cli.folder, corpus)).filter((name) => name.endsWith('.json'));
    expect(names).toHaveLength(2);
    for (const name of names) {
      const result = await run(
        'replay',
        join(corpus, name),
        '--host',
        'sim',
        '--expected',
        '--json',
      );
      expect([name, result.code, result.stderr]).toStrictEqual([name, 0, '']);
      expect(JSON.parse(result.stdout)).toMatchObject({
        verdict: 'violation',
        matchesExpected: true,
      });
    }
  });

  it('replays a shrunk scenario to its failure', async () => {
    const file = releasePath(release, 'files/shrunk.json');
    // The first two releases saved neither the system nor the expected result.
    const hasExpected = 'expected' in JSON.parse(readFileSync(file, 'utf8'));
    const system = hasExpected ? [] : ['--system', 'kvpaxos:no-dedup'];
    const result = await run('replay', file, ...system, '--host', 'sim', '--json');
    expect(result.code, result.stderr).toBe(1);
    expect(JSON.parse(result.stdout)).toMatchObject({
      verdict: 'violation',
      matchesExpected: hasExpected ? true : null,
    });
  });

  it('reads the status of a corpus', async () => {
    const corpus = unpackFixture('corpus');
    const result = await run('corpus', corpus, '--json');
    expect(JSON.parse(result.stdout)).toMatchObject({
      scenarios: [{ status: [{ passesSince: 1 }] }, { status: [{ passesSince: 1 }] }],
    });
  });

  it('finds the violation in a history file', async () => {
    const result = await run(
      'check',
      releasePath(release, 'files/history.json'),
      '--spec',
      'register',
    );
    expect([result.code, result.stderr]).toStrictEqual([1, '']);
  });

  it('exports mutation benchmark results as tables and accepts them as a baseline', async () => {
    const benchmarkPath = releasePath(release, 'files/zoo.json');
    const result = await run('tables', benchmarkPath, '--baseline', benchmarkPath, '--out', 'zoo');
    expect([result.code, result.stderr]).toStrictEqual([0, '']);
    const tables = readdirSync(join(cli.folder, 'zoo'));
    const texts = tables.map((name) => readFileSync(join(cli.folder, 'zoo', name), 'utf8'));
    expect(texts.join('\n')).toContain('minority-quorum');
  });
});

// Since 0.9.0, linlab replaces an output only if a checksum shows that nobody has edited it.
describe.each(releasesWith('tables'))('the unedited output of release %s', (release) => {
  const cli = createCliHarness();
  afterAll(cli.clear);

  it('is replaced by new tables', async () => {
    const out = unpack(release, 'tables', cli.folder);
    // An older benchmark gives other tables, so only the stored checksums identify the files.
    const { code, stderr } = await cli.run(
      'tables',
      releasePath('0.3.0', 'files/zoo.json'),
      '--out',
      out,
    );
    expect(code, stderr).toBe(0);
  });

  it('is replaced by a new shrunk scenario', async () => {
    const source = join(unpack(release, 'corpus', cli.folder), 'no-dedup.json');
    copyFileSync(releasePath(release, 'files/shrunk.json'), join(cli.folder, 'shrunk.json'));
    const { code, stderr } = await cli.run(
      'shrink',
      source,
      '--out',
      'shrunk.json',
      '--budget',
      '1',
    );
    expect(code, stderr).toBe(1);
  });

  it('is replaced by a new emitted test', async () => {
    const source = join(unpack(release, 'project', cli.folder), 'commit-in-parts.json');
    const out = join(unpack(release, 'emitted', cli.folder), 'passing.test.ts');
    const flags = ['--system', 'kvpaxos', '--host', 'sim', '--exact', '--emit-test', out];
    const { code, stderr } = await cli.run('replay', source, ...flags);
    expect(code, stderr).toBe(0);
  });
});

it('resumes a campaign of the strategy novelty with the standard mix', async () => {
  const cli = createCliHarness();
  onTestFinished(cli.clear);
  const killed = unpack('0.8.0', 'killed-novelty', cli.folder);
  expect((await cli.run('watch', killed)).code).toBe(2);
  await cli.run('run', '--resume', killed, '--workers', '1');
  const { cases } = parseCampaign(cli.read('killed-novelty/campaign.json'), 'campaign.json');
  expect(cases).toBe(12);
  expect(cli.read('killed-novelty/again.txt')).not.toContain('--strategy');
});

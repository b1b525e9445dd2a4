// Tests the outputs derived from campaigns and runs: comparisons, tables, SVG diagrams and the
// mutation benchmark report.

import { copyFileSync, existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseCompare } from '../../src/schemas/compare.ts';
import { parseCampaign } from '../../src/schemas/output.ts';
import type { CliResult } from './cli-harness.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

/**
 * A scenario whose keys and values look like spreadsheet formulas and contain quotes and line
 * breaks.
 */
const FORMULA_SCENARIO = `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - { afterMs: 100, operation: { kind: put, key: '=cmd|x', value: "@a\\"b,\\nc" } }
      - { afterMs: 10, operation: { kind: get, key: '=cmd|x' } }
`;

const MUTANT = resolve(import.meta.dirname, 'fixtures/stable-no-dedup.ts');
const ROOT = resolve(import.meta.dirname, '../..');
const SHRUNK_SCENARIO = join(ROOT, 'scenarios/mutants/no-dedup.json');

/** The result of the mutant campaign, which runs with GITHUB_ACTIONS set. */
let githubResult: CliResult;

beforeAll(async () => {
  const argv = ['run', '--host', 'sim', '--workers', '1'];
  await cli.run(...argv, '--seed', '1', '--cases', '4', '--out', 'sound');
  const mutant = ['--system', MUTANT, '--cases', '4', '--no-shrink'];
  const onGithub = { env: { GITHUB_ACTIONS: 'true' } };
  githubResult = await cli.runWith(onGithub, ...argv, ...mutant, '--out', 'mutant');
  cli.write('risky.yaml', FORMULA_SCENARIO);
  copyFileSync(join(ROOT, 'test/stored/0.3.0/files/zoo.json'), join(cli.folder, 'zoo.json'));
});

describe('linlab compare', () => {
  it('lists the findings unique to each campaign and exits with code 1 only for new ones in the second', async () => {
    const result = await cli.run('compare', 'sound', 'mutant', '--out', 'compare.html');
    expect(result.code).toBe(1);
    expect(result.stdout).toContain('only the second has 1 finding: duplicated-append');
    expect(result.stdout).toMatch(/^Cases +4 +\d+ /m);
    expect(result.stdout).toMatch(/^no fault +\d/m);
    expect(cli.read('compare.html')).toContain('1 new finding');
    expect(cli.read('compare.html')).toMatch(/<h1>Only kvpaxos:[a-z-]+ fails, with [^<]+<\/h1>/);
    expect(result.stdout).toMatch(
      /^The campaigns used different settings: system \(kvpaxos and kvpaxos:/m,
    );
    const reversedResult = await cli.run('compare', 'mutant', 'sound');
    expect(reversedResult.code).toBe(0);
    expect(reversedResult.stdout).toContain('only the first has 1 finding: duplicated-append');
  });

  it('prints the shared coverage and the comparison tables with --json', async () => {
    const result = await cli.run('compare', 'sound', 'sound', '--json');
    expect(result.code).toBe(0);
    const comparison = parseCompare(result.stdout, 'stdout');
    const campaign = parseCampaign(cli.read('sound/campaign.json'), 'sound');
    expect(comparison.states).toEqual({
      onlyFirst: 0,
      onlySecond: 0,
      both: campaign.discovery?.states?.seen,
    });
    expect(comparison.marks.both).toEqual(Object.keys(campaign.coverage?.marks ?? {}).sort());
    const numbers = comparison.tables.find(({ id }) => id === 'numbers');
    expect(numbers?.rows[0]).toEqual(['Cases', 4, 4, 0]);
  });

  it('rejects a path that contains no campaign', async () => {
    const result = await cli.run('compare', 'sound', 'nowhere');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('nowhere/campaign.json');
  });
});

describe('linlab tables', () => {
  it("lists a campaign's tables, prints one with --table and writes all with --out", async () => {
    const listResult = await cli.run('tables', 'sound');
    expect(listResult.stdout).toMatch(
      /^availability: Availability and latency by active fault, \d+ rows$/m,
    );
    const printResult = await cli.run('tables', 'sound', '--table', 'operations');
    expect(printResult.stdout.split('\r\n')[0]).toBe('Operation,Planned,Share (%)');
    expect(printResult.stdout).toMatch(/^get,\d+,[\d.]+\r$/m);
    const writeResult = await cli.run('tables', 'sound', '--format', 'json', '--out', 'tables');
    const names = listResult.stdout
      .trim()
      .split('\n')
      .map((line) => line.split(':')[0]);
    expect(readdirSync(join(cli.folder, 'tables')).sort()).toEqual(
      ['.linlab-tables', ...names.map((name) => `${String(name)}.json`)].sort(),
    );
    expect(writeResult.stdout.trim().split('\n').length).toBe(names.length);
    const marks = JSON.parse(cli.read('tables/marks.json')) as Record<string, unknown>[];
    const campaign = parseCampaign(cli.read('sound/campaign.json'), 'sound');
    expect(marks.length).toBe(Object.keys(campaign.coverage?.marks ?? {}).length);
    expect(marks.every((row) => typeof row['First in case'] === 'number')).toBe(true);
  });

  it('exports the comparison of two campaigns and the replica states of a run', async () => {
    const { stdout } = await cli.run('tables', 'sound', 'mutant', '--table', 'numbers');
    expect(stdout).toMatch(/^What,First,Second,Change \(%\)\r\nCases,4,\d+,/);
    const states = await cli.run('tables', SHRUNK_SCENARIO, '--table', 'states');
    expect(states.stdout).toMatch(/^Step,Where,Kept,Group,Row,Value\r$/m);
    expect(states.stdout).toMatch(/^\d+,r0,on disk,Acceptor,[^,]+,/m);
    const correctOperations = await cli.run(
      'tables',
      SHRUNK_SCENARIO,
      '--table',
      'sound-operations',
    );
    expect(correctOperations.stdout).toMatch(/^0,c0,/m);
  });

  it('exports every latency column of a comparison under a distinct JSON key', async () => {
    const args = ['tables', 'sound', 'mutant', '--table', 'latency', '--format', 'json'];
    const [latency] = JSON.parse((await cli.run(...args)).stdout) as object[];
    const keys = Object.keys(latency ?? {});
    expect(keys.filter((key) => key.endsWith(', second'))).toHaveLength(3);
    expect(keys).toContain('second');
  });

  it('escapes quotes, commas and line breaks in CSV, and starts no cell with a formula character', async () => {
    const { stdout } = await cli.run('tables', 'risky.yaml', '--table', 'operations');
    expect(stdout).toContain(String.raw`"put(""=cmd|x"", ""@a""b,\nc"")"`);
    expect(stdout).not.toMatch(/(^|,)"?[=@+\t]/m);
    const jsonResult = await cli.run(
      'tables',
      'risky.yaml',
      '--table',
      'operations',
      '--format',
      'json',
    );
    const rows = JSON.parse(jsonResult.stdout) as Record<string, unknown>[];
    expect(rows[0]?.['Operation']).toBe(String.raw`put("=cmd|x", "@a"b,\nc")`);
  });

  it('escapes a system name that looks like a spreadsheet formula', async () => {
    const benchmark = JSON.parse(cli.read('zoo.json')) as { rows: { system: string }[] };
    const [row] = benchmark.rows;
    if (row !== undefined) row.system = '=HYPERLINK("http://x")';
    cli.write('risky-zoo.json', JSON.stringify(benchmark));
    const { stdout } = await cli.run('tables', 'risky-zoo.json', '--table', 'zoo');
    expect(stdout).toContain(`"'=HYPERLINK(""http://x"")"`);
  });

  it('lists the available tables when --table is unknown', async () => {
    const result = await cli.run('tables', 'risky.yaml', '--table', 'marks');
    expect(result.code).toBe(254);
    expect(result.stderr).toContain(
      'unknown table marks. Available tables: guarantees, operations',
    );
  });

  it('compares mutation benchmark results with --baseline and flags regressions', async () => {
    type Benchmark = { rows: { cases: { median: number } }[] };
    const benchmark = JSON.parse(cli.read('zoo.json')) as Benchmark;
    const [row] = benchmark.rows;
    if (row === undefined) throw new Error('the benchmark has no rows');
    const { median } = row.cases;
    const baseline = { ...benchmark, rows: [{ ...row, cases: { ...row.cases, median: 1 } }] };
    cli.write('earlier.json', JSON.stringify(baseline));
    row.cases.median = 1000;
    cli.write('slower.json', JSON.stringify(benchmark));
    const table = ['--table', 'zoo', '--format', 'json'];
    const firstRowOf = async (file: string): Promise<unknown> => {
      const { stdout } = await cli.run('tables', file, ...table, '--baseline', 'earlier.json');
      return (JSON.parse(stdout) as unknown[])[0];
    };
    const name = { 'Planted bug': 'minority-quorum', 'Median before': 1 };
    expect(await firstRowOf('slower.json')).toMatchObject({
      ...name,
      'Cases, median': 1000,
      Worse: 'yes',
    });
    expect(await firstRowOf('zoo.json')).toMatchObject({
      ...name,
      'Cases, median': median,
      Worse: 'no',
    });
    const withoutBaseline = await cli.run('tables', 'zoo.json', ...table);
    expect(withoutBaseline.stdout).not.toContain('before');
    const rejection = await cli.run('tables', 'zoo.json', 'zoo.json', '--baseline', 'earlier.json');
    expect([rejection.code, rejection.stderr]).toEqual([
      254,
      expect.stringContaining('--baseline'),
    ]);
  });

  it(
    'renders mutation benchmark results as a table and a chart, but linlab report rejects them',
    { tags: 'slow' },
    async () => {
      const argv = ['--mutants', MUTANT, '--trials', '1', '--cases', '200'];
      await cli.run('mutants', ...argv, '--out', 'zoo.json', '--html', 'zoo.html');
      const { stdout } = await cli.run('tables', 'zoo.json', '--table', 'zoo');
      expect(stdout).toMatch(/^no-dedup,\w+,1,1,\d+/m);
      expect(cli.read('zoo.html')).toContain('number of cases needed to detect each');
      const result = await cli.run('report', 'zoo.json');
      expect(result.code).toBe(254);
      expect(result.stderr).toContain('Use "linlab mutants --html"');
    },
  );
});

describe('GitHub Actions annotations', () => {
  it('prints one annotation per finding, with its replay command, at the end of the output', () => {
    expect(githubResult.code).toBe(1);
    const { findings } = parseCampaign(cli.read('mutant/campaign.json'), 'mutant');
    const lines = githubResult.stdout.split('\n').filter((line) => /^::(error|warning)/.test(line));
    const errors = lines.filter((line) => line.startsWith('::error'));
    expect(errors.length).toBe(findings.length);
    expect(errors[0]).toMatch(/^::error title=kvpaxos%3Ano-dedup%3A duplicated-append::/);
    expect(errors[0]).toMatch(/%0Areplay: npx linlab replay mutant\/findings\/\S+$/);
    expect(githubResult.stdout.trimEnd().split('\n').slice(-lines.length)).toEqual(lines);
  });

  it('prints no annotations outside GitHub Actions', { tags: 'slow' }, async () => {
    const mutantFlags = ['--host', 'sim', '--system', MUTANT, '--seed', '1'];
    const result = await cli.run(
      'run',
      ...mutantFlags,
      '--cases',
      '4',
      '--no-shrink',
      '--out',
      'plain',
    );
    expect(result.code).toBe(1);
    expect(result.stdout).not.toMatch(/^::/m);
  });
});

describe('linlab report --svg', () => {
  it('writes only the SVG diagram unless --out is also set', async () => {
    const result = await cli.run('report', SHRUNK_SCENARIO, '--svg', 'story.svg');
    expect(result).toMatchObject({ code: 0, stdout: 'story.svg\n' });
    const svg = cli.read('story.svg');
    expect(svg).toContain('<title id="title">kvpaxos:no-dedup executed an append twice.</title>');
    expect(svg).toMatch(/^<\?xml[^]*<\/svg>\n$/);
    expect(existsSync(join(cli.folder, 'reports'))).toBe(false);
    const both = await cli.run(
      'report',
      SHRUNK_SCENARIO,
      '--svg',
      'again.svg',
      '--out',
      'page.html',
    );
    expect(both.stdout).toBe('again.svg\npage.html\n');
    expect(cli.read('again.svg')).toBe(svg);
  });

  it('rejects a campaign as input and does not overwrite the input file', async () => {
    const campaignResult = await cli.run('report', 'sound', '--svg', 'x.svg');
    expect(campaignResult.code).toBe(254);
    expect(campaignResult.stderr).toContain('--svg needs a single run');
    const overwriteResult = await cli.run('report', 'risky.yaml', '--svg', 'risky.yaml');
    expect(overwriteResult.code).toBe(254);
    expect(cli.read('risky.yaml')).toBe(FORMULA_SCENARIO);
  });
});

it('report and compare omit the states of a campaign that has lost its counts.json', async () => {
  mkdirSync(join(cli.folder, 'uncounted'));
  cli.write('uncounted/campaign.json', cli.read('sound/campaign.json'));
  expect((await cli.run('report', 'uncounted')).code).toBe(0);
  const comparison = await cli.run('compare', 'uncounted', 'sound', '--json');
  expect(parseCompare(comparison.stdout, 'stdout').states).toBeNull();
});

// Tests that linlab replaces its own output, and no other file.

import { chmodSync, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatScenario, parseScenario, testSystem } from 'linlab';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCliHarness } from './cli-harness.ts';
import { system } from './fixtures/fails-in-several-ways.ts';
import { filesIn } from './serve/whole-campaign.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SYSTEM = ['--system', join(import.meta.dirname, 'fixtures/fails-in-several-ways.ts')];
const RUN = ['run', ...SYSTEM, '--seed', '1', '--workers', '1', '--findings', '1'];
const PASS = 'run --host sim --cases 3 --seed 1 --workers 1'.split(' ');
const MINE = '{ "notes": "mine" }\n';

function plant(path: string, text = MINE): string {
  mkdirSync(dirname(join(cli.folder, path)), { recursive: true });
  return cli.write(path, text);
}

beforeAll(async () => {
  const { findings, others } = JSON.parse((await cli.run(...RUN, '--out', 'bug', '--json')).stdout);
  cli.write('bug.json', cli.read(findings[0].scenario));
  cli.write('other.json', cli.read(others[0].scenario));
});

describe("a campaign in a directory with a user's files", () => {
  it.each([
    'report.html',
    'summary.md',
    'junit.xml',
    'campaign.json',
    'counts.json',
    'again.txt',
    'broken.json',
    'progress.json',
    'live.json',
    'passing.run.json',
    'findings/01-crash.json',
    'runs/01-crash.run.json',
    'nodes/01-crash/n0.log',
    'unknown/case-1.json',
    'deployed/sim/counts.json',
  ])('refuses to start if %s is one of them', async (name) => {
    const out = `with-${name.replaceAll('/', '-')}`;
    plant(`${out}/${name}`);
    expect(await cli.run(...RUN, '--out', out)).toMatchObject({
      code: 254,
      stderr: expect.stringContaining('was not created by linlab'),
    });
    expect(filesIn(join(cli.folder, out))).toEqual({ [name]: MINE });
  });

  it('leaves those in place that it would not overwrite, also in a rerun', async () => {
    const names = ['notes.md', 'summary.md.part', 'history.edn', 'findings/mine.json', 'nodes/a'];
    for (const name of names) plant(`shared/${name}`);
    for (let run = 0; run < 2; run++)
      expect((await cli.run(...RUN, '--out', 'shared')).code).toBe(1);
    expect(names.map((name) => cli.read(`shared/${name}`))).toEqual(names.map(() => MINE));
  });

  it('a rerun moves a passing campaign to previous/ only if its summary was edited', async () => {
    const run = async (): Promise<number> => (await cli.run(...PASS, '--out', 'pass')).code;
    expect([await run(), await run()]).toEqual([0, 0]);
    expect(existsSync(join(cli.folder, 'pass/previous'))).toBe(false);
    const summary = cli.read('pass/summary.md');
    expect(summary).toMatch(/^## [^]*\n\n<!-- linlab checksum: \w+ -->\n$/);
    for (const [index, edited] of [`${summary}my note\n`, `my note\n${summary}`].entries()) {
      plant('pass/summary.md', edited);
      expect(await run()).toBe(0);
      expect(cli.read(`pass/previous/${String(index + 1)}/summary.md`)).toBe(edited);
    }
  });

  it('testSystem replaces its own files, and reports the failure without replacing others', async () => {
    const test = (): Promise<unknown> =>
      testSystem(system, { seed: 1, out: join(cli.folder, 'library') });
    for (let run = 0; run < 2; run++) await expect(test()).rejects.toThrow('Report: ');
    expect(existsSync(join(cli.folder, 'library/previous/1/report.html'))).toBe(true);
    plant('library/summary.md');
    await expect(test()).rejects.toThrow(/failed in case[^]*was not created by linlab/);
    expect(cli.read('library/summary.md')).toBe(MINE);
  });

  it("merge replaces its own result, but neither a shard nor a user's file", async () => {
    for (const shard of ['1', '2'])
      await cli.run(...RUN, '--cases', '4', '--shard', `${shard}/2`, '--out', `shard-${shard}`);
    plant('taken/summary.md');
    const codes: number[] = [];
    for (const out of ['merged', 'merged', 'shard-1', 'taken'])
      codes.push((await cli.run('merge', 'shard-1', 'shard-2', '--out', out)).code);
    expect(codes).toEqual([1, 1, 254, 254]);
    expect(cli.read('taken/summary.md')).toBe(MINE);
  });
});

describe('an output flag', () => {
  const MUTANTS = ['mutants', '--mutants', 'local-reads', '--trials', '1', '--cases', '1'];

  it.each([
    ['report --out', ['report', 'bug', '--out']],
    ['report --svg', ['report', 'bug.json', ...SYSTEM, '--svg']],
    ['replay --report', ['replay', 'bug.json', ...SYSTEM, '--report']],
    ['replay --emit-test', ['replay', 'bug.json', ...SYSTEM, '--emit-test']],
    ['shrink --out', ['shrink', 'bug.json', ...SYSTEM, '--out']],
    ['compare --out', ['compare', 'bug', 'bug', '--out']],
    ['mutants --out', [...MUTANTS, '--out']],
    ['mutants --html', [...MUTANTS, '--html']],
  ])("%s replaces its own output, but not a user's file", async (name, argv) => {
    const path = name.replace(' --', '.');
    const { code } = await cli.run(...argv, path);
    expect(code).toBeLessThan(3);
    expect(cli.read(path)).not.toBe('');
    expect((await cli.run(...argv, path)).code).toBe(code);
    expect(await cli.run(...argv, plant(path))).toMatchObject({
      code: 254,
      stderr: expect.stringContaining('would be overwritten'),
    });
    expect(cli.read(path)).toBe(MINE);
  });

  it('--emit-test keeps an edited test, and the test of an earlier scenario with the same path', async () => {
    const emit = async (): Promise<number> =>
      (await cli.run('replay', 'reused.json', ...SYSTEM, '--emit-test', 'bug.test.ts')).code;
    plant('reused.json', cli.read('bug.json'));
    expect(await emit()).toBe(1);
    const test = cli.read('bug.test.ts');
    plant('bug.test.ts', `${test}it.todo('more');\n`);
    expect(await emit()).toBe(254);
    plant('bug.test.ts', test);
    plant('reused.json', cli.read('other.json'));
    expect(await emit()).toBe(254);
  });

  it('--emit-test does not announce a failing test after a passing replay', async () => {
    const scenario = join(import.meta.dirname, '../../scenarios/mutants/no-dedup.json');
    const argv = [
      'replay',
      scenario,
      '--system',
      'kvpaxos',
      '--exact',
      '--emit-test',
      'ok.test.ts',
    ];
    expect(await cli.run(...argv)).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('ok.test.ts passes now'),
    });
  });

  it('shrink --out keeps a saved scenario, the result for another input, and an edited result', async () => {
    const shrink = async (input: string, out: string): Promise<number> =>
      (await cli.run('shrink', input, ...SYSTEM, '--out', out)).code;
    expect(await shrink('bug.json', 'other.json')).toBe(254);
    expect(await shrink('bug.json', 'small.json')).toBe(1);
    expect(await shrink('other.json', 'small.json')).toBe(254);
    const edited = formatScenario({ ...parseScenario(cli.read('small.json'), ''), name: 'mine' });
    expect(await shrink('bug.json', plant('small.json', edited))).toBe(254);
    expect(cli.read('small.json')).toBe(edited);
  });

  it('shrink --out keeps its input', async () => {
    expect((await cli.run('shrink', 'bug.json', ...SYSTEM, '--out', './bug.json')).code).toBe(254);
  });

  it('tables --out replaces its own tables, but not an edited one', async () => {
    const save = async (): Promise<number> => (await cli.run('tables', 'bug', '--out', 'csv')).code;
    expect([await save(), await save()]).toEqual([0, 0]);
    const edited = `${cli.read('csv/findings.csv')}reviewed\n`;
    plant('csv/findings.csv', edited);
    expect([await save(), cli.read('csv/findings.csv')]).toEqual([254, edited]);
  });

  it.skipIf(process.platform === 'win32')('keeps a replaced file private', async () => {
    const path = join(cli.folder, plant('private.html', ''));
    chmodSync(path, 0o600);
    expect((await cli.run('report', 'bug', '--out', path)).code).toBe(0);
    expect(statSync(path).mode & 0o777).toBe(0o600);
  });
});

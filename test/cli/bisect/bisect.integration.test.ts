// Tests `linlab bisect` on two temporary repositories: a user's project and a stub of linlab
// itself.

import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseBisect } from '../../../src/schemas/output.ts';
import type { CliResult } from '../cli-harness.ts';
import { createCliHarness } from '../cli-harness.ts';
import { newRepository } from './repository.ts';
import { missing } from '../../support/prerequisites.ts';
import { sampleOf } from '../../support/runs.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const SCENARIO = join(ROOT, 'scenarios/mutants/no-dedup.json');
const OTHER = join(ROOT, 'scenarios/mutants/local-reads.json');

const cli = createCliHarness();
afterAll(cli.clear);

/** Returns the source of a kvpaxos system module that overrides the given rules. */
function systemWith(rules: string): string {
  return `import { kvpaxos } from 'linlab';
export const system = kvpaxos({
  name: 'mine',
  description: 'mine',
  expected: 'linearizable',
  rules: { ${rules} },
  module: import.meta.url,
});
`;
}

/** Lists the temporary checkouts that bisect has not removed. */
const checkouts = (): string[] =>
  readdirSync(tmpdir()).filter((name) => name.startsWith('linlab-bisect-'));

describe.skipIf(missing('git'))("bisect in a user's repository", () => {
  const repository = newRepository();
  afterAll(repository.clear);
  const { write, commit, git } = repository;
  const commits: Record<string, string> = {};
  const before = checkouts();
  let status = '';

  const bisect = (...argv: string[]): Promise<CliResult> =>
    cli.runWith({ cwd: join(repository.folder, 'lab'), env: process.env }, 'bisect', ...argv);
  const SYSTEM = ['--system', './mine.ts'];

  // main: base - one - two - three - four - merge - unloadable - five - six
  // side:                 \- left - bug - right -/
  beforeAll(() => {
    const addCommit = (name: string): void => void (commits[name] = commit(name));
    write('.gitignore', 'node_modules\n');
    write('package.json', '{ "name": "mine", "type": "module" }\n');
    mkdirSync(join(repository.folder, 'node_modules'));
    symlinkSync(ROOT, join(repository.folder, 'node_modules/linlab'));
    write('lab/mine.ts', systemWith(''));
    for (const name of ['base', 'one', 'two']) addCommit(name);
    git('checkout', '--quiet', '-b', 'side');
    addCommit('left');
    write('lab/mine.ts', systemWith('isDuplicate: () => false, isNext: () => true'));
    for (const name of ['bug', 'right']) addCommit(name);
    git('checkout', '--quiet', 'main');
    for (const name of ['three', 'four']) addCommit(name);
    git('merge', '--quiet', '--no-ff', '--message', 'merge', 'side');
    commits['merge'] = git('rev-parse', 'HEAD');
    const validSource = readFileSync(join(repository.folder, 'lab/mine.ts'), 'utf8');
    write('lab/mine.ts', 'export const system = {;\n');
    addCommit('unloadable');
    write('lab/mine.ts', validSource);
    for (const name of ['five', 'six']) addCommit(name);
    // Bisect must not touch this uncommitted change.
    write('lab/mine.ts', `${validSource}// not committed\n`);
    status = git('status', '--porcelain');
  });

  it('finds the branch commit that introduced the bug instead of the merge commit', async () => {
    const result = await bisect(SCENARIO, ...SYSTEM, '--good', 'main~8', '--bad', 'main', '--json');
    expect(result.stderr).toBe('');
    const output = parseBisect(result.stdout, 'stdout');
    expect(result.code).toBe(0);
    expect(output.first).toMatchObject({ commit: commits['bug'], subject: 'bug' });
    expect(output).toMatchObject({ good: commits['base'], bad: commits['six'], candidates: [] });
    expect(output.tried.length).toBeLessThan(9);
  });

  it(
    'prints each tested commit and the number of remaining revisions',
    { tags: 'search' },
    async () => {
      const range = ['--good', commits['left'] ?? '', '--bad', commits['right'] ?? ''];
      const result = await bisect(SCENARIO, ...SYSTEM, ...range);
      expect(result.stderr).toMatch(/the bad commit: [0-9a-f]{10} right\n {2}fails: /);
      expect(result.stderr).toMatch(/\d+ revisions? left: [0-9a-f]{10} /);
      expect(result.stdout).toContain(`${commits['bug'] ?? ''} is the first failing commit`);
    },
  );

  it('removes its worktree and refs and preserves uncommitted changes', () => {
    expect(git('status', '--porcelain')).toBe(status);
    expect(git('worktree', 'list').split('\n')).toHaveLength(1);
    expect(git('for-each-ref', 'refs/bisect')).toBe('');
    expect(checkouts()).toEqual(before);
  });

  it(
    'skips untestable commits and lists the candidates for the first failing commit',
    { tags: 'search' },
    async () => {
      const range = ['--good', commits['four'] ?? '', '--bad', 'main'];
      // The --run command succeeds only on the good and the bad commit, so all others are skipped.
      const endpoints = [commits['four'], commits['six']].join(' ');
      const prepare = `for end in ${endpoints}; do test "$(git rev-parse HEAD)" = $end && ln -s ${repository.folder}/node_modules node_modules && exit 0; done; echo not here >&2; exit 3`;
      const argv = [SCENARIO, ...SYSTEM, ...range, '--run', prepare, '--json'];
      const result = await bisect(...argv);
      const { first, candidates, tried } = parseBisect(result.stdout, 'stdout');
      expect(result.code).toBe(2);
      expect(first).toBeNull();
      const subjects = candidates.map(({ subject }) => subject);
      expect(subjects).toEqual(
        expect.arrayContaining(['bug', 'merge', 'unloadable', 'five', 'six']),
      );
      expect(tried.filter(({ outcome }) => outcome === 'skipped').length).toBeGreaterThan(0);
      expect(tried.at(-1)?.reason).toContain('exited with code 3: not here');
    },
  );

  it.each(
    sampleOf([
      ['main~8', 'main~6', SCENARIO, '--bad', 'the scenario passes on both commits'],
      ['main~1', 'main', SCENARIO, '--good', 'the scenario fails on both commits'],
      ['main', 'main~8', SCENARIO, '--good', 'Swap --good and --bad'],
      ['main~8', 'main~2', SCENARIO, '--bad', /cannot test the bad commit \w+: cannot load/],
      ['nowhere', 'main', SCENARIO, '--good', 'there is no commit nowhere'],
    ]),
  )(
    'rejects --good %s with --bad %s',
    { tags: 'sampled' },
    async (good, bad, scenario, where, reason) => {
      const argv = [scenario, ...SYSTEM, '--good', good, '--bad', bad, '--json'];
      const result = await bisect(...argv);
      expect(result.code).toBe(254);
      expect(JSON.parse(result.stdout)).toMatchObject({ where });
      expect(result.stdout).toMatch(reason);
    },
  );

  it('rejects a bad commit that fails with a different signature', async () => {
    const scenario = JSON.parse(readFileSync(SCENARIO, 'utf8')) as { expected: object };
    const { expected: other } = JSON.parse(readFileSync(OTHER, 'utf8')) as typeof scenario;
    cli.write('other.json', JSON.stringify({ ...scenario, expected: other }));
    const file = join(cli.folder, 'other.json');
    const result = await bisect(file, ...SYSTEM, '--good', 'main~8', '--bad', 'main');
    expect(result.code).toBe(254);
    expect(result.stderr).toMatch(
      /the bad commit fails with \S+, but the failure being bisected is \S+/,
    );
  });

  it('removes its checkout when it is interrupted', async () => {
    const stop = new AbortController();
    const stderr = cli.sink((text) => {
      if (text.includes('fails')) stop.abort();
    });
    const listenForInterrupt = (): AbortSignal => stop.signal;
    const result = await cli.runWith(
      { cwd: join(repository.folder, 'lab'), env: process.env, stderr, listenForInterrupt },
      ...['bisect', SCENARIO, ...SYSTEM, '--good', 'main~8'],
    );
    expect(result.code).toBe(130);
    expect(git('worktree', 'list').split('\n')).toHaveLength(1);
    expect(checkouts()).toEqual(before);
  });

  it('rejects a built-in system and a working directory outside a git repository', async () => {
    const builtInResult = await bisect(SCENARIO, '--system', 'kvpaxos', '--good', 'main~8');
    expect([builtInResult.code, builtInResult.stderr]).toEqual([
      254,
      expect.stringContaining('is built into linlab'),
    ]);
    const argv = ['bisect', SCENARIO, '--good', 'HEAD'];
    const outside = await cli.runWith({ env: process.env }, ...argv);
    expect(outside.code).toBe(254);
    expect(outside.stderr).toContain('is not in a git repository');
  });
});

describe.skipIf(missing('git'))("bisect in linlab's own repository", () => {
  const repository = newRepository();
  afterAll(repository.clear);

  it(
    "runs each commit's own version of linlab and its workspace packages",
    { tags: 'search' },
    async () => {
      const { write, commit, folder } = repository;
      const outputExpression = `JSON.stringify({ verdict: broken ? 'violation' : 'linearizable', anomaly: broken })`;
      write('package.json', '{ "name": "linlab", "type": "module" }');
      write('.gitignore', 'node_modules\n');
      write(
        'src/cli/linlab.ts',
        `import { broken } from 'porcupine-ts';\nconsole.log(${outputExpression});\nprocess.exitCode = broken ? 1 : 0;\n`,
      );
      write('checker/package.json', '{ "name": "porcupine-ts", "type": "module", "main": "x.js" }');
      mkdirSync(join(folder, 'node_modules'));
      symlinkSync('../checker', join(folder, 'node_modules/porcupine-ts'));
      const commitHashes: string[] = [];
      for (const broken of ['null', 'null', "'duplicate-append'", "'duplicate-append'"]) {
        write(
          'checker/x.js',
          `export const broken = ${broken};\n// ${String(commitHashes.length)}\n`,
        );
        commitHashes.push(commit(`commit ${String(commitHashes.length)}`));
      }
      const scenario = JSON.parse(readFileSync(SCENARIO, 'utf8')) as { expected: object };
      const expected = { ...scenario.expected, signature: 'duplicate-append' };
      cli.write('own.json', JSON.stringify({ ...scenario, expected }));
      const argv = ['bisect', join(cli.folder, 'own.json'), '--good', 'HEAD~3', '--json'];
      const result = await cli.runWith({ cwd: folder, env: process.env }, ...argv);
      expect(parseBisect(result.stdout, 'stdout').first?.commit).toBe(commitHashes[2]);
      expect(existsSync(join(folder, 'node_modules/porcupine-ts/x.js'))).toBe(true);
    },
  );
});

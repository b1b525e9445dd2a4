// Tests that linlab still reproduces a saved failure after an unrelated code change shifts its
// timing. linlab does this by trying small variations of the saved schedule ("nearby" schedules).

import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { parseCampaign, parseReplay } from '../../src/schemas/output.ts';
import { createCliHarness } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const FILE = 'corpus/bug.yaml';
const SCENARIO = `# Two clients count at once.
format: linlab/system-scenario@1
replicas: 1
clients:
  - operations: [{ operation: { kind: count } }]
  - operations: [{ operation: { kind: countAndLog } }]
`;

const systemFlags = (version: string): string[] => ['--system', `./${version}.mts`];
const replay = (version: string, ...flags: string[]) =>
  cli.run('replay', FILE, ...systemFlags(version), ...flags);

let savedScenario: string;
beforeAll(async () => {
  const fixture = join(import.meta.dirname, 'fixtures/racy-counter.ts');
  for (const version of ['found', 'shifted', 'fixed', 'throwing']) {
    cli.write(
      `${version}.mts`,
      `import { counter } from '${fixture}';\nexport const system = counter('${version}');`,
    );
  }
  mkdirSync(join(cli.folder, 'corpus'));
  cli.write(FILE, SCENARIO);
  await replay('found', '--update');
  savedScenario = cli.read(FILE);
});
beforeEach(() => void cli.write(FILE, savedScenario));

describe('replaying a saved failure after its timing has changed', () => {
  it('runs only the saved schedule with --exact', async () => {
    const { code, stdout } = await replay('shifted', '--exact', '--json');
    expect([code, parseReplay(stdout, 'stdout').nearby]).toEqual([0, undefined]);
  });

  it.each([[[]], [['--times', '2']]])(
    'finds a failing variation of the saved schedule and suggests --update (flags: %j)',
    async (flags) => {
      const { code, stdout } = await replay('shifted', ...flags);
      expect(stdout).toMatch(
        /passes, but a variation fails .* the saved bug or another one\n.*--update/,
      );
      expect([code, cli.read(FILE)]).toEqual([1, savedScenario]);
    },
  );

  it('keeps a failing variation whose run cannot be repeated', async () => {
    cli.write(
      'unhashed.mts',
      `import { intercept } from '${join(import.meta.dirname, '../lab/campaign/map-system.ts')}';
      import { system as shifted } from './shifted.mts';
      export const system = intercept(shifted, async (scenario, execute) => ({ ...(await execute(scenario)), traceHash: null }));`,
    );
    const { stdout } = await replay('unhashed');
    const copy = resolve(cli.folder, /is saved as (.*bug\.yaml)/.exec(stdout)?.[1] ?? 'none/none');
    onTestFinished(() => rmSync(dirname(copy), { recursive: true, force: true }));
    const { code } = await cli.run('replay', copy, ...systemFlags('shifted'), '--exact');
    expect([code, cli.read(FILE)]).toEqual([1, savedScenario]);
  });

  it("reports the saved schedule's result in the top-level JSON fields and that of its variations in `nearby`", async () => {
    const exact = parseReplay((await replay('shifted', '--exact', '--json')).stdout, 'stdout');
    const searched = parseReplay((await replay('shifted', '--json')).stdout, 'stdout');
    expect(searched).toMatchObject({ ...exact, nearby: { verdict: 'violation' } });
  });

  it('saves the failing schedule with --update and keeps comments', async () => {
    expect((await replay('shifted', '--update')).code).toBe(1);
    expect(cli.read(FILE)).toContain('# Two clients count at once.');
    const output = parseReplay((await replay('shifted', '--exact', '--json')).stdout, 'stdout');
    expect(output).toMatchObject({ verdict: 'violation', matchesExpected: true });
  });

  it('tries schedule variations for a campaign finding that has no expected result', async () => {
    cli.write(FILE, `${SCENARIO}provenance: { seed: 1, case: 2 }\n`);
    expect((await replay('shifted')).code).toBe(1);
  });

  it('reports an inconclusive result and leaves the file unchanged when every call throws', async () => {
    const { code, stderr } = await replay('throwing', '--budget', '5', '--update');
    expect(stderr).toContain('inconclusive');
    expect([code, cli.read(FILE)]).toEqual([2, savedScenario]);
  });

  it('is inconclusive if a time budget ends before any variation', async () => {
    const { code, stdout } = await replay('fixed', '--budget', '0.000001s');
    expect([code, stdout]).toEqual([2, expect.stringContaining('before any variation had run')]);
  });

  it('does not blame a variation if a later run of the saved schedule fails', async () => {
    cli.write(
      'flaky.mts',
      `import { system as fixed } from './fixed.mts';
      import { system as found } from './found.mts';
      let starts = 0;
      export const system = { ...found, start: (host) => (starts++ === 0 ? fixed : found).start(host) };`,
    );
    expect((await replay('flaky')).stdout).toContain(
      'passed at first, but a later run of it fails',
    );
  });

  it('reports the number of passing schedule variations once the bug is fixed', async () => {
    const { code, stdout } = await replay('fixed', '--budget', '40');
    expect(stdout).toContain('40 variations of its schedule passed');
    expect(code).toBe(0);
  });
});

describe('a corpus scenario whose timing has changed', () => {
  const RUN = ['run', '--corpus', 'corpus', '--cases', '1', '--seed', '1', '--workers', '1'];

  it('reports a failing schedule variation in the terminal, in JUnit and in the corpus status', async () => {
    const { stdout } = await cli.run(
      ...RUN,
      ...systemFlags('shifted'),
      '--record-status',
      '--out',
      'a',
    );
    expect(stdout).toMatch(/✗ corpus\/bug.yaml: .* in a nearby schedule/);
    expect(cli.read('a/junit.xml')).toContain('the corpus scenario fails again');
    expect(cli.read('corpus/status.jsonl')).toContain('reproduces');
    expect((await cli.run('corpus', 'corpus', ...systemFlags('found'))).stdout).toContain(
      'on counter',
    );
    expect((await cli.run('corpus', 'corpus', '--system', 'kvpaxos')).stdout).toContain(
      'no status',
    );
  });

  it('tries schedule variations when an interrupted campaign resumes', async () => {
    const interrupted = { listenForInterrupt: () => AbortSignal.abort() };
    await cli.runWith(interrupted, ...RUN, ...systemFlags('shifted'), '--out', 'cut');
    const { stdout } = await cli.run('run', '--resume', 'cut', '--json');
    expect(parseCampaign(stdout, 'stdout').corpus).toMatchObject([
      { nearby: { verdict: 'violation' } },
    ]);
  });

  it('runs only the saved schedule of each corpus scenario with --exact', async () => {
    const { stdout } = await cli.run(
      ...RUN,
      ...systemFlags('shifted'),
      '--exact',
      '--json',
      '--out',
      'b',
    );
    expect(parseCampaign(stdout, 'stdout').corpus?.[0]).not.toHaveProperty('nearby');
    expect(cli.read('b/again.txt')).toContain('--exact');
  });

  it('applies --check-budget to corpus scenarios', async () => {
    const flags = ['--check-budget', '1', '--json', '--out', 'c'];
    const { stdout } = await cli.run(...RUN, ...systemFlags('fixed'), ...flags);
    expect(parseCampaign(stdout, 'stdout').corpus).toMatchObject([{ verdict: 'unknown' }]);
  });
});

describe('--exact and --budget', () => {
  it('replay warns about --budget when the file expects no violation', async () => {
    cli.write(FILE, SCENARIO);
    const { code, stderr } = await replay('shifted', '--budget', '40');
    expect([code, stderr]).toEqual([0, expect.stringContaining('--budget has no effect')]);
  });

  it('run rejects --exact without --corpus', async () => {
    const { code, stderr } = await cli.run('run', '--exact');
    expect([code, stderr]).toEqual([254, expect.stringContaining('--corpus DIR')]);
  });

  it('--emit-test carries --exact and the budget flags into the generated test', async () => {
    const budgets = ['--check-budget', '777', '--step-budget', '888'];
    await replay('found', '--exact', ...budgets, '--emit-test', 'bug.test.ts');
    expect(cli.read('bug.test.ts')).toMatch(/stepsMax: 888.*, 777\)/s);
    expect(cli.read('bug.test.ts')).not.toContain('searchVariations');
  });

  it('shrink --budget applies --guarantee and saves the failure as the expected result', async () => {
    const flags = ['--budget', '30', '--guarantee', 'sequential', '--out', 'small.json'];
    const { stdout } = await cli.run('shrink', FILE, ...systemFlags('found'), ...flags);
    expect(stdout).toContain('replays exactly');
    expect(JSON.parse(cli.read('small.json')).expected.guarantees).toEqual(['sequential']);
    expect(
      (await cli.run('replay', 'small.json', ...systemFlags('found'), '--expected')).code,
    ).toBe(0);
  });
});

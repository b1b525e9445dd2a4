// A saved failure stays a failure when an unrelated change moves its schedule.

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parseCampaign, parseReplay } from '../../src/schemas/output.ts';
import { newDesk } from './captured.ts';

const desk = newDesk();
afterAll(desk.clear);

const FILE = 'corpus/bug.yaml';
const SCENARIO = `# Two clients count at once.
format: linlab/system-scenario@1
replicas: 1
clients:
  - operations: [{ operation: { kind: count } }]
  - operations: [{ operation: { kind: countAndLog } }]
`;

const on = (version: string): string[] => ['--system', `./${version}.mts`];
const replay = (version: string, ...flags: string[]) =>
  desk.run('replay', FILE, ...on(version), ...flags);

let saved: string;
beforeAll(async () => {
  const fixture = join(import.meta.dirname, 'fixtures/racy-counter.ts');
  for (const version of ['found', 'shifted', 'fixed', 'throwing']) {
    desk.write(
      `${version}.mts`,
      `import { counter } from '${fixture}';\nexport const system = counter('${version}');`,
    );
  }
  mkdirSync(join(desk.folder, 'corpus'));
  desk.write(FILE, SCENARIO);
  await replay('found', '--update');
  saved = desk.read(FILE);
});
beforeEach(() => void desk.write(FILE, saved));

describe('replay of a saved failure whose schedule has moved', () => {
  it('passes with --exact', async () => {
    const { code, stdout } = await replay('shifted', '--exact', '--json');
    expect([code, parseReplay(stdout, 'stdout').nearby]).toEqual([0, undefined]);
  });

  it.each([[[]], [['--times', '2']]])('fails and offers --update with flags %j', async (flags) => {
    const { code, stdout } = await replay('shifted', ...flags);
    expect(stdout).toMatch(/still failing.*\n.*--update/);
    expect([code, desk.read(FILE)]).toEqual([1, saved]);
  });

  it('describes the exact run in the existing JSON fields', async () => {
    const exact = parseReplay((await replay('shifted', '--exact', '--json')).stdout, 'stdout');
    const searched = parseReplay((await replay('shifted', '--json')).stdout, 'stdout');
    expect(searched).toMatchObject({ ...exact, nearby: { verdict: 'violation' } });
  });

  it('saves the failing schedule with --update and keeps comments', async () => {
    expect((await replay('shifted', '--update')).code).toBe(1);
    expect(desk.read(FILE)).toContain('# Two clients count at once.');
    const output = parseReplay((await replay('shifted', '--exact', '--json')).stdout, 'stdout');
    expect(output).toMatchObject({ verdict: 'violation', matchesExpected: true });
  });

  it('recognizes a finding without an expectation by its provenance', async () => {
    desk.write(FILE, `${SCENARIO}provenance: { seed: 1, case: 2 }\n`);
    expect((await replay('shifted')).code).toBe(1);
  });

  it('is inconclusive and updates nothing when every call throws', async () => {
    const { code, stderr } = await replay('throwing', '--budget', '5', '--update');
    expect(stderr).toContain('inconclusive');
    expect([code, desk.read(FILE)]).toEqual([2, saved]);
  });

  it('counts the passing variations once the bug is fixed', async () => {
    const { code, stdout } = await replay('fixed', '--budget', '40');
    expect(stdout).toContain('40 variations of its schedule passed');
    expect(code).toBe(0);
  });
});

describe('a corpus with such a failure', () => {
  const RUN = ['run', '--corpus', 'corpus', '--cases', '1', '--seed', '1', '--workers', '1'];

  it('reports it as failing in the text, in JUnit and in its status', async () => {
    const { stdout } = await desk.run(...RUN, ...on('shifted'), '--record-status', '--out', 'a');
    expect(stdout).toMatch(/✗ corpus\/bug.yaml: .* in a nearby schedule/);
    expect(desk.read('a/junit.xml')).toContain('it fails again');
    expect(desk.read('corpus/status.jsonl')).toContain('reproduces');
    expect((await desk.run('corpus', 'corpus', ...on('found'))).stdout).toContain('on counter');
    expect((await desk.run('corpus', 'corpus', '--system', 'kvpaxos')).stdout).toContain(
      'no status',
    );
  });

  it('is searched when an interrupted campaign resumes', async () => {
    const interrupted = { listenForInterrupt: () => AbortSignal.abort() };
    await desk.runWith(interrupted, ...RUN, ...on('shifted'), '--out', 'cut');
    const { stdout } = await desk.run('run', '--resume', 'cut', '--json');
    expect(parseCampaign(stdout, 'stdout').corpus).toMatchObject([
      { nearby: { verdict: 'violation' } },
    ]);
  });

  it('is not searched with --exact', async () => {
    const { stdout } = await desk.run(...RUN, ...on('shifted'), '--exact', '--json', '--out', 'b');
    expect(parseCampaign(stdout, 'stdout').corpus?.[0]).not.toHaveProperty('nearby');
    expect(desk.read('b/again.txt')).toContain('--exact');
  });

  it('is judged within --check-budget', async () => {
    const flags = ['--check-budget', '1', '--json', '--out', 'c'];
    const { stdout } = await desk.run(...RUN, ...on('fixed'), ...flags);
    expect(parseCampaign(stdout, 'stdout').corpus).toMatchObject([{ verdict: 'unknown' }]);
  });
});

describe('flags', () => {
  it('replay warns about --budget when the file expects no violation', async () => {
    desk.write(FILE, SCENARIO);
    const { code, stderr } = await replay('shifted', '--budget', '40');
    expect([code, stderr]).toEqual([0, expect.stringContaining('--budget has no effect')]);
  });

  it('run refuses --exact without a corpus', async () => {
    const { code, stderr } = await desk.run('run', '--exact');
    expect([code, stderr]).toEqual([254, expect.stringContaining('--corpus DIR')]);
  });

  it('an emitted test keeps --exact and the budgets', async () => {
    const budgets = ['--check-budget', '777', '--step-budget', '888'];
    await replay('found', '--exact', ...budgets, '--emit-test', 'bug.test.ts');
    expect(desk.read('bug.test.ts')).toMatch(/stepsMax: 888.*, 777\)/s);
    expect(desk.read('bug.test.ts')).not.toContain('searchVariations');
  });

  it('shrink --budget applies --guarantee and writes a file that expects its failure', async () => {
    const flags = ['--budget', '30', '--guarantee', 'sequential', '--out', 'small.json'];
    const { stdout } = await desk.run('shrink', FILE, ...on('found'), ...flags);
    expect(stdout).toContain('--guarantee sequential');
    expect((await desk.run('replay', 'small.json', ...on('found'), '--expected')).code).toBe(0);
  });
});

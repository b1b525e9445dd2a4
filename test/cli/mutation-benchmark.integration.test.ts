// Tests the mutation benchmark, which measures how quickly mutants are detected and compares the
// results with a baseline.

import { resolve } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { measureFalseAlarms } from '../../src/cli/mutants/correct-variants.ts';
import type { Io } from '../../src/cli/io/io.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../src/lab/generate/generate.ts';
import { newGenerator } from '../kvpaxos/plain-cases.ts';
import { PORTFOLIO } from '../../src/lab/generate/strategies.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import type { Trial, MutantSummary } from '../../src/lab/benchmark/mutation-benchmark.ts';
import {
  describeRegression,
  spreadOf,
  summarizeTrials,
} from '../../src/lab/benchmark/mutation-benchmark.ts';
import {
  parseMutationBenchmark,
  correctVariantsSchema,
} from '../../src/schemas/mutation-benchmark.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { createCliHarness } from './cli-harness.ts';
import { withStableCases } from './fixtures/stable-cases.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const MUTANT = resolve(import.meta.dirname, 'fixtures/simulated-only.ts');
const SAVED_FAILURE = resolve(import.meta.dirname, 'fixtures/stable-no-dedup.ts');

function trial(cases: number, parts: number | null): Trial {
  const rest = { signature: 'stale-read', overrides: 0, shrinkRuns: 9, shrinkMs: 9 };
  const shape = { form: `${String(parts)} gets`, loose: parts === 5 ? 1 : 0 };
  const found = parts === null ? null : { ...rest, ...shape, parts, soundPasses: true };
  return { seed: 1, cases, cpuMs: 10, found };
}

describe('mutant summary', () => {
  it("grades a mutant's difficulty by the median number of cases needed to find it, including trials that missed it", () => {
    const easy = summarizeTrials('x', [trial(10, 3), trial(50, 4), trial(900, 5)]);
    expect(easy).toMatchObject({ grade: 'easy', censored: 0, cases: { median: 50, max: 900 } });
    const hard = summarizeTrials('x', [trial(10, 3), trial(2000, null), trial(2000, null)]);
    expect(hard).toMatchObject({ grade: 'hard', censored: 2, cases: { median: null, min: 10 } });
    expect(summarizeTrials('x', [trial(51, 3)]).grade).toBe('medium');
    expect(summarizeTrials('x', [trial(501, 3)]).grade).toBe('hard');
    expect(hard.shrunk?.parts).toEqual({ median: 3, min: 3, max: 3 });
    expect(easy.shrunk).toMatchObject({ forms: 3, minimal: 2 });
    expect(summarizeTrials('x', [trial(2000, null)]).shrunk).toBeNull();
    expect(() => spreadOf([])).toThrow('empty list');
  });

  it('reports a regression when detection takes over three times as many cases or the shrunk scenario grows too much', () => {
    const before = summarizeTrials('x', [trial(100, 4)]);
    const regressionOf = (row: MutantSummary): string | null => describeRegression(row, before);
    expect(regressionOf(summarizeTrials('x', [trial(300, 6)]))).toBeNull();
    expect(regressionOf(summarizeTrials('x', [trial(301, 4)]))).toContain(
      '301 cases to the first finding (baseline: 100)',
    );
    expect(regressionOf(summarizeTrials('x', [trial(100, 7)]))).toContain('shrunk to 7');
    const missed = regressionOf(summarizeTrials('x', [trial(2000, null)]));
    expect(missed).toBe('x: more than 2000 cases to the first finding (baseline: 100)');
    expect(regressionOf(summarizeTrials('x', [trial(300, null)]))).toBeNull();
  });

  it('reports a regression when the same number of trials now shrinks to more than three distinct scenarios', () => {
    const rowOf = (...forms: number[]): MutantSummary =>
      summarizeTrials(
        'x',
        forms.map((form) => trial(100, form)),
      );
    const worse = describeRegression(rowOf(3, 4, 5, 6), rowOf(3, 3, 4, 5));
    expect(worse).toBe('x: shrunk to 4 different forms (baseline: 3)');
    expect(describeRegression(rowOf(3, 3, 4, 5), rowOf(3, 3, 3, 3))).toBeNull();
    expect(describeRegression(rowOf(3, 4, 5, 6), rowOf(3, 4, 5))).toBeNull();
  });
});

describe('mutation benchmark command', () => {
  it(
    'measures each mutant, saves the results and accepts them as a baseline',
    { tags: 'search' },
    async () => {
      const argv = [
        'mutants',
        '--mutants',
        `minority-quorum,${SAVED_FAILURE}`,
        '--trials',
        '2',
        '--cases',
        '300',
      ];
      const result = await cli.run(...argv, '--out', 'zoo.json');
      expect(result.code).toBe(0);
      expect(result.stdout).toMatch(/^minority-quorum +\w+ +2\/2 /m);
      expect(result.stderr).toContain('1 of 2: minority-quorum');
      const benchmark = parseMutationBenchmark(cli.read('zoo.json'), 'zoo.json');
      expect(benchmark.rows.map(({ trials }) => trials)).toEqual([2, 2]);
      expect(benchmark.rows[0]).toMatchObject({ failOnSound: 0, censored: 0 });
      const baselineResult = await cli.run(
        ...argv.with(2, 'minority-quorum'),
        '--baseline',
        'zoo.json',
        '--json',
      );
      expect(baselineResult.code).toBe(0);
      const counts = parseMutationBenchmark(baselineResult.stdout, 'stdout').rows.map(
        ({ cases }) => cases,
      );
      expect(counts).toEqual([benchmark.rows[0]?.cases]);
    },
  );

  it('reports a missed mutant as a regression only if enough cases were run', async () => {
    const argv = ['mutants', '--mutants', 'rounds-start-anew', '--trials', '1'];
    await cli.run(...argv, '--cases', '60', '--out', 'missed.json');
    const benchmark = parseMutationBenchmark(cli.read('missed.json'), 'missed.json');
    const rows = benchmark.rows.map((row) => ({ ...row, cases: { min: 1, median: 10, max: 20 } }));
    cli.write('sooner.json', JSON.stringify({ ...benchmark, rows }));
    const worse = await cli.run(...argv, '--cases', '60', '--baseline', 'sooner.json');
    expect(worse.code).toBe(1);
    expect(worse.stdout).toContain(
      'regression: kvpaxos:rounds-start-anew: more than 60 cases to the first finding (baseline: 10)',
    );
    const brief = await cli.run(...argv, '--cases', '5', '--baseline', 'sooner.json');
    expect(brief.code).toBe(2);
    expect(brief.stdout).not.toContain('regression');
  });

  it('exits with code 2 for a missed mutant and rejects an unknown mutant name', async () => {
    const result = await cli.run(
      'mutants',
      '--mutants',
      'lease-forgotten',
      '--trials',
      '1',
      '--cases',
      '3',
    );
    expect(result.code).toBe(2);
    expect(result.stdout).toContain('> 3');
    const unknown = await cli.run('mutants', '--mutants', 'no-dedub');
    expect(unknown.code).toBe(254);
    expect(unknown.stderr).toContain('did you mean kvpaxos:no-dedup?');
  });

  it('rejects a correct system in --mutants', async () => {
    const correctSystemResult = await cli.run(
      'mutants',
      '--mutants',
      'no-dedup,kvpaxos',
      '--cases',
      '3',
    );
    expect(correctSystemResult.code).toBe(254);
    expect(correctSystemResult.stderr).toContain('kvpaxos is not a mutant');
    const variantResult = await cli.run('mutants', '--mutants', 'read-at-noop', '--cases', '3');
    expect(variantResult.code).toBe(254);
    expect(variantResult.stderr).toContain('--correct-variants');
  });
});

describe('mutation benchmark on correct variants', () => {
  it('reports no false alarms for correct variants', async () => {
    const argv = ['mutants', '--correct-variants', '--mutants', 'no-dedup,read-at-noop'];
    const result = await cli.run(...argv, '--cases', '20', '--out', 'twins.json');
    expect(result.code).toBe(0);
    expect(result.stdout).toMatch(
      /^only-in-turn +20 cases, 0 false alarms; correct variant of no-dedup$/m,
    );
    expect(result.stdout).toContain('2 correct variants: 40 cases, 0 false alarms');
    expect(result.stderr).toContain('2 of 2: only-in-turn');
    const jsonResult = await cli.run(...argv, '--cases', '20', '--json');
    const variants = correctVariantsSchema.parse(JSON.parse(jsonResult.stdout));
    expect(variants).toEqual(JSON.parse(cli.read('twins.json')));
    expect(variants.rows.map(({ system, cases }) => [system, cases])).toEqual([
      ['kvpaxos:read-at-noop', 20],
      ['kvpaxos:only-in-turn', 20],
    ]);
  });

  it('prints the case number of each false alarm and exits with code 1', async () => {
    const mutant = withStableCases(findSystem('kvpaxos:answer-when-proposed') ?? CORRECT_STORE);
    const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: mutant.faults });
    const expected = Array.from({ length: 20 }, (_, index) => {
      const { signature } = checkRun(simulate(generateScenario(generator, 1, index), mutant.code));
      return signature === null ? null : { case: index, signature };
    }).filter((alarm) => alarm !== null);
    expect(expected.length).toBeGreaterThan(1);
    const outputLines: string[] = [];
    const codes: number[] = [];
    const io: Io = {
      stdout: cli.sink((text) => outputLines.push(text)),
      stderr: cli.sink(() => undefined),
      readStdin: () => Promise.resolve(new Uint8Array()),
      env: {},
      cwd: cli.folder,
      command: 'npx linlab',
      listenForInterrupt: () => new AbortController().signal,
    };
    const context = { io, setExitCode: (code: number) => codes.push(code) };
    const flags = { seed: 1, replicas: 3, cases: 20, strategy: PORTFOLIO };
    await measureFalseAlarms(context, [{ ...mutant, twinOf: mutant.name }], flags);
    expect(codes).toEqual([1]);
    expect(outputLines.filter((text) => text.startsWith('false alarm'))).toEqual(
      expected.map(
        (alarm) =>
          `false alarm: ${alarm.signature} in case ${String(alarm.case)} of seed 1 with 3 replicas\n`,
      ),
    );
  });

  it('exits with code 130 when interrupted', async () => {
    const listenForInterrupt = (): AbortSignal => AbortSignal.abort();
    const result = await cli.runWith(
      { listenForInterrupt },
      'mutants',
      '--correct-variants',
      '--cases',
      '20',
    );
    expect(result.code).toBe(130);
    expect(result.stdout).toContain('0 correct variants: 0 cases');
  });

  it('rejects a mutant that has no correct variant, and rejects --trials', async () => {
    const withoutVariant = await cli.run('mutants', '--correct-variants', '--mutants', MUTANT);
    expect(withoutVariant.code).toBe(254);
    expect(withoutVariant.stderr).toContain('there is no correct variant of simulated-only');
    const withTrials = await cli.run('mutants', '--correct-variants', '--trials', '2');
    expect(withTrials.code).toBe(254);
  });
});

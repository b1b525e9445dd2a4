// Tests --check-budget. When the checker exhausts its state budget, the verdict is unknown and
// linlab suggests a larger budget.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { formatScenario, parseRun } from '../../src/builtin/formats.ts';
import { parseReplay } from '../../src/schemas/output.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { SMALL_CHECK_BUDGET, mixedFaultScenario, createUndecidedRun } from '../report/records.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SMALL_BUDGET = ['--check-budget', String(SMALL_CHECK_BUDGET)];
const LARGE_BUDGET = ['--check-budget', String(SMALL_CHECK_BUDGET * 10)];
const SIM = ['--host', 'sim'];

beforeAll(() => {
  cli.write('storm.json', formatScenario(mixedFaultScenario(4, 10)));
  cli.write('storm.run.json', formatRun(createUndecidedRun()));
});

describe('--check-budget', () => {
  it('replay reports unknown with a small budget and reaches a verdict with the suggested budget', async () => {
    const smallBudgetResult = await cli.run('replay', 'storm.json', ...SIM, ...SMALL_BUDGET);
    expect(smallBudgetResult.code).toBe(2);
    expect(smallBudgetResult.stdout).toContain('? unknown');
    expect(smallBudgetResult.stdout).toMatch(
      /The checker stopped after 20 states, at its state limit; \d of 3 keys (are|is) undecided/,
    );
    expect(smallBudgetResult.stdout).toContain(
      `a larger budget may produce a verdict: ${LARGE_BUDGET.join(' ')}`,
    );
    const largeBudgetResult = await cli.run(
      'replay',
      'storm.json',
      ...SIM,
      ...LARGE_BUDGET,
      '--json',
    );
    expect(largeBudgetResult.code).toBe(0);
    expect(parseReplay(largeBudgetResult.stdout, 'stdout').verdict).toBe('linearizable');
  });

  it(
    'the report of an undecided run explains the unknown verdict and suggests a larger budget',
    { tags: 'slow' },
    async () => {
      const result = await cli.run('report', 'storm.json', ...SMALL_BUDGET, '--out', 'storm.html');
      expect(result.code).toBe(0);
      const page = cli.read('storm.html');
      expect(page).toContain('<title>unknown: kvpaxos</title>');
      const pageText = page.replace(/<[^>]*>/g, '').replace(/\s+/g, ' ');
      expect(pageText).toContain(`npx linlab replay storm.json ${LARGE_BUDGET.join(' ')}`);
      expect(pageText).toMatch(/linearizable \? not known The checker stopped after 20 states/);
      expect(pageText).not.toContain('✓ holds');
    },
  );

  it.each([
    [[], 0, 'linearizable'],
    [SMALL_BUDGET, 2, 'unknown'],
    [LARGE_BUDGET, 0, 'linearizable'],
    [[...SMALL_BUDGET, '--guarantee', 'sequential'], 2, 'unknown'],
    [[...LARGE_BUDGET, '--guarantee', 'sequential'], 0, 'holds'],
  ] as const)(
    'recheck applies the flags %j to an undecided run record',
    async (flags, code, verdict) => {
      const result = await cli.run('recheck', 'storm.run.json', ...flags, '--json');
      expect(result.code).toBe(code);
      expect(parseJsonOutput(result)).toMatchObject({ verdict });
    },
  );

  it("a run record stores the checker's budget and progress", () => {
    const { judgement } = parseRun(cli.read('storm.run.json'), 'storm.run.json');
    expect(judgement).toMatchObject({
      verdict: 'unknown',
      gaveUp: { statesMax: SMALL_CHECK_BUDGET },
    });
    expect(judgement.gaveUp?.keys).toMatchObject({ all: 3 });
  });

  it.each(['0', '-1', '1.5', 'many'])('rejects %s as a state budget', async (text) => {
    const result = await cli.run('replay', 'storm.json', ...SIM, '--check-budget', text);
    expect(result.code).toBe(254);
    expect(result.stderr).toContain('--check-budget');
    expect(result.stderr).toContain('Expected a whole number from 1.');
  });
});

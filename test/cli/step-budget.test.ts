// Tests --step-budget. A run that exhausts its step budget has an unknown verdict.

import { afterAll, expect, it } from 'vitest';
import { formatScenario, parseRun } from '../../src/builtin/formats.ts';
import { LOST_WRITE } from '../report/records.ts';
import { executeOnce } from '../../src/lab/replay/execute.ts';
import { CORRECT_STORE } from '../../src/kvpaxos/testing/registry.ts';
import { formatRun } from '../../src/schemas/run.ts';
import { createCliHarness, parseJsonOutput } from './cli-harness.ts';

const cli = createCliHarness();
afterAll(cli.clear);

const SIM = ['--host', 'sim'];

it(
  'replay reports an exhausted step budget and suggests a larger one',
  { tags: 'slow' },
  async () => {
    cli.write('run.json', formatScenario(LOST_WRITE));
    const smallBudgetResult = await cli.run(
      'replay',
      'run.json',
      ...SIM,
      '--step-budget',
      '50',
      '--report',
      'a.html',
    );
    expect(smallBudgetResult.code).toBe(2);
    expect(smallBudgetResult.stdout).toContain('The run reached its limit of 50 steps');
    expect(smallBudgetResult.stdout).toContain(
      'a larger budget may produce a verdict: --step-budget 500',
    );
    const pageText = cli
      .read('a.html')
      .replace(/<[^>]*>/g, '')
      .replace(/\s+/g, ' ');
    expect(pageText).toContain('npx linlab replay run.json --step-budget 500');
    const largeBudgetResult = await cli.run('replay', 'run.json', ...SIM, '--step-budget', '50000');
    expect(largeBudgetResult.code).toBe(0);
  },
);

it('replay --expected exits with code 2 when the step budget runs out', async () => {
  await cli.run('replay', cli.write('kept.json', formatScenario(LOST_WRITE)), ...SIM, '--update');
  const result = await cli.run('replay', 'kept.json', ...SIM, '--expected', '--step-budget', '50');
  expect(result.code).toBe(2);
});

it('recheck keeps the unknown verdict of a run that exhausted its step budget', async () => {
  const record = await executeOnce(CORRECT_STORE, 'sim', LOST_WRITE, undefined, null, {
    stepsMax: 50,
  });
  const text = formatRun(record);
  expect(parseRun(text, 'cut.run.json')).toMatchObject({ isCutShort: true, steps: 50 });
  const result = await cli.run('recheck', cli.write('cut.run.json', text), '--json');
  expect([result.code, parseJsonOutput(result)['verdict']]).toEqual([2, 'unknown']);
});

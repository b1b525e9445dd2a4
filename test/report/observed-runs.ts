// Replays scenarios while recording replica states, to give reports the same inputs as the CLI
// does.

import type { Scenario } from '../../src/lab/scenario/scenario.ts';
import type { RunReportOptions } from '../../src/report/report.ts';
import { explainBrokenRule } from '../../src/kvpaxos/report/explanation/broken-rule.ts';
import { observeRun } from '../../src/kvpaxos/testing/sim/observe.ts';
import type { ReplayInput, StepLogs } from '../../src/report/plugin.ts';
import { buildStepLogs } from '../../src/kvpaxos/report/view/build-step-log.ts';
import { buildRunView } from './with-plugin.ts';
import { CORRECT_STORE, findSystem } from '../../src/kvpaxos/testing/registry.ts';
import { RULE_QUESTIONS } from '../../src/kvpaxos/report/explanation/rule-questions.ts';
import { simulateRecord } from './records.ts';

const codeOf = (mutant: string | null) =>
  findSystem(`kvpaxos:${mutant ?? ''}`)?.code ?? CORRECT_STORE.code;

/**
 * Returns report options with replica states. For a mutant, adds the violated rule and the baseline
 * run on unmodified kvpaxos.
 */
export function createReportOptions(scenario: Scenario, mutant: string | null): RunReportOptions {
  const correctCode = CORRECT_STORE.code;
  const system = findSystem(`kvpaxos:${mutant ?? ''}`);
  const stateSource = {
    kind: 'again',
    watch: () => observeRun(scenario, codeOf(mutant), correctCode),
    watchSound: mutant === null ? null : () => observeRun(scenario, correctCode, correctCode),
    questions: RULE_QUESTIONS,
  } as const;
  const extra = { command: 'npx linlab replay x.json', version: '0.1.0' };
  if (mutant === null) return { ...extra, states: stateSource };
  const brokenRule =
    system === undefined ? null : explainBrokenRule(system, simulateRecord(scenario, mutant));
  return {
    ...extra,
    broken: brokenRule,
    states: stateSource,
    sound: simulateRecord(scenario, null),
  };
}

/**
 * Builds the step-by-step log of a scenario. For a mutant, also builds the log of unmodified
 * kvpaxos and finds the first step at which the two differ.
 */
export function simulateStepLogs(scenario: Scenario, mutant: string | null): StepLogs {
  const createReplayInput = (name: string | null): ReplayInput => {
    const run = simulateRecord(scenario, name);
    const steps = observeRun(scenario, codeOf(name), CORRECT_STORE.code);
    return { record: run, operations: buildRunView(run).operations, steps };
  };
  return buildStepLogs(createReplayInput(mutant), mutant === null ? null : createReplayInput(null));
}

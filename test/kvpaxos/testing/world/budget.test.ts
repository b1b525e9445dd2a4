// Tests the simulator's step budget, which grows with virtual time and the number of operations.
// Exceeding it gives an unknown verdict, or a livelock if virtual time has stopped advancing.

import { assert, describe, expect, it } from 'vitest';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { newBudget, checkStepBudget } from '../../../../src/kvpaxos/testing/world/budget.ts';
import { nextAction } from '../../../../src/kvpaxos/testing/world/scheduler.ts';
import { applyResult } from '../../../../src/kvpaxos/testing/world/apply-result.ts';
import { outcomeOf } from '../../../../src/kvpaxos/testing/world/outcome.ts';
import { newWorld } from '../../../../src/kvpaxos/testing/world/world.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';

const LONG_IDLE_SCENARIO: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 9,
  cluster: { spares: 3 },
  clients: [
    { operations: [{ afterMs: 1_100_000, operation: { kind: 'put', key: 'x', value: 'a' } }] },
  ],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: null,
};

describe('the step budget', () => {
  it(
    'the default budget is large enough for a correct cluster that idles for a long time',
    { tags: 'search' },
    () => {
      const outcome = simulate(LONG_IDLE_SCENARIO, CORRECT_CODE, { hash: false, trace: true });
      expect(outcome.trace).toBeNull();
      expect(outcome.steps).toBeGreaterThan(500_000);
      expect(checkRun(outcome).verdict).toBe('linearizable');
      expect(outcome.isCutShort).toBeUndefined();
    },
  );

  it('a run stopped by stepsMax has an unknown verdict unless its history already shows a violation', () => {
    const outcome = simulate(LONG_IDLE_SCENARIO, CORRECT_CODE, { stepsMax: 1000 });
    expect(outcome).toMatchObject({ steps: 1000, isCutShort: true, failures: [] });
    expect(checkRun(outcome)).toMatchObject({ verdict: 'unknown', signature: null });
    const violatingOutcome = { ...outcome, history: [...NON_LINEARIZABLE_HISTORY] };
    expect(checkRun(violatingOutcome).verdict).toBe('violation');
  });

  it(
    'a run that keeps taking steps without advancing virtual time is a liveness violation',
    { tags: 'slow' },
    () => {
      const world = newWorld({ ...LONG_IDLE_SCENARIO, replicas: 1, cluster: {} }, { hash: false });
      for (let action = nextAction(world); action !== null; action = nextAction(world)) {
        const timer = { kind: 'timer', timer: 'heartbeat', afterMs: 0, jitterMs: 0 } as const;
        applyResult(world, action, {
          kind: 'replica',
          effects: [timer],
          digest: null,
          statusFormat: null,
        });
      }
      const outcome = outcomeOf(world);
      expect(outcome.isCutShort).toBeUndefined();
      expect(checkRun(outcome)).toMatchObject({ verdict: 'violation', signature: 'liveness' });
    },
  );

  it('replicas that send two messages for each one end the run early as a storm', () => {
    const scenario = { ...LONG_IDLE_SCENARIO, replicas: 2, cluster: {} };
    const { trace } = simulate(scenario, CORRECT_CODE, { trace: true, stepsMax: 20 });
    const [send] = (trace ?? []).flatMap((entry) =>
      entry.kind === 'replica' ? entry.effects.filter((effect) => effect.kind === 'send') : [],
    );
    assert(send !== undefined);
    const world = newWorld(scenario, { hash: false, stepsMax: 20_000 });
    for (let action = nextAction(world); action !== null; action = nextAction(world))
      applyResult(world, action, {
        kind: 'replica',
        effects: [send, send],
        digest: null,
        statusFormat: null,
      });
    const outcome = outcomeOf(world);
    expect([checkRun(outcome).signature, outcome.isCutShort]).toEqual(['message-storm', undefined]);
    const { signature } = checkRun({ ...outcome, history: [...NON_LINEARIZABLE_HISTORY] });
    expect(signature).toBe('value-never-written');
  });

  it('exceeding the budget is not reported as a livelock while virtual time advances', () => {
    const budget = newBudget(LONG_IDLE_SCENARIO, null);
    const allowedSteps = budget.initial + 7 * budget.perMs;
    expect(checkStepBudget(budget, allowedSteps - 1, 7)).toBe('goes-on');
    expect(checkStepBudget(budget, allowedSteps, 7)).toBe('goes-on');
    expect(checkStepBudget(budget, allowedSteps + budget.perMs, 8)).toBe('spent');
  });
});

const NON_LINEARIZABLE_HISTORY = [
  { process: 0, type: 'invoke', time: 0, input: { kind: 'get', key: 'x' } },
  { process: 0, type: 'ok', time: 5, output: 'never written' },
] as const;

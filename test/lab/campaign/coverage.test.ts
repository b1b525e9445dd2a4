// Tests how a campaign measures coverage, and when it reports that coverage is too low for a pass.

import { describe, expect, it } from 'vitest';
import type { Coverage } from '../../../src/lab/campaign/statistics/coverage.ts';
import {
  addCoverage,
  coverageOf,
  NO_COVERAGE,
} from '../../../src/lab/campaign/statistics/coverage.ts';
import type { RunOutcome } from '../../../src/lab/run/outcome.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';
import { EMPTY_SUM } from '../../../src/lab/campaign/execution/batch.ts';
import { assessEvidence } from '../../../src/lab/campaign/inconclusive.ts';

const SUFFICIENT_COVERAGE: Coverage = {
  ok: 900,
  fail: 50,
  info: 50,
  faultyWrites: 80,
  leaderChanges: 60,
  marks: { elected: 90, retried: 1 },
};
const COVERAGE_POINTS = ['elected', 'retried'];

function inconclusiveReasons({
  marks,
  ...counts
}: {
  cases: number;
  coverage: Coverage;
  marks: string[];
}): readonly string[] | undefined {
  const mix = { ...EMPTY_SUM.mix, planned: { crash: 1 } };
  return assessEvidence({ ...EMPTY_SUM, mix, ...counts }, marks).inconclusive.map(
    ({ reason }) => reason,
  );
}

describe('assessEvidence', () => {
  it('gives a reason for each coverage gap, and none for sufficient coverage', () => {
    expect(
      inconclusiveReasons({ cases: 100, coverage: SUFFICIENT_COVERAGE, marks: COVERAGE_POINTS }),
    ).toEqual([]);
    const mostlyIndeterminate = { ...SUFFICIENT_COVERAGE, ok: 100, fail: 0, info: 900 };
    expect(
      inconclusiveReasons({ cases: 100, coverage: mostlyIndeterminate, marks: COVERAGE_POINTS }),
    ).toEqual(['only 10 % of all operations succeeded']);
    const faultFree = { ...SUFFICIENT_COVERAGE, faultyWrites: 0, leaderChanges: 0 };
    expect(
      inconclusiveReasons({ cases: 100, coverage: faultFree, marks: COVERAGE_POINTS }),
    ).toEqual(['no write was in flight during any fault', 'the leader never changed']);
  });

  it('reports unreached coverage points only after 5,000 cases', () => {
    const coverage = { ...SUFFICIENT_COVERAGE, marks: { elected: 90 } };
    expect(inconclusiveReasons({ cases: 4999, coverage, marks: COVERAGE_POINTS })).toEqual([]);
    expect(inconclusiveReasons({ cases: 5000, coverage, marks: COVERAGE_POINTS })).toEqual([
      'coverage points never reached: retried',
    ]);
  });

  it('does not require a leader change if the host cannot observe leaders', () => {
    const coverage = { ...SUFFICIENT_COVERAGE, leaderChanges: null };
    expect(inconclusiveReasons({ cases: 100, coverage, marks: [] })).toEqual([]);
  });

  it('reports missing coverage from the first case on, but a low nonzero success rate only after 20 cases', () => {
    const faultFree = { ...SUFFICIENT_COVERAGE, faultyWrites: 0, leaderChanges: 0 };
    const reasons = ['no write was in flight during any fault', 'the leader never changed'];
    expect(inconclusiveReasons({ cases: 1, coverage: faultFree, marks: COVERAGE_POINTS })).toEqual(
      reasons,
    );
    const lowSuccessRate = { ...SUFFICIENT_COVERAGE, ok: 1, fail: 0, info: 9 };
    expect(
      inconclusiveReasons({ cases: 19, coverage: lowSuccessRate, marks: COVERAGE_POINTS }),
    ).toEqual([]);
    expect(
      inconclusiveReasons({ cases: 20, coverage: lowSuccessRate, marks: COVERAGE_POINTS }),
    ).toHaveLength(1);
    expect(
      inconclusiveReasons({
        cases: 1,
        coverage: { ...lowSuccessRate, ok: 0 },
        marks: COVERAGE_POINTS,
      }),
    ).toEqual(['only 0 % of all operations succeeded']);
    const noCases = { cases: 0, coverage: NO_COVERAGE, marks: COVERAGE_POINTS };
    expect(inconclusiveReasons(noCases)).toEqual(['no case was executed']);
  });
});

describe('coverage', () => {
  const scenarioWith = (faults: string): ReturnType<typeof parseScenario> =>
    parseScenario(
      `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - { afterMs: 1000, operation: { kind: put, key: x, value: a } }
faults: ${faults}
`,
      'x.yaml',
    );
  const coverageWith = (faults: string): Coverage => {
    const scenario = scenarioWith(faults);
    return coverageOf(simulate(scenario, CORRECT_STORE.code));
  };

  it('counts a write only if it was in flight during a fault', () => {
    expect(coverageWith('[]').faultyWrites).toBe(0);
    expect(coverageWith('[{ kind: pause, atMs: 100, forMs: 100, target: 2 }]').faultyWrites).toBe(
      0,
    );
    expect(coverageWith('[{ kind: pause, atMs: 900, forMs: 500, target: 2 }]').faultyWrites).toBe(
      1,
    );
    expect(coverageWith('[{ kind: pause, atMs: 5000, forMs: 100, target: 2 }]').faultyWrites).toBe(
      0,
    );
  });

  it('treats a write without a response as in flight until the end of the run', () => {
    const scenario = scenarioWith('[{ kind: pause, atMs: 5000, forMs: 100, target: 2 }]');
    const outcome: RunOutcome = simulate(scenario, CORRECT_STORE.code);
    const history = outcome.history.filter(({ type }) => type === 'invoke');
    const faultPeriods = [{ fault: 0, fromMs: 5000, toMs: 5100 }];
    expect(coverageOf({ ...outcome, history, faultPeriods }).faultyWrites).toBe(1);
    expect(coverageOf({ ...outcome, faultPeriods }).faultyWrites).toBe(0);
  });

  it('counts a leader change when the leader crashes, and none without faults', () => {
    expect(coverageWith('[]').leaderChanges).toBe(0);
    const crash = '[{ kind: crash, atMs: 1001, forMs: 900, target: leader }]';
    expect(coverageWith(crash).leaderChanges).toBe(1);
  });

  it('sums to the same coverage in either order', () => {
    const generator = newGenerator({
      ...DEFAULT_LIMITS,
      replicas: 3,
      faults: CORRECT_STORE.faults,
    });
    const cases = [0, 1, 2, 3].map((index) => {
      const scenario = generateScenario(generator, 5, index);
      return coverageOf(simulate(scenario, CORRECT_STORE.code));
    });
    const total = cases.reduce(addCoverage);
    expect([...cases].reverse().reduce(addCoverage)).toEqual(total);
    expect(addCoverage(NO_COVERAGE, total)).toEqual(total);
    expect(total.ok).toBeGreaterThan(0);
  });
});

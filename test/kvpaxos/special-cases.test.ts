// Checks that unmodified kvpaxos passes the generated cases that use special workloads or faults,
// such as a steady load. The runs also check the invariants that detect protocol errors before
// clients can see them.

// @module-tag slow
// @module-tag sampled

import { expect, test } from 'vitest';
import { runs } from '../support/runs.ts';
import { DEFAULT_LIMITS, newGenerator, generateScenario } from '../../src/lab/generate/generate.ts';
import { checkRun } from '../../src/lab/run/check-run.ts';
import { FAULT_KINDS } from '../../src/kvpaxos/testing/faults.ts';
import { STORE_CASES } from '../../src/kvpaxos/testing/generate/generator.ts';
import type { SpecialCase } from '../../src/kvpaxos/testing/generate/special-cases.ts';
import { selectSpecialCase } from '../../src/kvpaxos/testing/generate/special-cases.ts';
import { CORRECT_CODE } from '../../src/kvpaxos/testing/protocol-rules.ts';
import { simulate } from '../../src/kvpaxos/testing/sim/simulate.ts';

const SEED = 77;
const limits = { ...DEFAULT_LIMITS, replicas: 3, faults: FAULT_KINDS };
const generator = newGenerator({ ...limits, ...STORE_CASES });
const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const indices = range(runs(8000));

test.each<[SpecialCase, RegExp]>([
  ['faults', /"message":"heard"|"event":"answers"/],
  ['backlog', /"batchUnits".*"rounds".*"drop"|"rounds".*"drop".*"batchUnits"/],
  ['growth', /"append"/],
  ['retries', /"clockOffsetsMs".*"message":"reply"/],
])('unmodified kvpaxos passes special cases of kind %s', (kind, expectedPattern) => {
  const cases = indices.filter((index) => selectSpecialCase(index) === kind);
  const scenarios = cases.map((index) => generateScenario(generator, SEED, index));
  expect(scenarios.some((scenario) => expectedPattern.test(JSON.stringify(scenario)))).toBe(true);
  const code = { ...CORRECT_CODE, checksEarlyWarnings: true };
  const failed = scenarios.flatMap((scenario) => {
    const { verdict, explanation } = checkRun(simulate(scenario, code, { hash: false }));
    return verdict === 'linearizable' ? [] : [explanation];
  });
  expect(failed).toEqual([]);
});

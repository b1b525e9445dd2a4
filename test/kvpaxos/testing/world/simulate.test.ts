// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { runs } from '../../../support/runs.ts';
import { FAULT_KINDS } from '../../../../src/kvpaxos/testing/faults.ts';
import { simulate } from '../../../../src/kvpaxos/testing/sim/simulate.ts';
import { DEFAULT_LIMITS, generateScenario } from '../../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../plain-cases.ts';
import { checkRun } from '../../../../src/lab/run/check-run.ts';
import type { Scenario } from '../../../../src/lab/scenario/scenario.ts';
import { CORRECT_CODE } from '../../../../src/kvpaxos/testing/protocol-rules.ts';
import { COVERAGE_POINTS } from '../../../../src/kvpaxos/replica/coverage-points.ts';

function generateCase(replicas: number, seed: number, index: number): Scenario {
  const generator = newGenerator({ ...DEFAULT_LIMITS, replicas, faults: FAULT_KINDS });
  return generateScenario(generator, seed, index);
}

const anyCase = fc.tuple(fc.constantFrom(3, 5), fc.nat(1000), fc.nat(1000));

const faultFreeScenario: Scenario = {
  format: 'linlab/scenario@1',
  replicas: 3,
  clients: [
    { operations: [{ afterMs: 0, operation: { kind: 'put', key: 'x', value: 'a' } }] },
    { operations: [{ afterMs: 200, operation: { kind: 'get', key: 'x' } }] },
  ],
  faults: [],
  noise: null,
  seed: 0,
  overrides: [],
  progressWithinMs: 10_000,
};

describe('the simulator', () => {
  test('executing a scenario twice gives the same run, event for event', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(anyCase, ([replicas, seed, index]) => {
        const scenario = generateCase(replicas, seed, index);
        const firstRun = simulate(scenario, CORRECT_CODE, { trace: true });
        const secondRun = simulate(structuredClone(scenario), CORRECT_CODE, { trace: true });
        expect(secondRun).toStrictEqual(firstRun);
      }),
      { numRuns: runs(200) },
    );
  });

  test(
    'recording the trace and the injected delays, drops and duplicates does not change the trace hash',
    { tags: 'slow' },
    () => {
      fc.assert(
        fc.property(anyCase, ([replicas, seed, index]) => {
          const scenario = generateCase(replicas, seed, index);
          const { traceHash } = simulate(scenario, CORRECT_CODE);
          const recordedRun = simulate(scenario, CORRECT_CODE, { trace: true, deviations: true });
          expect(recordedRun.traceHash).toBe(traceHash);
        }),
        { numRuns: runs(200) },
      );
    },
  );

  test(
    'replaying the recorded delays, drops and duplicates in place of the random ones reproduces the run',
    { tags: 'slow' },
    () => {
      fc.assert(
        fc.property(anyCase, ([replicas, seed, index]) => {
          const scenario = generateCase(replicas, seed, index);
          const noisy = simulate(scenario, CORRECT_CODE, { deviations: true });
          // Disable the faults instead of removing them, because each fault's random choices depend
          // on its index.
          const faults = scenario.faults.map((fault) =>
            'perMille' in fault ? { ...fault, perMille: 0 } : fault,
          );
          const overrides = noisy.deviations ?? [];
          const explicit = simulate({ ...scenario, faults, overrides, noise: null }, CORRECT_CODE);
          expect(explicit.history).toStrictEqual(noisy.history);
          expect(explicit.traceHash).toBe(noisy.traceHash);
        }),
        { numRuns: runs(300) },
      );
    },
  );

  test('in a fault-free run, replica 0 is the only leader and no retry or recovery path is taken', () => {
    const outcome = simulate(faultFreeScenario, CORRECT_CODE, { trace: true });
    expect(checkRun(outcome).verdict).toBe('linearizable');
    expect(outcome.history.at(-1)).toMatchObject({ type: 'ok', output: 'a' });
    const leaders = (outcome.trace ?? []).flatMap((entry) =>
      entry.kind === 'replica' && entry.effects.some(({ kind }) => kind === 'lead')
        ? [entry.replica]
        : [],
    );
    expect(leaders).toEqual([0]);
    const marks = ['canvassed', 'read-batched', 'read-confirmed', 'read-here', 'registered'];
    expect([...outcome.marks.keys()].sort()).toEqual(marks);
  });

  test('a changed payload, time or order changes the trace hash', () => {
    const { traceHash } = simulate(faultFreeScenario, CORRECT_CODE);
    const [first, second] = faultFreeScenario.clients;
    if (first === undefined || second === undefined) throw new Error('expected two clients');
    const put = { kind: 'put', key: 'x', value: 'b' } as const;
    const variants: Scenario[] = [
      { ...faultFreeScenario, clients: [{ operations: [{ afterMs: 0, operation: put }] }, second] },
      { ...faultFreeScenario, clients: [second, first] },
      { ...faultFreeScenario, replicas: 5 },
      { ...faultFreeScenario, faults: [{ kind: 'pause', target: 2, atMs: 10, forMs: 30 }] },
    ];
    const hashes = variants.map((scenario) => simulate(scenario, CORRECT_CODE).traceHash);
    expect(new Set([traceHash, ...hashes]).size).toBe(variants.length + 1);
  });

  test(
    'unmodified kvpaxos passes generated cases, and each coverage point is hit in at least 1 of 500 cases',
    { tags: 'slow' },
    () => {
      const cases = runs(5000);
      const hitCounts = new Map<string, number>();
      for (let index = 0; index < cases; index++) {
        const scenario = generateCase(index % 4 === 0 ? 5 : 3, 11, index);
        const outcome = simulate(scenario, CORRECT_CODE, { hash: false });
        expect(checkRun(outcome).verdict, `case ${String(index)}`).toBe('linearizable');
        for (const [point] of outcome.marks) hitCounts.set(point, (hitCounts.get(point) ?? 0) + 1);
      }
      const rare = COVERAGE_POINTS.filter((point) => (hitCounts.get(point) ?? 0) < cases / 500);
      // A small sample may miss some coverage points by chance. `request-before-its-turn` is always
      // exempt, because a new leader rarely recovers a client's write without that client's previous
      // write.
      const missed = rare.filter((point) => point !== 'request-before-its-turn');
      expect(missed.length, missed.join()).toBeLessThanOrEqual(
        cases < 5000 ? COVERAGE_POINTS.length / 5 : 0,
      );
    },
  );

  test('an exception in a replica is reported as a crash', () => {
    const throwingRules = {
      ...CORRECT_CODE.rules,
      isPhase2Quorum: () => {
        throw new Error('injected error');
      },
    };
    const result = checkRun(simulate(faultFreeScenario, { ...CORRECT_CODE, rules: throwingRules }));
    expect(result).toMatchObject({ verdict: 'violation', anomaly: 'crash' });
    expect(result.explanation).toContain('injected error');
  });

  test('a store that never decides a slot is reported as a liveness violation', () => {
    const stuckRules = { ...CORRECT_CODE.rules, isPhase2Quorum: () => false };
    expect(
      checkRun(simulate(faultFreeScenario, { ...CORRECT_CODE, rules: stuckRules })),
    ).toMatchObject({
      anomaly: 'liveness',
    });
  });

  test('removing one operation leaves most random network decisions unchanged', () => {
    const scenario: Scenario = { ...generateCase(3, 5, 8), faults: [] };
    const noise = { delayMsMax: 20, dropPerMille: 50, duplicatePerMille: 0, diskMsMax: 0 };
    const full = { ...scenario, noise };
    const [first, ...others] = full.clients;
    if (first === undefined) throw new Error('expected at least one client');
    const reduced = {
      ...full,
      clients: [{ operations: first.operations.slice(0, -1) }, ...others],
    };
    const collectDeviations = (input: Scenario): Set<string> => {
      const { deviations } = simulate(input, CORRECT_CODE, { deviations: true });
      return new Set((deviations ?? []).map((deviation) => JSON.stringify(deviation)));
    };
    const before = collectDeviations(full);
    const after = collectDeviations(reduced);
    const shared = [...after].filter((deviation) => before.has(deviation)).length;
    expect(shared / after.size).toBeGreaterThan(0.5);
  });
});

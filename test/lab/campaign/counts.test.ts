// Tests the statistics that a campaign collects from its cases.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FaultPeriod, RunOutcome } from '../../../src/lab/run/outcome.ts';
import { simulate } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import type { CaseStatistics } from '../../../src/lab/campaign/execution/batch.ts';
import { EMPTY_SUM, newSum, sumAll } from '../../../src/lab/campaign/execution/batch.ts';
import type { StateSeen } from '../../../src/lab/campaign/statistics/discovery.ts';
import {
  discoveryCurveOf,
  estimateDiscovery,
  coveragePointsSeen,
  recordStates,
} from '../../../src/lab/campaign/statistics/discovery.ts';
import { bucketOf, quantile, quantilesOf } from '../../../src/lab/campaign/statistics/histogram.ts';
import { recordMix } from '../../../src/lab/campaign/statistics/mix.ts';
import type { ServiceStats } from '../../../src/lab/campaign/statistics/service-stats.ts';
import {
  newServiceStats,
  recordServiceStats,
} from '../../../src/lab/campaign/statistics/service-stats.ts';
import { summarizeCounts } from '../../../src/lab/campaign/statistics/summary.ts';
import { DEFAULT_LIMITS, generateCase } from '../../../src/lab/generate/generate.ts';
import { newGenerator } from '../../kvpaxos/plain-cases.ts';
import { parseScenario } from '../../../src/builtin/formats.ts';
import { CORRECT_STORE } from '../../../src/kvpaxos/testing/registry.ts';
import { formatCounts, parseCounts } from '../../../src/schemas/counts.ts';

const generator = newGenerator({ ...DEFAULT_LIMITS, replicas: 3, faults: CORRECT_STORE.faults });

function caseSum(index: number): CaseStatistics {
  const generatedCase = generateCase(generator, 3, index);
  const scenario = generatedCase.interpret(generatedCase.draft);
  const outcome = simulate(scenario, CORRECT_STORE.code, { hash: false });
  const sum = { ...newSum(), cases: 1 };
  recordStates(sum.states, outcome.states, index);
  recordMix(sum.mix, scenario, generatedCase.strategy, outcome);
  recordServiceStats(sum.service, scenario, outcome);
  return sum;
}

const SUMS = [0, 1, 2, 3, 4, 5, 6, 7].map(caseSum);

describe('case statistics', () => {
  const total = sumAll(SUMS);

  it('sums to the same totals for any order and batching of cases', { tags: 'slow' }, () => {
    fc.assert(
      fc.property(
        fc.shuffledSubarray([...SUMS], { minLength: SUMS.length }),
        fc.nat(8),
        (shuffled, splitIndex) => {
          const left = sumAll(shuffled.slice(0, splitIndex));
          const right = sumAll(shuffled.slice(splitIndex));
          expect(sumAll([left, right])).toEqual(total);
          expect(sumAll(SUMS)).toEqual(total);
        },
      ),
      { numRuns: 30 },
    );
  });

  it('counts every case, operation and started fault', () => {
    const sumValues = (counts: Readonly<Record<string, number>>): number =>
      Object.values(counts).reduce((sum, count) => sum + count, 0);
    expect(sumValues(total.mix.strategies)).toBe(SUMS.length);
    expect(sumValues(total.mix.replicas)).toBe(SUMS.length);
    expect(sumValues(total.mix.begun)).toBeGreaterThan(0);
    expect(sumValues(total.mix.begun)).toBeLessThanOrEqual(sumValues(total.mix.planned));
    const operationStats = Object.values(total.service.operations);
    const completedCount = operationStats.reduce(
      (sum, { ok, fail, info }) => sum + ok + fail + info,
      0,
    );
    expect(completedCount).toBe(sumValues(total.mix.operations));
    for (const { ok, latency } of operationStats) expect(sumValues(latency)).toBe(ok);
  });

  it('round-trips through counts.json and rejects an invalid file', () => {
    const { signatures, firstSeen, states, mix, service, tellers } = total;
    const parts = { signatures, firstSeen, states, mix, service, tellers };
    expect(parseCounts(formatCounts(total), 'counts.json')).toEqual(parts);
    expect(() => parseCounts('{"format":"linlab/counts@1","more":1}', 'c.json')).toThrow('c.json');
  });

  it('EMPTY_SUM adds nothing to a total and gives no estimate of undiscovered coverage', () => {
    expect(sumAll([EMPTY_SUM, total])).toEqual(total);
    expect(summarizeCounts(EMPTY_SUM).discovery).toMatchObject({
      states: null,
      marks: { chance: null },
    });
  });
});

describe('abstract cluster states', () => {
  const statesReachedWith = (faults: string): readonly string[] => {
    const text = `format: linlab/scenario@1
replicas: 3
clients:
  - operations:
      - { afterMs: 400, operation: { kind: put, key: x, value: a } }
      - { afterMs: 900, operation: { kind: get, key: x } }
faults: ${faults}
`;
    const outcome = simulate(parseScenario(text, 'x.yaml'), CORRECT_STORE.code);
    return [...(outcome.states ?? [])];
  };

  it('encodes the leader, crashed and paused replicas, and active faults', () => {
    const faultFree = statesReachedWith('[]');
    expect(faultFree).toContain('LFF');
    expect(faultFree.join()).not.toMatch(/D|P| /);
    const crashed = statesReachedWith('[{ kind: crash, atMs: 500, forMs: 600, target: leader }]');
    expect(crashed).toContain('FFD c');
    expect(crashed).toContain('LFD c');
    expect(statesReachedWith('[{ kind: pause, atMs: 300, forMs: 50, target: 2 }]')).toContain(
      'LFP s',
    );
  });

  it('gives the same states whichever follower is paused', () => {
    const pauseFault = (target: number): string =>
      `[{ kind: pause, atMs: 300, forMs: 50, target: ${String(target)} }]`;
    expect(statesReachedWith(pauseFault(1))).toEqual(statesReachedWith(pauseFault(2)));
  });
});

describe('coverage discovery estimates', () => {
  /** Generates a list of cases, each represented by the states that it reaches. */
  const statesByCase = fc.array(fc.uniqueArray(fc.constantFrom(...'abcdefgh')), { maxLength: 12 });
  const countStates = (cases: readonly (readonly string[])[]): Record<string, StateSeen> => {
    const seen: Record<string, StateSeen> = {};
    cases.forEach((names, index) => recordStates(seen, new Set(names), index));
    return seen;
  };

  it('estimates the probability of new coverage as the fraction of cases with a unique state', () => {
    fc.assert(
      fc.property(statesByCase, (cases) => {
        const { chance, seen, lastNew } = estimateDiscovery(
          Object.values(countStates(cases)),
          cases.length,
        );
        const hasUniqueState = (caseIndex: number): boolean =>
          cases[caseIndex]?.some((name) =>
            cases.every((names, other) => other === caseIndex || !names.includes(name)),
          ) === true;
        const uniqueCaseCount = cases.filter((_, index) => hasUniqueState(index)).length;
        expect(chance).toBe(cases.length === 0 ? null : uniqueCaseCount / cases.length);
        expect(seen).toBe(new Set(cases.flat()).size);
        const foundNewState = cases.map((names, index) =>
          names.some((name) => !cases.slice(0, index).flat().includes(name)),
        );
        const last = foundNewState.lastIndexOf(true);
        expect(lastNew).toBe(last < 0 ? null : last);
      }),
    );
  });

  it('estimates the total number of states from those seen once and twice', () => {
    const seen: StateSeen[] = [
      [0, 1],
      [1, 1],
      [1, 1],
      [2, 2],
      [0, 3],
    ];
    expect(estimateDiscovery(seen, 10)).toEqual({
      seen: 5,
      once: 3,
      twice: 1,
      lastNew: 2,
      chance: 0.2,
      likely: 6,
    });
    expect(estimateDiscovery([], 10)).toMatchObject({
      seen: 0,
      lastNew: null,
      chance: 0,
      likely: 0,
    });
  });

  it('adds a point to the discovery curve for each case that found new coverage', () => {
    expect(discoveryCurveOf([4, 0, 0, 7, 4])).toEqual([
      [0, 2],
      [4, 4],
      [7, 5],
    ]);
    expect(discoveryCurveOf([])).toEqual([]);
  });

  it('pairs each coverage point with its first case and hit count', () => {
    const seen = coveragePointsSeen({ 'mark:halted': 7, ok: 0 }, { halted: 3, 'log-compacted': 1 });
    expect([...seen]).toEqual([['halted', [7, 3]]]);
  });
});

describe('latency histograms', () => {
  it('estimates quantiles within 5% of the exact value', () => {
    fc.assert(
      fc.property(
        fc.array(fc.double({ min: 0.1, max: 1e6, noNaN: true }), { minLength: 1 }),
        (latencies) => {
          const histogram: Record<string, number> = {};
          for (const ms of latencies) histogram[bucketOf(ms)] = (histogram[bucketOf(ms)] ?? 0) + 1;
          const sorted = [...latencies].sort((left, right) => left - right);
          for (const fraction of [0.5, 0.9, 0.99, 1]) {
            const exact = sorted[Math.ceil(fraction * sorted.length) - 1] ?? 0;
            const estimate = quantile(histogram, fraction) ?? 0;
            expect(Math.abs(estimate - exact)).toBeLessThanOrEqual(exact * 0.0500001);
          }
        },
      ),
    );
  });

  it('returns null quantiles for an empty histogram and rounds latencies into buckets', () => {
    expect(quantilesOf({})).toEqual({ p50: null, p90: null, p99: null, max: null });
    expect([0, 0.04, 0.123, 7, 12.4, 12.6, 1234].map(bucketOf)).toEqual([
      '0',
      '0',
      '0.12',
      '7',
      '12',
      '13',
      '1200',
    ]);
  });
});

describe('service statistics', () => {
  const scenario = parseScenario(
    `format: linlab/scenario@1
replicas: 3
clients: []
faults:
  - { kind: pause, atMs: 100, forMs: 100, target: 1 }
  - { kind: crash, atMs: 150, forMs: 100, target: 2 }
  - { kind: crash, atMs: 900, forMs: 100, target: 2 }
`,
    'x.yaml',
  );
  const faultPeriods: FaultPeriod[] = [
    { fault: 0, fromMs: 100, toMs: 200 },
    { fault: 1, fromMs: 150, toMs: 250 },
    { fault: 2, fromMs: 900, toMs: null },
  ];
  const get = { kind: 'get', key: 'x' } as const;
  const history: RunOutcome['history'] = [
    { process: 0, type: 'invoke', time: 0, input: get },
    { process: 0, type: 'ok', time: 50, output: null },
    { process: 0, type: 'invoke', time: 160, input: get },
    { process: 1, type: 'invoke', time: 250, input: { kind: 'put', key: 'x', value: '' } },
    { process: 0, type: 'info', time: 300 },
    { process: 1, type: 'fail', time: 310 },
    { process: 2, type: 'invoke', time: 950, input: get },
  ];
  const empty = simulate(scenario, CORRECT_STORE.code);
  const outcome: RunOutcome = { ...empty, history, faultPeriods, virtualMs: 1000 };
  const zeroCounts = { ok: 0, fail: 0, info: 0, latency: {} };

  const collectStats = (): ServiceStats => {
    const service = newServiceStats();
    recordServiceStats(service, scenario, outcome);
    return service;
  };

  it('counts an operation under each fault that was active at its invocation, or under `quiet` if none was', () => {
    expect(collectStats()).toMatchObject({
      operations: {
        get: { ok: 1, fail: 0, info: 2, latency: { '50': 1 } },
        put: { ...zeroCounts, fail: 1 },
      },
      during: {
        quiet: { ok: 1, fail: 1, info: 0, latency: { '50': 1 } },
        pause: { ...zeroCounts, info: 1 },
        crash: { ...zeroCounts, info: 2 },
      },
      activeMs: { quiet: 750, pause: 100, crash: 200 },
    });
  });

  it('assigns an operation to the time bucket of its invocation', () => {
    const { byTime, activeByTime } = collectStats();
    expect(byTime).toEqual({
      '0': { ok: 1, fail: 0, info: 1, latency: { '50': 1 } },
      '250': { ...zeroCounts, fail: 1 },
      '750': { ...zeroCounts, info: 1 },
    });
    const activeMsByBucket = (kind: string): number[] =>
      [0, 250, 500, 750].map((fromMs) => activeByTime[`${String(fromMs)} ${kind}`] ?? 0);
    expect(activeMsByBucket('all')).toEqual([250, 250, 250, 250]);
    const sum = (kind: string): number =>
      activeMsByBucket(kind).reduce((left, right) => left + right);
    expect([sum('quiet'), sum('pause'), sum('crash')]).toEqual([750, 100, 200]);
    expect(activeMsByBucket('quiet')[2]).toBe(250);
  });

  it('puts all operations after the first 20 seconds in the last time bucket', () => {
    const service = newServiceStats();
    const late = {
      ...outcome,
      virtualMs: 60_000,
      history: history.map((event) => ({ ...event, time: event.time + 50_000 })),
    };
    recordServiceStats(service, scenario, late);
    expect(Object.keys(service.byTime)).toEqual(['19750']);
    expect(service.activeByTime['19750 all']).toBe(60_000 - 19_750);
    expect(service.activeByTime['20000 all']).toBeUndefined();
  });

  it('records per-case throughput for a fault or for fault-free time only if it lasted at least half a second', () => {
    const service = collectStats();
    expect(service.rates).toEqual({ quiet: { '1.3': 1 } });
    recordServiceStats(service, scenario, { ...outcome, virtualMs: 1250 });
    const { quiet } = summarizeCounts({ ...EMPTY_SUM, service }).service.during;
    expect(quiet?.okPerSecondByCase).toEqual({ cases: 2, p10: 1.3, p50: 1.3, p90: 1.3 });
  });

  it('reports null throughput for a period of zero duration', () => {
    const service = collectStats();
    const { during } = summarizeCounts({ ...EMPTY_SUM, service }).service;
    expect(during['quiet']).toMatchObject({ ok: 1, seconds: 0.75, okPerSecond: 1.33 });
    const withoutDurations = { ...service, activeMs: {} };
    const summary = summarizeCounts({ ...EMPTY_SUM, service: withoutDurations }).service.during[
      'quiet'
    ];
    expect(summary).toMatchObject({ seconds: 0, okPerSecond: null });
  });
});

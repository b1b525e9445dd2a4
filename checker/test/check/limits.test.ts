/**
 * Tests how a check verifies monitor results, schedules partitions, enforces its limits and reports
 * progress.
 */

import { afterEach, describe, expect, it, vi } from 'vitest';
import { checkOperations, kvModel, partialLinearizations } from '../../src/index.ts';
import type { CheckProgress } from '../../src/result.ts';
import type { KvInput, KvOutput, Model, Operation } from '../../src/index.ts';
import type { MonitorResult } from '../../src/monitors/monitor.ts';
import { parseKv } from '../notation.ts';
import { withoutMonitor } from '../trust/compare-with-oracle.ts';
import { withoutHooks } from '../../../test/support/without-hooks.ts';

type KvOperations = readonly Operation<KvInput, KvOutput>[];

const searchOnlyModel = withoutMonitor(kvModel);

afterEach(() => {
  vi.restoreAllMocks();
});

/** Mocks `performance.now()` to start at 1000 and advance by `stepMs` on every call. */
function mockClock(stepMs: number): void {
  let now = 1000 - stepMs;
  vi.spyOn(performance, 'now').mockImplementation(() => (now += stepMs));
}

/** Returns a signal that becomes aborted on the `pollNumber`-th read of `aborted`. */
function abortOnPoll(pollNumber: number): AbortSignal {
  let pollCount = 0;
  return {
    get aborted() {
      return ++pollCount >= pollNumber;
    },
  } as AbortSignal;
}

describe('verification of monitor results', () => {
  const [put] = parseKv('a: put x 1 [0,1]') as [KvOperations[number]];

  function modelWithMonitorResult(
    result: MonitorResult,
    ruleError?: string,
  ): Model<unknown, KvInput, KvOutput> {
    const monitor = { check: () => result, rules: () => () => ruleError };
    return { ...searchOnlyModel, monitor } as Model<unknown, KvInput, KvOutput>;
  }

  it("reports a monitor's violation only if the proof rules accept its certificate", () => {
    const line = { before: 0, after: 0, by: 'stub', from: [], cites: [] };
    const certificate = { lines: [line] };
    const model = modelWithMonitorResult({ kind: 'violation', certificate }, 'bad line');
    expect(() => checkOperations(model, [put])).toThrow(
      /model kv: .*certificate failed verification.*bad line/,
    );
    const acceptingModel = modelWithMonitorResult({ kind: 'violation', certificate });
    expect(checkOperations(acceptingModel, [put])).toMatchObject({
      verdict: 'violation',
      certificate,
    });
  });

  it("throws when a monitor's linearization omits a completed operation", () => {
    const model = modelWithMonitorResult({ kind: 'linearizable', order: Int32Array.of() });
    expect(() => checkOperations(model, [put])).toThrow(/the linearization failed verification/);
  });
});

describe('the partition in a check result', () => {
  const text = 'a: put x 1 [0,1]; a: get x -> 2 [2,3]; a: get x -> 1 [4,5]; b: get y -> 2 [6,7]';

  it('reports the smallest partition when several contain a violation', () => {
    for (const model of [kvModel, searchOnlyModel]) {
      expect(checkOperations(model, parseKv(text))).toMatchObject({ partition: 'y' });
      expect(checkOperations(model, parseKv(text).toReversed())).toMatchObject({ partition: 'y' });
    }
  });

  it('reports the next partition and the number of undecided partitions when aborted', () => {
    const threeKeyHistory = parseKv(
      'a: put x 1 [0,1]; a: put x 2 [2,3]; b: put y 1 [4,5]; c: put z 1 [6,7]',
    );
    const checkUntilAborted = (model: typeof kvModel, pollNumber: number): unknown => {
      const { verdict, ...rest } = checkOperations(model, threeKeyHistory, {
        signal: abortOnPoll(pollNumber),
      });
      expect(verdict).toBe('unknown');
      return rest;
    };
    // The signal is polled once before the monitor runs on each partition.
    expect(checkUntilAborted(kvModel, 1)).toMatchObject({ openPartitions: 3, cause: 'aborted' });
    expect(checkUntilAborted(kvModel, 2)).toMatchObject({ openPartitions: 2, partition: 'z' });
    expect(checkUntilAborted(kvModel, 3)).toMatchObject({ openPartitions: 1, partition: 'x' });
    // The signal is then polled before each search starts and before each batch of search steps.
    expect(checkUntilAborted(searchOnlyModel, 2)).toMatchObject({
      openPartitions: 3,
      partition: 'y',
    });
    expect(checkUntilAborted(searchOnlyModel, 4)).toMatchObject({
      openPartitions: 3,
      partition: 'y',
    });
    expect(checkUntilAborted(searchOnlyModel, 5)).toMatchObject({
      openPartitions: 3,
      partition: 'y',
    });
    expect(checkUntilAborted(searchOnlyModel, 6)).toMatchObject({
      openPartitions: 2,
      partition: 'z',
    });
    expect(checkUntilAborted(searchOnlyModel, 8)).toMatchObject({
      openPartitions: 1,
      partition: 'x',
    });
  });
});

describe('time limits and progress', () => {
  const twoKeyHistory = parseKv('a: put x 1 [0,1]; b: put y 1 [2,3]');

  it('returns an unknown verdict once maxMs has elapsed', () => {
    mockClock(10);
    expect(checkOperations(kvModel, twoKeyHistory, { maxMs: 20 })).toMatchObject({
      verdict: 'unknown',
      cause: 'time',
      openPartitions: 1,
    });
    expect(checkOperations(kvModel, twoKeyHistory, { maxMs: 21 }).verdict).toBe('linearizable');
  });

  it('reports the elapsed time to onProgress at most once per progressEveryMs', () => {
    const reportedTimes: number[] = [];
    const onProgress = ({ elapsedMs }: CheckProgress): void => void reportedTimes.push(elapsedMs);
    mockClock(10);
    checkOperations(kvModel, twoKeyHistory, { onProgress, progressEveryMs: 10 });
    expect(reportedTimes).toEqual([10, 20]);
    reportedTimes.length = 0;
    checkOperations(kvModel, twoKeyHistory, { onProgress, progressEveryMs: 15 });
    expect(reportedTimes).toEqual([20]);
    mockClock(100);
    checkOperations(kvModel, twoKeyHistory, { onProgress });
    expect(reportedTimes.slice(1)).toEqual([100, 200]);
  });

  it('completes a slow check that has maxMs but no onProgress callback', () => {
    mockClock(1000);
    expect(checkOperations(kvModel, twoKeyHistory, { maxMs: 1e6 }).verdict).toBe('linearizable');
  });
});

it('pauses the search of an intractable partition to find the violation in a larger one', () => {
  const letters = Array.from('abcdefghij');
  const appends = letters.map((letter) => `${letter}: append x ${letter} [0,100]`);
  const intractableHistory = `${appends.join(';')}; z: put x ? [0,?]; k: get x -> no! [200,201]`;
  const puts = Array.from({ length: 16 }, (_, i) => `a: put y ${i} [${2 * i},${2 * i + 1}]`);
  const staleReadHistory = `${puts.join(';')}; a: get y -> 3 [100,101]`;
  const model = withoutHooks(kvModel);
  const result = checkOperations(model, parseKv(`${intractableHistory};${staleReadHistory}`));
  expect(result).toMatchObject({ verdict: 'violation', partition: 'y' });
  const { states } = checkOperations(model, parseKv(staleReadHistory));
  expect(result.states).toBeLessThan(4200 + states);
  expect(result.states).toBeGreaterThan(4000);
});

it('the search decides a partition of 5,000 operations within the default memory limit', () => {
  const operations = Array.from({ length: 5000 }, (_, i): KvOperations[number] => {
    const input: KvInput = { kind: 'put', key: 'x', value: `${i}` };
    return { process: 0, input, output: null, call: 2 * i, return: 2 * i + 1 };
  });
  expect(checkOperations(searchOnlyModel, operations).verdict).toBe('linearizable');
});

it('partialLinearizations divides maxStates evenly among partitions', () => {
  const historyForKey = (key: string): string =>
    `a: put ${key} 1 [0,9]; b: put ${key} 2 [0,9]; d: put ${key} 3 [0,9]; c: get ${key} -> 4 [10,11]`;
  for (const maxStates of [2, 3, 4]) {
    const [singleKeyResult] = partialLinearizations(kvModel, parseKv(historyForKey('x')), {
      maxStates,
    });
    const text = ['x', 'y', 'z'].map(historyForKey).join(';');
    const results = partialLinearizations(kvModel, parseKv(text), { maxStates: 3 * maxStates });
    expect(results.map(({ orders }) => orders.map(({ length }) => length))).toEqual(
      Array.from({ length: 3 }, () => singleKeyResult?.orders.map(({ length }) => length)),
    );
  }
});

/**
 * Tests the search limits. Reaching a limit must give `unknown` with its cause, and must not hide a
 * violation in another partition.
 */

import { describe, expect, it } from 'vitest';
import { checkOperations, kvModel as fastKv, models } from '../src/index.ts';
import { minimalCore } from '../src/explain/core.ts';
import type { CasRegisterInput, KvInput, KvModel, KvOutput, Operation } from '../src/index.ts';
import type { CasRegisterOutput } from '../src/models/cas-register.ts';
import type { CheckProgress } from '../src/result.ts';
import type { RegisterValue } from '../src/models/register.ts';
import type { InputGenerator } from './inputs.ts';
import { parseKv } from './notation.ts';
import { sequentialCas } from './oracle.ts';
import { simulateClients } from './trust/random.ts';
import { seededRandom } from '../../test/support/seeded-random.ts';

/**
 * A key-value model without the built-in model's optimizations, so every check needs a full search.
 */
const kvModel: KvModel = {
  name: 'kv',
  init: () => null,
  step: (state, input, output) => fastKv.step(state, input, output),
  partition: (input) => input.key,
  isReadOnly: (input) => input.kind === 'get',
};

/**
 * Builds concurrent appends followed by a read that no order of them can produce. A pending put
 * prevents pruning, because it could still overwrite the value.
 */
function expensiveHistory(key: string, width: number, from = 0): Operation<KvInput, KvOutput>[] {
  const letters = Array.from({ length: width }, (_, i) => String.fromCharCode(97 + i));
  const appends = letters.map((value, process) => ({
    process,
    input: { kind: 'append' as const, key, value },
    output: null,
    call: from,
    return: from + 100,
  }));
  const impossibleValue = `${letters.toReversed().join('')}!`;
  const get = { process: 99, input: { kind: 'get' as const, key }, output: impossibleValue };
  const put = { process: 98, input: { kind: 'put' as const, key, value: '?' } };
  return [
    ...appends,
    { ...get, call: from + 200, return: from + 201 },
    { ...put, call: from, return: null },
  ];
}

/**
 * Builds a history of unique writes with many cas operations that fail because their expected value
 * was just overwritten.
 */
function historyWithFailedCas(
  length: number,
): readonly Operation<CasRegisterInput, CasRegisterOutput>[] {
  const written: number[] = [];
  const generateInput: InputGenerator<RegisterValue, CasRegisterInput> = (
    randomInt,
    value,
    state,
  ) => {
    const recent = written.at(-1 - randomInt(2));
    const kind = randomInt(6);
    if (kind < 3 && recent !== undefined && recent !== state) {
      return { kind: 'cas', from: recent, to: -1 - value };
    }
    if (kind === 5) return { kind: 'read' };
    written.push(value);
    const isChain = randomInt(2) === 1 && state !== null;
    return isChain ? { kind: 'cas', from: state, to: value } : { kind: 'write', value };
  };
  const shape = { length, clients: 5, unanswered: 0 };
  return simulateClients(sequentialCas, generateInput, seededRandom(2), shape);
}

describe('search limits', () => {
  it('returns the same unknown result every time maxStates is reached', () => {
    const operations = [...expensiveHistory('x', 9), ...expensiveHistory('y', 8)];
    const firstResult = checkOperations(kvModel, operations, { maxStates: 10_000 });
    expect(firstResult).toMatchObject({
      verdict: 'unknown',
      cause: 'states',
      partition: 'y',
      openPartitions: 2,
    });
    expect(firstResult.states).toBeLessThanOrEqual(10_000);
    expect(checkOperations(kvModel, operations, { maxStates: 10_000 })).toEqual(firstResult);
  });

  it('reaches a verdict only if maxStates is large enough', () => {
    const result = checkOperations(kvModel, expensiveHistory('x', 6));
    expect(result.verdict).toBe('violation');
    const enough = { maxStates: result.states + 1 };
    expect(checkOperations(kvModel, expensiveHistory('x', 6), enough)).toEqual(result);
    const tooFew = { maxStates: result.states - 1 };
    expect(checkOperations(kvModel, expensiveHistory('x', 6), tooFew).verdict).toBe('unknown');
  });

  it('finds a violation in one key although another key exceeds the limit', () => {
    const filler = Array.from({ length: 12 }, (_, i) => `a: get z -> absent [${i},${i}]`).join(';');
    const bad = parseKv(`${filler}; a: put z 1 [20,21]; a: get z -> absent [22,23]`);
    for (const operations of [
      [...expensiveHistory('x', 10), ...bad],
      [...bad, ...expensiveHistory('x', 10)],
    ]) {
      const result = checkOperations(kvModel, operations, { maxStates: 6_000 });
      expect(result).toMatchObject({ verdict: 'violation', partition: 'z' });
    }
  });

  it('returns unknown when maxMs is reached', () => {
    const result = checkOperations(kvModel, expensiveHistory('x', 12), { maxMs: 5 });
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'time', partition: 'x' });
  });

  it('returns unknown when the signal is already aborted', () => {
    const result = checkOperations(kvModel, expensiveHistory('x', 12), {
      signal: AbortSignal.abort(),
    });
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'aborted' });
  });

  it('stops when the signal is aborted during the search', () => {
    let polls = 0;
    const signal = {
      get aborted() {
        return polls++ > 3;
      },
    };
    const result = checkOperations(kvModel, expensiveHistory('x', 12), { signal });
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'aborted', openPartitions: 1 });
    expect(result.states).toBeGreaterThan(0);
  });

  it('stops promptly when the signal is aborted during a fast path', { tags: 'slow' }, () => {
    const operations = historyWithFailedCas(3000);
    let polls = 0;
    const abortAfter = (end: number) => ({
      get aborted() {
        return ++polls > end;
      },
    });
    const fullResult = checkOperations(models['cas-register'], operations, {
      signal: abortAfter(Infinity),
    });
    expect(fullResult).toMatchObject({ verdict: 'linearizable', states: 0 });
    const total = polls;
    expect(total).toBeGreaterThan(5);
    for (let end = 0; end < total; end++) {
      polls = 0;
      const result = checkOperations(models['cas-register'], operations, {
        signal: abortAfter(end),
      });
      expect(result).toMatchObject({ verdict: 'unknown', cause: 'aborted', openPartitions: 1 });
      expect(polls).toBeLessThanOrEqual(end + 3);
    }
  });

  it('returns the same unknown result every time maxMemoryBytes is reached', () => {
    const options = { maxMemoryBytes: 300_000 };
    const result = checkOperations(kvModel, expensiveHistory('x', 10), options);
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'memory', partition: 'x' });
    expect(result.states).toBeGreaterThan(1000);
    expect(checkOperations(kvModel, expensiveHistory('x', 10), options)).toEqual(result);
  });

  it('checks the remaining partitions after one exceeds the memory limit', () => {
    const bad = parseKv('a: put z 1 [0,1]; a: get z -> absent [2,3]');
    const options = { maxMemoryBytes: 300_000 };
    const filler = Array.from({ length: 12 }, (_, i) => `a: get z -> 1 [${4 + i},${4 + i}]`);
    for (const otherOperations of [bad, parseKv(`a: put z 1 [0,1]; ${filler.join(';')}`)]) {
      const result = checkOperations(
        kvModel,
        [...expensiveHistory('x', 10), ...expensiveHistory('y', 9), ...otherOperations],
        options,
      );
      if (otherOperations === bad)
        expect(result).toMatchObject({ verdict: 'violation', partition: 'z' });
      else expect(result).toMatchObject({ cause: 'memory', partition: 'y', openPartitions: 2 });
    }
  });

  it('does not start a partition that cannot fit in the memory limit', () => {
    const input = { kind: 'put', key: 'x', value: '1' } as const;
    const operations = Array.from({ length: 5000 }, (_, process) => {
      return { process, input, output: null, call: process, return: process + 5000 };
    });
    const result = checkOperations(kvModel, operations, { maxMemoryBytes: 1_000_000 });
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'memory', states: 0 });
    expect(checkOperations(kvModel, operations.slice(0, 100)).verdict).toBe('linearizable');
  });

  it('reports progress through onProgress', () => {
    const updates: CheckProgress[] = [];
    const operations = [
      ...parseKv('a: put z 1 [0,1]'),
      ...expensiveHistory('x', 7),
      ...expensiveHistory('y', 12),
    ];
    const onProgress = (progress: CheckProgress): void => void updates.push(progress);
    const options = { maxStates: 40_000, onProgress, progressEveryMs: 0 };
    const result = checkOperations(kvModel, operations, options);
    expect(updates.length).toBeGreaterThan(3);
    const last = updates.at(-1);
    expect(last).toMatchObject({ partitions: 3, partitionsDecided: 1 });
    expect(last?.memoryBytes).toBeGreaterThan(1000);
    const states = updates.map((update) => update.states);
    expect(states).toEqual(states.toSorted((a, b) => a - b));
    expect(states.at(-1)).toBeLessThanOrEqual(result.states);
    expect(updates.every((update) => update.elapsedMs >= 0)).toBe(true);
  });

  it('does not report progress before progressEveryMs has passed', () => {
    let updateCount = 0;
    const options = { maxStates: 20_000, onProgress: () => updateCount++, progressEveryMs: 1e9 };
    checkOperations(kvModel, expensiveHistory('x', 12), options);
    expect(updateCount).toBe(0);
  });

  it('a stopped search does not affect the next check', () => {
    checkOperations(kvModel, expensiveHistory('x', 12), { maxStates: 5_000 });
    const small = parseKv('a: put x 1 [0,1]; b: get x -> 1 [2,3]');
    expect(checkOperations(kvModel, small).verdict).toBe('linearizable');
  });

  it('minimalCore reports minimal: false when it reaches a limit', () => {
    const operations = expensiveHistory('x', 6);
    const full = minimalCore(kvModel, operations);
    expect(full).toMatchObject({ minimal: true, core: [6] });
    const limited = minimalCore(kvModel, operations, {
      maxStates: checkOperations(kvModel, operations).states + 1,
    });
    expect(limited.minimal).toBe(false);
  });

  it('minimalCore returns an empty core for a linearizable history', () => {
    expect(minimalCore(kvModel, parseKv('a: put x 1 [0,1]')).core).toEqual([]);
  });
});

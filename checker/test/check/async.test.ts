/** Tests the asynchronous check functions, which yield to the event loop while they search. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  checkOperations,
  checkOperationsAsync,
  HistoryError,
  kvModel,
  models,
} from '../../src/index.ts';
import type { CounterInput, Operation } from '../../src/index.ts';
import type { CounterOutput } from '../../src/models/counter.ts';
import { parseKv } from '../notation.ts';
import { kvInputs } from '../inputs.ts';
import { sequentialKv } from '../oracle.ts';
import { generateHistory } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';

/**
 * Builds a history that needs an exponential search: concurrent adds of powers of three, and a read
 * that matches no sum of them.
 */
function exponentialHistory(width: number): Operation<CounterInput, CounterOutput>[] {
  const adds = Array.from({ length: width }, (_, process) => ({
    process,
    input: { kind: 'add' as const, amount: 3 ** process },
    output: null,
    call: 0,
    return: 100,
  }));
  const read = { process: width, input: { kind: 'read' as const }, output: 0.5 };
  return [...adds, { ...read, call: 50, return: 60 }];
}

describe('asynchronous checks', () => {
  it('checkOperationsAsync returns the same results as checkOperations', async () => {
    const randomInt = seededRandom(20261126);
    const verdicts = new Set<string>();
    for (let run = 0; run < 60; run++) {
      const input = run % 2 === 0 ? kvInputs.few : kvInputs.unique;
      const operations = generateHistory(sequentialKv, input, randomInt, 8);
      const result = await checkOperationsAsync(kvModel, operations);
      expect(result).toEqual(checkOperations(kvModel, operations));
      verdicts.add(result.verdict);
    }
    expect(verdicts).toEqual(new Set(['linearizable', 'violation']));
    const limits = { maxStates: 5_000 };
    const limitedResult = await checkOperationsAsync(
      models.counter,
      exponentialHistory(18),
      limits,
    );
    expect(limitedResult).toEqual(checkOperations(models.counter, exponentialHistory(18), limits));
    expect(limitedResult).toMatchObject({ verdict: 'unknown', cause: 'states' });
  });

  it('checkOperationsAsync stops when a timer aborts its signal during the search', async () => {
    const controller = new AbortController();
    let nowMs = 0;
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs++);
    onTestFinished(() => clock.mockRestore());
    const result = await checkOperationsAsync(models.counter, exponentialHistory(26), {
      signal: controller.signal,
      maxStates: 1_000_000,
      progressEveryMs: 0,
      // This timer is set during the search, and precedes the timer with which the search yields.
      onProgress: ({ states }) => {
        if (states > 0) setTimeout(() => controller.abort(), 0);
      },
    });
    expect(result).toMatchObject({ verdict: 'unknown', cause: 'aborted' });
    expect(result.states).toBeGreaterThan(0);
  });

  it('checkOperationsAsync rejects a malformed history', async () => {
    await expect(checkOperationsAsync(kvModel, parseKv('a: put x 1 [3,1]'))).rejects.toThrow(
      HistoryError,
    );
  });
});

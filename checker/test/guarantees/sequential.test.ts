// Tests sequential consistency with textbook examples and against a brute-force oracle.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkOperations, checkSequential, kvModel, queue } from '../../src/index.ts';
import type { Operation, QueueInput } from '../../src/index.ts';
import type { QueueOutput } from '../../src/models/queue.ts';
import { sessionHistory } from './random-history.ts';
import { isSequential } from './oracle.ts';
import type { KvOperation } from './notation.ts';
import { parseHistory } from './notation.ts';

describe('sequential consistency', () => {
  it('accepts a stale read that linearizability rejects', () => {
    const operations = parseHistory('0 put x a', '1 get x -> -', '1 get x -> a');
    expect(checkOperations(kvModel, operations).verdict).toBe('violation');
    const result = checkSequential(kvModel, operations);
    expect(result).toMatchObject({ verdict: 'holds', witness: [1, 0, 2] });
  });

  it('rejects reads that contradict the order of one process’s writes', () => {
    const operations = parseHistory('0 put x a', '0 put x b', '1 get x -> b', '1 get x -> a');
    const result = checkSequential(kvModel, operations);
    expect(result).toMatchObject({ verdict: 'violation', minimal: true, core: [0, 2, 3] });
  });

  it('finds a violation across keys that are each consistent alone', () => {
    const operations = parseHistory('0 put x a', '0 get y -> -', '1 put y b', '1 get x -> -');
    for (const key of ['x', 'y']) {
      const keyOperations = operations.filter(({ input }) => input.key === key);
      expect(checkSequential(kvModel, keyOperations).verdict).toBe('holds');
    }
    const result = checkSequential(kvModel, operations);
    expect(result).toMatchObject({ verdict: 'violation', partition: null, core: [0, 1, 2, 3] });
  });

  it('accepts a queue history that contradicts only real time (Herlihy & Wing 1990, section 3.3)', () => {
    type QueueOperation = Operation<QueueInput, QueueOutput>;
    const put = (process: number, call: number, value: string): QueueOperation => {
      const input = { kind: 'enq', value } as const;
      return { process, input, output: null, call, return: call + 1 };
    };
    const operations: QueueOperation[] = [put(0, 0, 'a'), put(1, 2, 'b')];
    const dequeue = { kind: 'deq' } as const;
    operations.push({ process: 0, input: dequeue, output: 'b', call: 4, return: 5 });
    expect(checkOperations(queue, operations).verdict).toBe('violation');
    expect(checkSequential(queue, operations).verdict).toBe('holds');
  });

  it('reports the key when a single key is inconsistent', () => {
    const operations = parseHistory(
      ...['0 put x a', '0 get x -> -', '1 put y b', '1 get y -> b'],
      ...['2 put z c', '2 get z -> c'],
    );
    const result = checkSequential(kvModel, operations);
    expect(result).toMatchObject({ verdict: 'violation', partition: 'x', core: [0, 1] });
  });

  it('lets a pending write take effect late, but not before earlier writes of its session', () => {
    const late = parseHistory('0 put x a ?', '1 get x -> -', '2 get x -> -', '2 get x -> a');
    const sessionOf = (process: number): number => (process < 2 ? 0 : 2);
    expect(checkSequential(kvModel, late, { sessionOf }).verdict).toBe('holds');
    const early = parseHistory('0 put x a', '1 put x b ?', '2 get x -> b', '2 get x -> a');
    expect(checkSequential(kvModel, early).verdict).toBe('holds');
    const inOneSession = checkSequential(kvModel, early, { sessionOf });
    expect(inOneSession).toMatchObject({ verdict: 'violation', core: [0, 2, 3] });
  });

  it('uses sessionOf to group processes into one session', () => {
    const operations = parseHistory('0 put x a', '3 get x -> -');
    expect(checkSequential(kvModel, operations).verdict).toBe('holds');
    const sessionOf = (process: number): number => process % 3;
    expect(checkSequential(kvModel, operations, { sessionOf }).verdict).toBe('violation');
  });

  it('does not order overlapping operations of one session', () => {
    const input = { kind: 'put', key: 'x', value: 'a' } as const;
    const put: KvOperation = { process: 0, input, output: null, call: 0, return: 9 };
    const overlapping = [put, ...parseHistory('1 get x -> -')];
    const sessionOf = (): number => 0;
    expect(checkSequential(kvModel, overlapping, { sessionOf }).verdict).toBe('holds');
  });

  it('deterministically reports which limit stopped the check', { tags: 'slow' }, () => {
    const lines = Array.from({ length: 4 }, (_, p) => [`${p} put x a${p}`, `${p} put y b${p}`]);
    const conflict = ['0 put z c', '0 get u -> -', '1 put u d', '1 get z -> -'];
    const operations = parseHistory(...lines.flat(), ...conflict);
    const limited = checkSequential(kvModel, operations, { maxStates: 20 });
    expect(limited).toMatchObject({ verdict: 'unknown', cause: 'states' });
    expect(checkSequential(kvModel, operations, { maxStates: 20 })).toEqual(limited);
    const signal = { aborted: true };
    expect(checkSequential(kvModel, operations, { signal })).toMatchObject({ cause: 'aborted' });
    const memory = checkSequential(kvModel, operations, { maxMemoryBytes: 500 });
    expect(memory).toMatchObject({ verdict: 'unknown', cause: 'memory' });
    expect(checkSequential(kvModel, operations)).toMatchObject({ verdict: 'violation' });
  });

  it('agrees with the brute-force oracle on random histories', { tags: 'slow' }, () => {
    const kinds = ['get', 'get', 'put', 'append', 'cas', 'delete'] as const;
    const history = sessionHistory({ count: 7, keys: 2, kinds, hasStaleReads: true });
    let violations = 0;
    fc.assert(
      fc.property(history, (operations) => {
        const result = checkSequential(kvModel, operations);
        expect(result.verdict).toBe(isSequential(operations) ? 'holds' : 'violation');
        if (result.verdict === 'violation') violations++;
      }),
      { numRuns: 2500, seed: 1 },
    );
    expect(violations).toBeGreaterThan(100);
  });

  it('returns a core that is a minimal violation', () => {
    const kinds = ['get', 'get', 'put', 'append'] as const;
    const history = sessionHistory({ count: 7, keys: 2, kinds, hasStaleReads: true });
    fc.assert(
      fc.property(history, (operations) => {
        const result = checkSequential(kvModel, operations);
        if (result.verdict !== 'violation') return;
        const relaxAllExcept = (kept: readonly number[]) =>
          operations.map((operation, id): KvOperation => {
            const { process, input, call } = operation;
            return kept.includes(id) ? operation : { process, input, call, return: null };
          });
        expect(isSequential(relaxAllExcept(result.core))).toBe(false);
        for (const id of result.core) {
          expect(isSequential(relaxAllExcept(result.core.filter((other) => other !== id)))).toBe(
            true,
          );
        }
      }),
      { numRuns: 400, seed: 2 },
    );
  });

  it(
    'accepts sequentially executed histories regardless of clock skew between sessions',
    { tags: 'slow' },
    () => {
      const kinds = ['get', 'get', 'put', 'append', 'cas', 'delete'] as const;
      const history = sessionHistory({ count: 40, keys: 3, kinds, hasStaleReads: false });
      fc.assert(
        fc.property(history, (operations) => {
          expect(checkSequential(kvModel, operations, { maxStates: 200_000 }).verdict).toBe(
            'holds',
          );
        }),
        { numRuns: 300, seed: 3 },
      );
    },
  );
});

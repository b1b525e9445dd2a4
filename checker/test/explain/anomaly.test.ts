/**
 * Tests that `classifyKv` reports `two-successful-cas` only if the key can have held the expected
 * value at most once.
 */

import { describe, expect, it } from 'vitest';
import { classifyKv } from '../../src/explain/anomaly.ts';
import type { KvInput, KvOutput, Operation } from '../../src/index.ts';
import { parseKv } from '../notation.ts';

/**
 * Classifies a history made of `others` and two successful cas operations that both expect `from`.
 */
function classifyCasPair(from: string, others: string): string {
  const casPair = `a: cas x ${from} 8 -> true [0,9]; b: cas x ${from} 9 -> true [0,9]`;
  return classifyKv(parseKv(`${casPair}; ${others}`), [0, 1]).anomaly;
}

describe('two successful cas operations with the same expected value', () => {
  it.each([
    ['1', 'c: put x 1 [0,9]'],
    ['1', 'c: put x 1 [0,9]; d: put x 2 [0,9]; e: cas x 2 3 -> true [0,9]'],
    ['1', 'c: put x 1 [0,9]; d: delete x [0,9]; e: append x 2 [0,9]; f: get x -> 1 [0,9]'],
    ['1', 'c: append x 1 [0,9]'],
    ['1', 'c: cas x 2 1 -> true [0,9]'],
    ['12', 'c: put x 12 [0,9]; d: append x 1 [0,9]'],
    ['absent', 'c: append x 1 [0,9]; d: put x 1 [0,9]'],
  ])('reports two-successful-cas when the value %s can occur only once (%s)', (from, others) => {
    expect(classifyCasPair(from, others)).toBe('two-successful-cas');
  });

  it.each([
    ['1', 'c: put x 1 [0,9]; d: put x 1 [0,9]'],
    ['1', 'c: put x 1 [0,9]; d: cas x 2 1 -> true [0,9]'],
    ['1', 'c: put x 1 [0,9]; d: append x 1 [0,9]'],
    ['12', 'c: put x 12 [0,9]; d: append x 2 [0,9]'],
    ['absent', 'c: delete x [0,9]'],
  ])('reports a generic violation when the value %s can occur twice (%s)', (from, others) => {
    expect(classifyCasPair(from, others)).toBe('non-linearizable');
  });

  it('counts the empty string as a possible initial value', () => {
    const casPair = ['8', '9'].map((to, process) => completed(process, cas('', to), true));
    const put = completed(2, { kind: 'put', key: 'x', value: '' }, null);
    expect(classifyKv(casPair, [0, 1]).anomaly).toBe('two-successful-cas');
    expect(classifyKv([...casPair, put], [0, 1]).anomaly).toBe('non-linearizable');
  });
});

function cas(from: string, to: string): KvInput {
  return { kind: 'cas', key: 'x', from, to };
}

function completed(
  process: number,
  input: KvInput,
  output: KvOutput,
): Operation<KvInput, KvOutput> {
  return { process, input, output, call: 0, return: 9 };
}

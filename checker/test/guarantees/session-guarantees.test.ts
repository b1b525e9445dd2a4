// Tests the session guarantees with examples and against a brute-force oracle.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { checkSequential, checkSessionGuarantees, kvModel } from '../../src/index.ts';
import { SESSION_GUARANTEES } from '../../src/guarantees/guarantee.ts';
import type { KvInput } from '../../src/index.ts';
import type { SessionGuarantee } from '../../src/guarantees/guarantee.ts';
import { runs } from '../../../test/support/runs.ts';
import { sessionHistory } from './random-history.ts';
import { holdTogether } from './oracle.ts';
import type { KvOperation } from './notation.ts';
import { parseHistory } from './notation.ts';

/** Checks each guarantee separately and returns those that are violated. */
function violatedGuarantees(operations: readonly KvOperation[]): SessionGuarantee[] {
  return SESSION_GUARANTEES.filter((guarantee) => {
    const guarantees = [guarantee];
    return checkSessionGuarantees(operations, { guarantees }).verdict === 'violation';
  });
}

const KINDS: readonly KvInput['kind'][] = ['get', 'get', 'put', 'append', 'cas', 'delete'];

describe('session guarantees', () => {
  it.each([
    ['read-your-writes', ['0 put x a', '0 get x -> -']],
    ['read-your-writes', ['0 put x a', '0 put x b', '0 get x -> a']],
    ['monotonic-reads', ['0 put x a', '1 get x -> a', '1 get x -> -']],
    ['monotonic-reads', ['0 put x a', '0 put x b', '1 get x -> b', '1 get x -> a']],
    ['monotonic-writes', ['0 append x a', '0 append x b', '1 get x -> b']],
    ['monotonic-writes', ['0 append x a', '0 append x b', '1 get x -> ba']],
    ['writes-follow-reads', ['0 append x a', '1 get x -> a', '1 append x b', '2 get x -> b']],
    ['writes-follow-reads', ['0 get x -> b', '0 put y a', '1 get y -> a', '1 put x b']],
  ] as const)('detects a violation of %s in %j', (guarantee, lines) => {
    const operations = parseHistory(...lines);
    expect(violatedGuarantees(operations)).toContain(guarantee);
    if (guarantee !== 'monotonic-writes')
      expect(violatedGuarantees(operations)).toEqual([guarantee]);
    expect(checkSequential(kvModel, operations).verdict).toBe('violation');
  });

  it('accepts a stale read if the session has not seen a newer value', () => {
    const operations = parseHistory('0 put x a', '0 put x b', '1 get x -> -', '1 get x -> a');
    expect(checkSessionGuarantees(operations).verdict).toBe('holds');
  });

  it('requires a single write order for guarantees that are checked together', () => {
    const operations = parseHistory('0 put x a', '0 put y b', '1 get y -> b', '1 get x -> -');
    expect(violatedGuarantees(operations)).toEqual([]);
    const monotonic = ['monotonic-reads', 'monotonic-writes'] as const;
    expect(checkSessionGuarantees(operations, { guarantees: monotonic }).verdict).toBe('violation');
    const others = ['read-your-writes', 'writes-follow-reads', 'monotonic-writes'] as const;
    expect(checkSessionGuarantees(operations, { guarantees: others }).verdict).toBe('holds');
  });

  it('accepts a history that violates only sequential consistency', () => {
    const operations = parseHistory('0 put x a', '0 get y -> -', '1 put y b', '1 get x -> -');
    expect(checkSequential(kvModel, operations).verdict).toBe('violation');
    expect(checkSessionGuarantees(operations).verdict).toBe('holds');
  });

  it('explains a violation using only the operations that prove it', () => {
    const operations = parseHistory(
      ...['2 put y z', '0 put x a', '2 get y -> z', '0 put x b', '1 get x -> b', '1 get x -> a'],
    );
    const guarantees = ['monotonic-reads'] as const;
    const result = checkSessionGuarantees(operations, { guarantees });
    expect(result).toMatchObject({
      verdict: 'violation',
      core: [1, 4, 5],
      minimal: true,
      conflict: [1, 3, 4, 5],
    });
    const sentences = result.verdict === 'violation' ? result.sentences.toSorted() : [];
    expect(sentences).toEqual([
      `process 0's "put x "a"" [2, 3] comes before process 0's "put x "b"" [6, 7]: their session issued them in this order.`,
      `process 0's "put x "b"" [6, 7] comes before process 0's "put x "a"" [2, 3]: the first write must be visible to process 1's "get x -> "a"" [10, 11], which saw the second.`,
    ]);
  });

  it('a read of a value that was never written violates every guarantee', () => {
    const operations = parseHistory('0 put x a', '1 get x -> b');
    expect(violatedGuarantees(operations)).toEqual(SESSION_GUARANTEES);
    expect(checkSessionGuarantees(operations)).toMatchObject({ core: [1] });
  });

  it('groups processes by sessionOf without requiring pending writes to be visible', () => {
    const sessionOf = (process: number): number => process % 3;
    const completedWrite = parseHistory('0 put x a', '3 get x -> -');
    expect(checkSessionGuarantees(completedWrite).verdict).toBe('holds');
    expect(checkSessionGuarantees(completedWrite, { sessionOf }).verdict).toBe('violation');
    const pending = parseHistory('0 put x a ?', '3 get x -> -');
    expect(checkSessionGuarantees(pending, { sessionOf }).verdict).toBe('holds');
  });

  it('returns unknown if a read could have seen different writes, unless other operations form a violation', () => {
    const duplicateWrites = parseHistory('0 put x a', '1 put x a', '0 get x -> a');
    const reason = '"a" is written to "x" more than once';
    expect(checkSessionGuarantees(duplicateWrites)).toMatchObject({ cause: 'ambiguous', reason });
    const prefixWrites = parseHistory('0 append x a', '0 append x ab', '1 get x -> aab');
    expect(checkSessionGuarantees(prefixWrites)).toMatchObject({ cause: 'ambiguous' });
    const deletes = parseHistory('0 delete x', '1 delete x', '2 put x a', '2 get x -> -');
    expect(checkSessionGuarantees(deletes)).toMatchObject({ cause: 'ambiguous' });
    const withViolation = [...duplicateWrites, ...parseHistory('2 put y b', '2 get y -> -')];
    expect(checkSessionGuarantees(withViolation)).toMatchObject({
      verdict: 'violation',
      core: [3, 4],
    });
  });

  it('reports which limit stopped the check', () => {
    const operations = parseHistory('0 put x a', '0 get x -> a', '1 get x -> a');
    const states = checkSessionGuarantees(operations, { maxStates: 2 });
    expect(states).toMatchObject({ verdict: 'unknown', cause: 'states' });
    const aborted = checkSessionGuarantees(operations, { signal: { aborted: true } });
    expect(aborted).toMatchObject({ verdict: 'unknown', cause: 'aborted' });
    const memory = checkSessionGuarantees(operations, { maxMemoryBytes: 1 });
    expect(memory).toMatchObject({ verdict: 'unknown', cause: 'memory' });
  });

  it(
    'accepts sequentially executed histories regardless of clock skew between sessions',
    { tags: 'slow' },
    () => {
      const history = sessionHistory({ count: 60, keys: 3, kinds: KINDS, hasStaleReads: false });
      let holdsCount = 0;
      fc.assert(
        fc.property(history, (operations) => {
          expect(violatedGuarantees(operations)).toEqual([]);
          const { verdict } = checkSessionGuarantees(operations);
          expect(verdict).not.toBe('violation');
          if (verdict === 'holds') holdsCount++;
        }),
        { numRuns: 600, seed: 4 },
      );
      expect(holdsCount).toBeGreaterThan(100);
    },
  );

  it('reduces a violation to a core that is one by itself, and needs each operation', () => {
    const subsets = fc.subarray([...SESSION_GUARANTEES], { minLength: 1 });
    const history = sessionHistory({ count: 40, keys: 3, kinds: KINDS, hasStaleReads: true });
    let violations = 0;
    fc.assert(
      fc.property(history, subsets, (operations, guarantees) => {
        const result = checkSessionGuarantees(operations, { guarantees });
        if (result.verdict !== 'violation') return;
        violations++;
        const verdictWith = (kept: readonly number[]): string => {
          const relaxed = operations.map((operation, id) => {
            const { process, input, call } = operation;
            return kept.includes(id) ? operation : { process, input, call, return: null };
          });
          return checkSessionGuarantees(relaxed, { guarantees }).verdict;
        };
        expect(verdictWith(result.core)).toBe('violation');
        for (const id of result.minimal ? result.core : [])
          expect(verdictWith(result.core.filter((other) => other !== id))).toBe('holds');
      }),
      { numRuns: runs(3000) },
    );
    expect(violations).toBeGreaterThan(runs(500));
  });

  it.each([
    ['a recent value', 1900],
    ['the first value', 0],
  ])('explains a read of %s among 4,000 operations with a few steps more than a pass', (_, old) => {
    const lines = Array.from({ length: 2000 }, (_, index) => [
      `${index % 7} put x v${index}`,
      `${(index * index) % 11} get x -> v${index}`,
    ]).flat();
    const pass = checkSessionGuarantees(parseHistory(...lines));
    const result = checkSessionGuarantees(parseHistory(...lines, `3 get x -> v${old}`));
    if (result.verdict !== 'violation') throw new Error(`the verdict is ${result.verdict}`);
    expect(result.minimal).toBe(true);
    expect(result.conflict).toContain(4000);
    expect(result.conflict.length).toBeLessThan(10);
    expect(pass.verdict).toBe('holds');
    expect(result.states).toBeLessThan(2 * pass.states);
  });

  it('agrees with the brute-force oracle on random histories', { tags: 'slow' }, () => {
    const subsets = [...SESSION_GUARANTEES.map((guarantee) => [guarantee]), SESSION_GUARANTEES];
    const history = sessionHistory({ count: 7, keys: 2, kinds: KINDS, hasStaleReads: true });
    const verdictCounts = { holds: 0, violation: 0, unknown: 0 };
    fc.assert(
      fc.property(history, fc.constantFrom(...subsets), (operations, guarantees) => {
        fc.pre(operations.filter(({ input }) => input.kind !== 'get').length < 5);
        const { verdict } = checkSessionGuarantees(operations, { guarantees });
        verdictCounts[verdict]++;
        if (verdict === 'unknown') return;
        expect(verdict).toBe(holdTogether(operations, guarantees) ? 'holds' : 'violation');
      }),
      { numRuns: runs(5000), seed: 5 },
    );
    expect(verdictCounts.violation).toBeGreaterThan(runs(50));
    expect(verdictCounts.holds).toBeGreaterThan(runs(1000));
    expect(verdictCounts.unknown).toBeLessThan(verdictCounts.holds / 10);
  });
});

it('does not report a core as minimal if a smaller subset could not be decided', () => {
  const rest = ['1 delete x', '1 get x -> b'];
  const withPendingCas = parseHistory('2 append x a', '1 cas x a b ?', ...rest);
  expect(checkSessionGuarantees(withPendingCas)).toMatchObject({ cause: 'ambiguous' });
  const result = checkSessionGuarantees(
    parseHistory('2 append x a', '1 cas x a b -> true', ...rest),
  );
  expect(result).toMatchObject({ verdict: 'violation', core: [1, 2, 3], minimal: false });
});

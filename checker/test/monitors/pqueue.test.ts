/**
 * Tests the priority queue monitor against the brute-force oracle and the general search, and on
 * examples of each proof rule.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, pqueue, verifyCertificate } from '../../src/index.ts';
import type { CompletedOperation } from '../../src/history.ts';
import type { Operation, PqueueInput } from '../../src/index.ts';
import type { PqueueOutput } from '../../src/models/pqueue.ts';
import { runs } from '../../../test/support/runs.ts';
import {
  compareWithPendingRemovals,
  compareWithOracle,
  compareWithSearch,
  pqueueSubject,
  countRejectedForgeries,
} from './stack-pqueue-helpers.ts';

type PqueueOperation = Operation<PqueueInput, PqueueOutput>;

/** Parses a history such as `insert 1 [0,3]; poll 1 [2,5]; peek nothing [6,7]; poll [8,?]`. */
function parse(text: string): PqueueOperation[] {
  return text.split(';').map((entry, process) => {
    const match = /^\s*(insert|poll|peek)\s*(\w*)\s*\[(\d+),(\d+|\?)\]\s*$/.exec(entry);
    if (match === null) throw new Error(`cannot parse "${entry}"`);
    const [, kind, word = '', from, to] = match;
    const input: PqueueInput =
      kind === 'insert' ? { kind, value: Number(word) } : { kind: kind as 'poll' | 'peek' };
    if (to === '?') return { process, input, call: Number(from), return: null };
    const output = kind === 'insert' || word === 'nothing' ? null : Number(word);
    return { process, input, output, call: Number(from), return: Number(to) };
  });
}

function checkHistory(text: string): {
  readonly verdict: string;
  readonly rules: readonly string[];
} {
  const result = checkOperations(pqueue, parse(text));
  const lines = result.verdict === 'violation' ? (result.certificate?.lines ?? []) : [];
  return { verdict: result.verdict, rules: lines.map(({ by }) => by) };
}

describe('the priority queue monitor', () => {
  it('agrees with the brute-force oracle on random histories', { tags: 'slow' }, () => {
    const count = runs(8000);
    const tally = compareWithOracle(pqueueSubject, count, 1, 9);
    expect(tally.linearizable).toBeGreaterThan(count * 0.4);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
    expect(tally.pending).toBeGreaterThan(count * 0.3);
    expect(tally.pendingUsed).toBeGreaterThan(count * 0.05);
    expect(tally.open).toBeLessThan(count * 0.02);
    for (const rule of [
      'smaller-gone',
      'insert-first',
      'poll-last',
      'never-inserted',
      'polled-twice',
    ]) {
      expect(tally.rules.get(rule) ?? 0, rule).toBeGreaterThan(count * 0.0005);
    }
  });

  it('agrees with the brute-force oracle when many polls are pending', { tags: 'slow' }, () => {
    const count = runs(6000);
    const tally = compareWithPendingRemovals(pqueueSubject, count, 4);
    expect(tally.linearizable).toBeGreaterThan(count * 0.4);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
    expect(tally.pending).toBeGreaterThan(count * 0.5);
    expect(tally.rules.get('too-few-takers') ?? 0).toBeGreaterThan(count * 0.005);
    expect(tally.open).toBeLessThan(count * 0.005);
  });

  it('agrees with the general search on longer histories', () => {
    const count = runs(600);
    const tally = compareWithSearch(pqueueSubject, count, 2);
    expect(tally.linearizable).toBeGreaterThan(count * 0.3);
    expect(tally.violation).toBeGreaterThan(count * 0.2);
    expect(tally.pending).toBeGreaterThan(count * 0.3);
    expect(tally.open).toBeLessThan(count * 0.05);
  });

  it(
    'never accepts an original or corrupted certificate for a linearizable history',
    { tags: 'slow' },
    () => {
      expect(countRejectedForgeries(pqueueSubject, runs(4000), 3)).toBeGreaterThanOrEqual(
        runs(4000),
      );
    },
  );

  it('reports a poll that returns a value while a smaller value is always in the queue', () => {
    const text = 'insert 1 [0,1]; insert 2 [2,3]; insert 3 [2,3]; poll 3 [4,9]; poll 1 [5,6]';
    expect(checkHistory(`${text}; poll 2 [10,11]`)).toMatchObject({ verdict: 'violation' });
    expect(checkHistory(`${text}; poll 2 [10,11]`).rules).toContain('smaller-gone');
    expect(checkHistory(`${text}; poll 2 [9,11]`).verdict).toBe('linearizable');
  });

  it('reports a peek that finds the queue empty after an insert completed', () => {
    expect(checkHistory('insert 1 [0,1]; peek nothing [2,3]').rules).toContain('smaller-gone');
    expect(checkHistory('insert 1 [0,2]; peek nothing [2,3]').verdict).toBe('linearizable');
  });

  it('treats an insert as having taken effect once a peek returns its value', () => {
    const text = 'insert 1 [0,9]; peek 1 [1,2]; insert 2 [0,1]; poll 2 [3,4]; poll 1 [5,6]';
    expect(checkHistory(text).verdict).toBe('violation');
    expect(checkHistory(text.replace('peek 1 [1,2]; ', '')).verdict).toBe('linearizable');
  });

  it('lets a pending poll remove a smaller value if it was called early enough', () => {
    const text = 'insert 1 [0,1]; insert 2 [2,3]; poll 2 [6,7]; poll [5,?]';
    const result = checkOperations(pqueue, parse(text));
    expect(result).toMatchObject({ verdict: 'linearizable', witness: [0, 1, 3, 2] });
    expect(checkHistory(text.replace('[5,?]', '[8,?]')).rules).toContain('smaller-gone');
  });

  it('falls back to the search when a value is inserted twice', () => {
    const text = 'insert 1 [0,1]; insert 1 [2,3]; insert 2 [4,5]; poll 2 [6,7]';
    expect(checkHistory(text)).toEqual({ verdict: 'violation', rules: [] });
  });

  it('reports a value that was never inserted even when other values are duplicated', () => {
    const text = 'insert 1 [0,1]; insert 1 [2,3]; poll 2 [6,7]';
    expect(checkHistory(text)).toEqual({ verdict: 'violation', rules: ['never-inserted'] });
  });

  it('does not accept two polls of a value as proof of a violation if the value was inserted twice', () => {
    const operations = parse('insert 1 [0,1]; insert 1 [2,3]; poll 1 [4,5]; poll 1 [6,7]');
    const lines = [{ before: 3, after: 3, by: 'polled-twice', from: [], cites: [2] }];
    const claim = { operations, ids: [0, 1, 2, 3] };
    const rules = pqueue.monitor?.rules(claim) ?? ((): undefined => undefined);
    expect(verifyCertificate(claim, { lines }, rules)).toMatch('inserted values to be unique');
  });

  it.each([
    [
      'treats a value as smaller than itself',
      'insert 1 [0,1]; poll 1 [2,3]',
      [
        { before: 0, after: 1, by: 'insert-first', from: [], cites: [] },
        { before: 1, after: 1, by: 'smaller-gone', from: [0], cites: [] },
      ],
    ],
    [
      'ignores a pending poll called exactly when the other poll returned',
      'insert 1 [0,1]; insert 2 [0,1]; poll 2 [2,3]; poll [3,?]',
      [
        { before: 0, after: 2, by: 'time', from: [], cites: [] },
        { before: 2, after: 2, by: 'smaller-gone', from: [0], cites: [] },
      ],
    ],
    [
      'ignores a concurrent poll of the smaller value',
      'insert 1 [0,1]; insert 2 [0,1]; poll 1 [2,6]; poll 2 [3,6]',
      [
        { before: 0, after: 3, by: 'time', from: [], cites: [] },
        { before: 3, after: 3, by: 'smaller-gone', from: [0], cites: [] },
      ],
    ],
    [
      'has a premise about a different operation',
      'insert 1 [0,1]; insert 2 [2,3]; poll 1 [4,5]; peek nothing [6,7]; poll 2 [4,5]',
      [
        { before: 0, after: 1, by: 'time', from: [], cites: [] },
        { before: 4, after: 3, by: 'smaller-gone', from: [0], cites: [] },
      ],
    ],
  ])('rejects a certificate that %s', (_, text, lines) => {
    const operations = parse(text);
    const claim = { operations, ids: operations.map((_operation, id) => id) };
    const rules = pqueue.monitor?.rules(claim) ?? ((): undefined => undefined);
    expect(verifyCertificate(claim, { lines }, rules)).toMatch('(smaller-gone)');
  });

  const tooFewTakersProof = (...cites: readonly number[]) => [
    { before: 4, after: 4, by: 'too-few-takers', from: [], cites },
  ];

  it.each([
    [
      'accepts two missing values when only one pending poll was called in time',
      'insert 1 [0,1]; insert 2 [2,3]; poll [4,?]; poll [9,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      undefined,
    ],
    [
      'rejects a value that a completed poll removed',
      'insert 1 [0,1]; insert 2 [2,3]; poll 2 [4,5]; poll [9,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'not proven to have been removed',
    ],
    [
      'rejects a value that is cited twice',
      'insert 1 [0,1]; insert 2 [2,3]; poll [4,?]; poll [9,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 0, 4),
      'cited twice',
    ],
    [
      'rejects two missing values when two pending polls were called in time',
      'insert 1 [0,1]; insert 2 [2,3]; poll [4,?]; poll [7,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'enough pending operations',
    ],
    [
      'rejects a value whose insert overlaps the empty peek',
      'insert 1 [0,1]; insert 2 [2,6]; poll [4,?]; poll [9,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'not proven to have been removed',
    ],
    [
      'rejects an odd number of cited operations',
      'insert 1 [0,1]; insert 2 [2,3]; poll [4,?]; poll [9,?]; peek nothing [6,7]',
      tooFewTakersProof(0, 4, 1),
      'cite pairs of operations',
    ],
  ])(
    'the proof rule that more values vanished than pending polls could remove %s',
    (_, text, lines, expectedError) => {
      const operations = parse(text);
      const claim = { operations, ids: operations.map((_operation, id) => id) };
      const rules = pqueue.monitor?.rules(claim) ?? ((): undefined => undefined);
      const error = verifyCertificate(claim, { lines }, rules);
      if (expectedError === undefined) expect(error).toBeUndefined();
      else expect(error).toContain(expectedError);
    },
  );

  it(
    'decides 20,000 operations on negative, fractional and large values without searching',
    { tags: 'slow' },
    () => {
      const values = Array.from({ length: 10_000 }, (_, i) => Math.sin(i) * 10 ** (i % 9));
      const inserts = values.map((value, i): PqueueOperation => {
        const input = { kind: 'insert' as const, value };
        return { process: 0, input, output: null, call: 3 * i, return: 3 * i + 4 };
      });
      const polls = values
        .toSorted((a, b) => a - b)
        .map((output, i): CompletedOperation<PqueueInput, PqueueOutput> => {
          const call = 3 * (values.length + i) + 10;
          return { process: 1, input: { kind: 'poll' }, output, call, return: call + 4 };
        });
      const validResult = checkOperations(pqueue, [...inserts, ...polls]);
      expect(validResult).toMatchObject({ verdict: 'linearizable', states: 0 });
      const swappedPolls = polls.map((poll, i): PqueueOperation => {
        const other = polls[i === 400 ? 410 : i === 410 ? 400 : i] ?? poll;
        return { ...other, call: poll.call, return: poll.return };
      });
      const result = checkOperations(pqueue, [...inserts, ...swappedPolls]);
      expect(result).toMatchObject({ verdict: 'violation', states: 0 });
    },
  );
});

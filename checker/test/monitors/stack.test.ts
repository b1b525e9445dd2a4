/**
 * Tests the stack monitor against the brute-force oracle and the general search, and on examples of
 * each proof rule.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, ILLEGAL, stack, verifyCertificate } from '../../src/index.ts';
import type { Operation, StackInput } from '../../src/index.ts';
import type { StackOutput } from '../../src/models/stack.ts';
import type { StackState } from '../../src/models/stack.ts';
import { runs } from '../../../test/support/runs.ts';
import {
  compareWithPendingRemovals,
  compareWithOracle,
  compareWithSearch,
  stackSubject,
  countRejectedForgeries,
} from './stack-pqueue-helpers.ts';

type StackOperation = Operation<StackInput, StackOutput>;

/** Parses a history such as `push 1 [0,3]; pop 1 [2,5]; pop nothing [6,7]; pop [8,?]`. */
function parse(text: string): StackOperation[] {
  return text.split(';').map((entry, process) => {
    const match = /^\s*(push|pop)\s*(\w*)\s*\[(\d+),(\d+|\?)\]\s*$/.exec(entry);
    if (match === null) throw new Error(`cannot parse "${entry}"`);
    const [, kind, word = '', from, to] = match;
    const input: StackInput = kind === 'push' ? { kind, value: Number(word) } : { kind: 'pop' };
    if (to === '?') return { process, input, call: Number(from), return: null };
    const output = kind === 'push' || word === 'nothing' ? null : Number(word);
    return { process, input, output, call: Number(from), return: Number(to) };
  });
}

function checkHistory(text: string): {
  readonly verdict: string;
  readonly rules: readonly string[];
} {
  const result = checkOperations(stack, parse(text));
  const lines = result.verdict === 'violation' ? (result.certificate?.lines ?? []) : [];
  return { verdict: result.verdict, rules: lines.map(({ by }) => by) };
}

describe('the stack monitor', () => {
  it('agrees with the brute-force oracle on random histories', { tags: 'slow' }, () => {
    const count = runs(8000);
    const tally = compareWithOracle(stackSubject, count, 1, 9);
    expect(tally.linearizable).toBeGreaterThan(count * 0.4);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
    expect(tally.pending).toBeGreaterThan(count * 0.3);
    expect(tally.pendingUsed).toBeGreaterThan(count * 0.05);
    expect(tally.open).toBeLessThan(count * 0.02);
    for (const rule of ['no-outermost', 'emptied', 'push-first', 'never-pushed', 'popped-twice']) {
      expect(tally.rules.get(rule) ?? 0, rule).toBeGreaterThan(count * 0.0005);
    }
  });

  it('agrees with the brute-force oracle when many pops are pending', { tags: 'slow' }, () => {
    const count = runs(6000);
    const tally = compareWithPendingRemovals(stackSubject, count, 4);
    expect(tally.linearizable).toBeGreaterThan(count * 0.4);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
    expect(tally.pending).toBeGreaterThan(count * 0.5);
    expect(tally.rules.get('too-few-takers') ?? 0).toBeGreaterThan(count * 0.005);
    expect(tally.open).toBeLessThan(count * 0.005);
  });

  it('agrees with the general search on longer histories', { tags: 'slow' }, () => {
    const count = runs(600);
    const tally = compareWithSearch(stackSubject, count, 2);
    expect(tally.linearizable).toBeGreaterThan(count * 0.3);
    expect(tally.violation).toBeGreaterThan(count * 0.2);
    expect(tally.pending).toBeGreaterThan(count * 0.3);
    expect(tally.open).toBeLessThan(count * 0.05);
  });

  it(
    'never accepts an original or corrupted certificate for a linearizable history',
    { tags: 'slow' },
    () => {
      expect(countRejectedForgeries(stackSubject, runs(4000), 3)).toBeGreaterThanOrEqual(
        runs(4000),
      );
    },
  );

  it.each([
    ['two values are popped in FIFO order', 'push 1 [0,1]; push 2 [2,3]; pop 1 [4,5]; pop 2 [6,7]'],
    [
      'the lifetimes of three values overlap without nesting',
      'push 1 [0,1]; push 2 [2,3]; pop 1 [4,5]; push 3 [4,5]; pop 2 [6,7]; pop 3 [8,9]',
    ],
    ['a pop skips the top value', 'push 1 [0,1]; push 2 [2,3]; pop 1 [4,5]'],
  ])('reports a LIFO violation when %s', (_, text) => {
    expect(checkHistory(text)).toEqual({ verdict: 'violation', rules: ['no-outermost'] });
  });

  it('reports an empty pop when the stack holds a value throughout the pop', () => {
    const text = 'push 1 [0,1]; push 2 [0,5]; pop nothing [4,9]; pop 1 [6,7]; pop 2 [10,11]';
    const { verdict, rules } = checkHistory(text);
    expect(verdict).toBe('violation');
    expect(rules).toContain('emptied');
    expect(checkHistory(text.replace('[4,9]', '[4,10]')).verdict).toBe('linearizable');
  });

  it('lets a pending pop remove the top value if it was called early enough', () => {
    const text = 'push 1 [0,1]; push 2 [2,3]; pop 1 [6,7]; pop [5,?]';
    const operations = parse(text);
    const result = checkOperations(stack, operations);
    expect(result).toMatchObject({ verdict: 'linearizable', witness: [0, 1, 3, 2] });
    expect(checkHistory(text.replace('[5,?]', '[8,?]')).rules).toEqual(['no-outermost']);
  });

  it('falls back to the search when a value is pushed twice', () => {
    const text = 'push 1 [0,1]; push 1 [2,3]; push 2 [4,5]; pop 1 [6,7]';
    expect(checkHistory(text)).toEqual({ verdict: 'violation', rules: [] });
  });

  it('reports a value that was never pushed even when other values are duplicated', () => {
    const text = 'push 1 [0,1]; push 1 [2,3]; pop 2 [6,7]';
    expect(checkHistory(text)).toEqual({ verdict: 'violation', rules: ['never-pushed'] });
  });

  it('does not accept two pops of a value as proof of a violation if the value was pushed twice', () => {
    const operations = parse('push 1 [0,1]; push 1 [2,3]; pop 1 [4,5]; pop 1 [6,7]');
    const lines = [{ before: 3, after: 3, by: 'popped-twice', from: [], cites: [2] }];
    const claim = { operations, ids: [0, 1, 2, 3] };
    const rules = stack.monitor?.rules(claim) ?? ((): undefined => undefined);
    expect(verifyCertificate(claim, { lines }, rules)).toMatch('pushed values to be unique');
  });

  it.each([
    [
      'ignores a pending pop called exactly when the empty pop returned',
      'push 1 [0,1]; pop nothing [2,3]; pop [3,?]',
      [
        { before: 0, after: 1, by: 'time', from: [], cites: [] },
        { before: 1, after: 1, by: 'emptied', from: [0], cites: [] },
      ],
    ],
    [
      'ignores a concurrent pop that emptied the stack',
      'push 1 [0,1]; pop 1 [2,6]; pop nothing [3,6]',
      [
        { before: 0, after: 2, by: 'time', from: [], cites: [] },
        { before: 2, after: 2, by: 'emptied', from: [0], cites: [] },
      ],
    ],
    [
      'has a premise about a different operation',
      'push 1 [0,1]; push 2 [2,9]; pop 1 [4,9]; pop nothing [6,7]',
      [
        { before: 0, after: 1, by: 'time', from: [], cites: [] },
        { before: 2, after: 3, by: 'emptied', from: [0], cites: [] },
      ],
    ],
    [
      'cites values whose lifetimes touch but do not overlap',
      'push 1 [0,1]; pop 1 [3,5]; push 2 [2,3]; pop 2 [6,7]',
      [{ before: 0, after: 0, by: 'no-outermost', from: [], cites: [0, 2] }],
    ],
    [
      'cites values whose lifetimes are properly nested',
      'push 1 [0,1]; push 2 [2,3]; pop 2 [4,5]; pop 1 [5,6]',
      [{ before: 0, after: 0, by: 'no-outermost', from: [], cites: [0, 1] }],
    ],
  ])('rejects a certificate that %s', (_, text, lines) => {
    const operations = parse(text);
    const claim = { operations, ids: operations.map((_operation, id) => id) };
    const rules = stack.monitor?.rules(claim) ?? ((): undefined => undefined);
    expect(verifyCertificate(claim, { lines }, rules)).toMatch(/\((emptied|no-outermost)\)/);
  });

  const tooFewTakersProof = (...cites: readonly number[]) => [
    { before: 4, after: 4, by: 'too-few-takers', from: [], cites },
  ];

  it.each([
    [
      'accepts two missing values when only one pending pop was called in time',
      'push 1 [0,1]; push 2 [2,3]; pop [4,?]; pop [9,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      undefined,
    ],
    [
      'rejects a value that a completed pop removed',
      'push 1 [0,1]; push 2 [2,3]; pop 2 [4,5]; pop [9,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'not proven to have been removed',
    ],
    [
      'rejects a value that is cited twice',
      'push 1 [0,1]; push 2 [2,3]; pop [4,?]; pop [9,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 0, 4),
      'cited twice',
    ],
    [
      'rejects two missing values when two pending pops were called in time',
      'push 1 [0,1]; push 2 [2,3]; pop [4,?]; pop [7,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'enough pending operations',
    ],
    [
      'rejects a value whose push overlaps the empty pop',
      'push 1 [0,1]; push 2 [2,6]; pop [4,?]; pop [9,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 1, 4),
      'not proven to have been removed',
    ],
    [
      'rejects an odd number of cited operations',
      'push 1 [0,1]; push 2 [2,3]; pop [4,?]; pop [9,?]; pop nothing [6,7]',
      tooFewTakersProof(0, 4, 1),
      'cite pairs of operations',
    ],
  ])(
    'the proof rule that more values vanished than pending pops could remove %s',
    (_, text, lines, expectedError) => {
      const operations = parse(text);
      const claim = { operations, ids: operations.map((_operation, id) => id) };
      const rules = stack.monitor?.rules(claim) ?? ((): undefined => undefined);
      const error = verifyCertificate(claim, { lines }, rules);
      if (expectedError === undefined) expect(error).toBeUndefined();
      else expect(error).toContain(expectedError);
    },
  );

  it('the stack model distinguishes states whose hashes collide', () => {
    // The hash samples only some characters of a long string, so these two states collide.
    const buildStack = (value: string): StackState =>
      [value, 'top'].reduce<StackState>((state, text) => {
        const next = stack.step(state, { kind: 'push', value: text }, null);
        return next === ILLEGAL ? null : next;
      }, null);
    const [first, second] = [buildStack(`${'a'.repeat(99)}xa`), buildStack(`${'a'.repeat(99)}ya`)];
    expect(stack.hash?.(first)).toBe(stack.hash?.(second));
    expect(stack.equal?.(first, second)).toBe(false);
    expect(stack.equal?.(first, buildStack(`${'a'.repeat(99)}xa`))).toBe(true);
  });

  it(
    'decides 20,000 overlapping pushes followed by their pops without searching',
    { tags: 'slow' },
    () => {
      const height = 20_000;
      const pushes = Array.from({ length: height }, (_, value): StackOperation => {
        const input = { kind: 'push' as const, value: `v${value}` };
        return { process: 0, input, output: null, call: 4 * value, return: 4 * value + 5 };
      });
      const pops = pushes.toReversed().map(({ input }, position): StackOperation => {
        const output = input.kind === 'push' ? input.value : null;
        const call = 4 * (height + position) + 10;
        return { process: 1, input: { kind: 'pop' }, output, call, return: call + 5 };
      });
      const validResult = checkOperations(stack, [...pushes, ...pops]);
      expect(validResult).toMatchObject({ verdict: 'linearizable', states: 0 });
      const last = { ...pops[0], output: 'v5' } as StackOperation;
      const other = { ...pops[height - 6], output: `v${height - 1}` } as StackOperation;
      const swappedPops = pops.with(0, last).with(height - 6, other);
      const result = checkOperations(stack, [...pushes, ...swappedPops]);
      expect(result).toMatchObject({ verdict: 'violation', states: 0 });
    },
  );
});

/**
 * Tests that the grow-only set monitor correctly decides every history whose elements are unique.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, models } from '../../src/index.ts';
import type { Operation, SetAllInput } from '../../src/index.ts';
import type { SetAllOutput } from '../../src/models/setall.ts';
import { checkable } from '../../src/formats/index.ts';
import { filesIn, recordedDir, recordedHistory } from '../recorded.ts';
import { runs } from '../../../test/support/runs.ts';
import { compareWithOracle } from './queue-set-helpers.ts';
import { setall } from './queue-set-subjects.ts';

type SetAllOperation = Operation<SetAllInput, SetAllOutput>;

function add(element: number, call: number, end: number | null): SetAllOperation {
  const input = { kind: 'add', element } as const;
  if (end === null) return { process: call, input, call, return: null };
  return { process: call, input, output: null, call, return: end };
}

function read(output: SetAllOutput, call: number, end: number): SetAllOperation {
  return { process: call, input: { kind: 'read' }, output, call, return: end };
}

/** Returns the names of the rules that prove a violation, or the linearization if there is one. */
function summarizeCheck(operations: readonly SetAllOperation[]): unknown {
  const result = checkOperations(models.setall, operations);
  if (result.verdict === 'linearizable') return result.witness;
  if (result.verdict === 'unknown') return 'unknown';
  const rules = result.certificate?.lines.map(({ by }) => by) ?? ['search'];
  return [...new Set(rules)].filter((by) => by !== 'time' && by !== 'transitive').join(' ');
}

describe('the setall monitor', () => {
  it(
    'agrees with the brute-force oracle and never needs the search for unique elements',
    { tags: 'slow' },
    () => {
      const count = runs(6000);
      const { rules, ...tally } = compareWithOracle(setall, { count, seed: 43, length: 9 });
      expect(tally.open).toBe(0);
      expect(tally.linearizable).toBeGreaterThan(count * 0.3);
      expect(tally.violation).toBeGreaterThan(count * 0.3);
      expect(tally.pending).toBeGreaterThan(count * 0.5);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.05);
      expect(tally.refused).toBeGreaterThan(tally.held);
      expect([...rules].toSorted((a, b) => (a < b ? -1 : 1))).toEqual([
        'never-added',
        'seen',
        'seen-twice',
        'time',
        'transitive',
        'unseen',
      ]);
    },
  );

  it('requires each read to contain all elements of the reads before it', () => {
    const adds = [add(1, 0, 9), add(2, 0, 9)];
    expect(summarizeCheck([...adds, read([1], 1, 2), read([2], 1, 2)])).toBe('seen unseen');
    expect(summarizeCheck([...adds, read([2], 1, 2), read([1, 2], 1, 2)])).toEqual([1, 2, 0, 3]);
    expect(summarizeCheck([...adds, read([2], 4, 5), read([1, 2], 1, 2)])).toBe('unseen seen');
  });

  it('reports a read with a missing, premature, duplicate or unknown element', () => {
    expect(summarizeCheck([add(1, 0, 1), read([], 2, 3)])).toBe('unseen');
    expect(summarizeCheck([read([1], 0, 1), add(1, 2, 3)])).toBe('seen');
    expect(summarizeCheck([add(1, 0, 1), read([1, 1], 2, 3)])).toBe('seen-twice');
    expect(summarizeCheck([read([7], 0, 1)])).toBe('never-added');
  });

  it('linearizes a pending add only if it was read, and uses the search for duplicate adds', () => {
    expect(summarizeCheck([add(1, 0, null), read([], 2, 3), read([1], 4, 5)])).toEqual([1, 0, 2]);
    expect(summarizeCheck([add(1, 0, null), read([], 2, 3)])).toEqual([1]);
    expect(summarizeCheck([add(1, 0, 1), add(1, 2, 3), read([], 4, 5)])).toBe('search');
    expect(summarizeCheck([read(null, 0, 1)])).toBe('search');
  });
});

describe.skipIf(recordedDir === null)('recorded setall histories', () => {
  const files = recordedDir === null ? [] : filesIn(recordedDir, 'synthetic');
  it.each(files.filter((file) => file.includes('/setall-')))(
    'decides %s without searching',
    (file) => {
      const { model, operations } = checkable(recordedHistory(recordedDir ?? '', file, {}));
      const { verdict, states } = checkOperations(model, operations);
      expect([verdict, states]).toEqual([file.includes('-ok') ? 'linearizable' : 'violation', 0]);
    },
  );
});

/** Tests that the set monitor correctly decides every history without the search. */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { checkOperations, models, verifyCertificate } from '../../src/index.ts';
import type { Operation, SetInput } from '../../src/index.ts';
import type { SetOutput } from '../../src/models/set.ts';
import { checkable } from '../../src/formats/index.ts';
import { filesIn, recordedDir, recordedHistory } from '../recorded.ts';
import { setMonitor } from '../../src/monitors/set.ts';
import { runs } from '../../../test/support/runs.ts';
import { compareWithOracle } from './queue-set-helpers.ts';
import { set } from './queue-set-subjects.ts';

type SetOperation = Operation<SetInput, SetOutput>;

function op(kind: SetInput['kind'], output: boolean, call: number, end: number): SetOperation {
  return { process: call, input: { kind, element: 'x' }, output, call, return: end };
}

function pendingOp(kind: SetInput['kind'], call: number): SetOperation {
  return { process: call, input: { kind, element: 'x' }, call, return: null };
}

/** Returns the operations that the certificate cites, or the linearization if there is one. */
function summarizeCheck(operations: readonly SetOperation[]): unknown {
  const result = checkOperations(models.set, operations);
  if (result.verdict === 'linearizable') return result.witness;
  return result.verdict === 'unknown' ? 'unknown' : { cites: result.certificate?.lines[0]?.cites };
}

describe('the set monitor', () => {
  it('agrees with the brute-force oracle and never needs the search', { tags: 'slow' }, () => {
    const count = runs(6000);
    const { rules, ...tally } = compareWithOracle(set, { count, seed: 42, length: 11 });
    expect(tally.open).toBe(0);
    expect(tally.linearizable).toBeGreaterThan(count * 0.3);
    expect(tally.violation).toBeGreaterThan(count * 0.3);
    expect(tally.pending).toBeGreaterThan(count * 0.5);
    expect(tally.pendingUsed).toBeGreaterThan(count * 0.1);
    expect(tally.refused).toBeGreaterThan(tally.held);
    expect([...rules]).toEqual(['alternation']);
  });

  it('requires successful adds and removes of an element to alternate', () => {
    expect(summarizeCheck([op('add', true, 0, 1), op('add', true, 2, 3)])).toEqual({ cites: [1] });
    expect(
      summarizeCheck([op('add', true, 0, 1), op('add', true, 2, 3), pendingOp('remove', 3)]),
    ).toEqual([0, 2, 1]);
    expect(summarizeCheck([op('remove', true, 0, 1)])).toEqual({ cites: [0] });
  });

  it('linearizes the update that returns first when several concurrent updates could explain a `contains` result', () => {
    const presentHistory = [
      op('add', true, 0, 9),
      op('add', true, 1, 5),
      op('contains', true, 2, 3),
    ];
    expect(summarizeCheck([...presentHistory, op('remove', true, 6, 7)])).toEqual([1, 2, 3, 0]);
    expect(summarizeCheck(presentHistory)).toEqual({ cites: [0] });
    const absentHistory = [
      op('add', true, 0, 1),
      op('contains', false, 2, 3),
      op('contains', true, 4, 5),
    ];
    expect(summarizeCheck([...absentHistory, pendingOp('remove', 0)])).toEqual({
      cites: [0, 1, 2],
    });
    expect(summarizeCheck([...absentHistory, pendingOp('remove', 0), pendingOp('add', 4)])).toEqual(
      [0, 3, 1, 4, 2],
    );
  });

  it('rejects a certificate that assumes an order between a return and a call with the same timestamp', () => {
    const isRejected = (last: SetOperation): boolean => {
      const claim = { operations: [op('add', true, 0, 2), last], ids: [0, 1] };
      const lines = [{ before: 1, after: 1, by: 'alternation', from: [], cites: [0, 1] }];
      const rules = models.set.monitor?.rules(claim) ?? (() => 'no rules');
      return verifyCertificate(claim, { lines }, rules) !== undefined;
    };
    expect(isRejected(op('contains', false, 2, 3))).toBe(true);
    expect(isRejected(op('contains', false, 3, 3))).toBe(false);
  });

  it('reports a non-boolean result as a violation and does not use it in other proofs', () => {
    const malformedAdd = { ...op('add', true, 4, 5), output: null as unknown as boolean };
    expect(checkOperations(models.set, [op('add', true, 0, 1), malformedAdd])).toMatchObject({
      verdict: 'violation',
      certificate: { lines: [{ before: 1, after: 1, by: 'answer' }] },
    });
    // Removing an element that was never added is the earlier violation, so the certificate cites
    // the remove and not the malformed add.
    expect(summarizeCheck([op('remove', true, 0, 1), malformedAdd])).toEqual({ cites: [0] });
    for (const [operation, by] of [
      [op('add', true, 0, 1), 'answer'],
      [pendingOp('add', 0), 'answer'],
      [malformedAdd, 'alternation'],
    ] as const) {
      const claim = { operations: [operation], ids: [0] };
      const lines = [{ before: 0, after: 0, by, from: [], cites: by === 'answer' ? [] : [0] }];
      expect(verifyCertificate(claim, { lines }, setMonitor.rules(claim))).toMatch(
        /boolean result|did not complete/,
      );
    }
  });

  it('reports only the operations on the violating element', () => {
    const add = (element: number, call: number): SetOperation => ({
      process: call,
      input: { kind: 'add', element },
      output: true,
      call,
      return: call + 1,
    });
    const containsInput = { kind: 'contains', element: 7 } as const;
    const operations = [
      ...Array.from({ length: 20 }, (_, i) => add(i, 2 * i)),
      { process: 98, input: containsInput, call: 0, return: null },
      { process: 99, input: containsInput, output: false, call: 50, return: 51 },
    ];
    expect(checkOperations(models.set, operations.slice(0, -1))).toMatchObject({
      verdict: 'linearizable',
      witness: Array.from({ length: 20 }, (_, i) => i),
    });
    expect(checkOperations(models.set, operations)).toMatchObject({
      verdict: 'violation',
      partition: 7,
      operations: [7, 21],
      states: 0,
    });
  });

  it.each([
    ['first', (id: number) => id],
    ['last', (id: number) => -id],
  ])(
    'decides 40,000 concurrent operations on one element when the %s call returns first',
    { tags: 'slow' },
    (_, returnOffset) => {
      const count = 40_000;
      const operations = Array.from({ length: count }, (__, id) =>
        op(id % 2 === 0 ? 'add' : 'remove', true, id, 3 * count + returnOffset(id)),
      );
      expect(checkOperations(models.set, operations).verdict).toBe('linearizable');
      const invalidHistory = [...operations, op('contains', true, 9 * count, 9 * count)];
      expect(checkOperations(models.set, invalidHistory)).toMatchObject({
        verdict: 'violation',
        states: 0,
      });
    },
  );

  it('checks each element independently and distinguishes 1 from "1"', () => {
    const adds = ([1, '1', true, 'true', NaN] as const).map((element, id): SetOperation => ({
      process: id,
      input: { kind: 'add', element },
      output: true,
      call: 2 * id,
      return: 2 * id + 1,
    }));
    expect(summarizeCheck(adds)).toEqual([0, 1, 2, 3, 4]);
    expect(summarizeCheck([...adds, ...adds])).toMatchObject({ cites: [expect.any(Number)] });
    expect(checkOperations(models.set, [...adds.slice(4), ...adds.slice(4)]).verdict).toBe(
      'violation',
    );
  });
});

describe.skipIf(recordedDir === null)('recorded set histories', () => {
  const files = recordedDir === null ? [] : filesIn(recordedDir, 'synthetic');
  it.each(files.filter((file) => file.includes('/set-')))(
    'decides %s without searching',
    (file) => {
      const { model, operations } = checkable(recordedHistory(recordedDir ?? '', file, {}));
      const { verdict, states } = checkOperations(model, operations);
      expect([verdict, states]).toEqual([file.includes('-ok') ? 'linearizable' : 'violation', 0]);
    },
  );
});

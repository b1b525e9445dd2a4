/**
 * Tests each condition of the proof rules with a valid proof step and an invalid one that differs
 * in one detail.
 */

import { describe, expect, it } from 'vitest';
import { models } from '../../src/index.ts';
import { START } from '../../src/proof/certificate.ts';
import type { CasRegisterInput, Operation, SetInput } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import type { SetOutput } from '../../src/models/set.ts';
import { op, createLineChecker } from './line-checker.ts';
import type { Pair, LineChecker } from './line-checker.ts';

const read = { kind: 'read' } as const;

describe('register proof rules', () => {
  type RegisterOperation = Operation<CasRegisterInput, CasRegisterOutput>;
  const write = (value: number, call: number, end: number | null): RegisterOperation =>
    op({ kind: 'write', value }, null, call, end);
  const cas = (
    [from, to]: readonly [number | null, number],
    output: boolean,
    call: number,
    end: number | null,
  ): RegisterOperation => op({ kind: 'cas', from, to }, output, call, end);
  const readOf = (value: number | null, call: number, end: number): RegisterOperation =>
    op(read, value, call, end);
  const checkerFor = (...operations: readonly RegisterOperation[]): LineChecker =>
    createLineChecker(models['cas-register'], operations);

  it('two successful cas operations do not conflict if their expected value was written twice', () => {
    const operations = [cas([1, 2], true, 0, 9), cas([1, 3], true, 0, 9), write(1, 0, 9)];
    expect(checkerFor(...operations)('two-successful-cas', [0, 0], { cites: [1] })).toBeUndefined();
    const checkLine = checkerFor(...operations, write(1, 0, 9));
    expect(checkLine('two-successful-cas', [0, 0], { cites: [1] })).toMatch(/unique writer/);
  });

  it('the rule that a write precedes its reads accepts no premises or cited operations', () => {
    const checkLine = checkerFor(write(1, 0, 9), readOf(1, 0, 9));
    expect(checkLine('reads-from', [0, 1])).toBeUndefined();
    expect(checkLine('reads-from', [0, 1], { cites: [0] })).toMatch(/no premises/);
    expect(checkLine('reads-from', [0, 1], { from: [[0, 1]] })).toMatch(/no premises/);
  });

  it('the rule that orders successive values does not apply to a cycle of pending cas operations', () => {
    const checkLine = checkerFor(
      cas([1, 2], true, 0, null),
      cas([2, 1], true, 0, null),
      readOf(1, 0, 9),
    );
    expect(checkLine('reads-from', [1, 2])).toBeUndefined();
    expect(checkLine('stage', [1, 2])).toMatch(/does not belong to a chain/);
  });

  describe('the "held" rule (a cas failed although the register held its expected value)', () => {
    const failedCas = cas([1, 9], false, 10, 11);
    const checkHeldRule = (
      premiseId: number,
      ...operations: readonly RegisterOperation[]
    ): string | undefined => {
      const id = operations.indexOf(failedCas);
      return checkerFor(...operations)('held', [id, id], { from: [[premiseId, id]] });
    };

    it('accepts an earlier write or read of the expected value as the premise', () => {
      const operations = [write(1, 0, 1), readOf(1, 0, 1), failedCas];
      expect(checkHeldRule(0, ...operations)).toBeUndefined();
      expect(checkHeldRule(1, ...operations)).toBeUndefined();
    });

    it('rejects a proof that relies on an operation from before the expected value was written', () => {
      const operations = [write(7, 0, 1), cas([7, 1], true, 0, 99), failedCas];
      expect(checkHeldRule(1, ...operations)).toBeUndefined();
      expect(checkHeldRule(0, ...operations)).toMatch(/premise does not prove/);
    });

    it('rejects a proof that relies on the operation that overwrote the expected value', () => {
      const operations = [write(1, 0, 1), cas([1, 2], true, 20, 21), failedCas];
      expect(checkHeldRule(0, ...operations)).toBeUndefined();
      expect(checkHeldRule(1, ...operations)).toMatch(/premise does not prove/);
    });

    it('does not apply when a concurrent cas could have replaced the expected value', () => {
      const operations = [write(1, 0, 1), failedCas, cas([1, 2], true, 0, 99)];
      expect(checkHeldRule(0, ...operations)).toMatch(/operation 2 could have replaced/);
    });

    it('does not apply when another write overlaps the write of the expected value', () => {
      const checkWithWriteAt = (call: number): string | undefined =>
        checkHeldRule(1, write(5, 0, 2), write(1, call, 9), failedCas, write(6, 20, 21));
      expect(checkWithWriteAt(3)).toBeUndefined();
      expect(checkWithWriteAt(2)).toMatch(/operation 0 could have replaced/);
      expect(checkWithWriteAt(1)).toMatch(/operation 0 could have replaced/);
    });

    it('does not apply to the initial value once any write precedes the cas', () => {
      const fromStart = cas([null, 9], false, 10, 11);
      const heldFromStart = (...operations: readonly RegisterOperation[]): string | undefined =>
        checkerFor(fromStart, ...operations)('held', [0, 0], { from: [[START, 0]] });
      expect(heldFromStart(readOf(null, 3, 4))).toBeUndefined();
      expect(heldFromStart(readOf(null, 3, 4), write(5, 0, 1))).toMatch(
        /operation 2 could have replaced/,
      );
    });
  });
});

describe('queue proof rules', () => {
  const enq = (value: number, call: number, end: number | null) =>
    op({ kind: 'enq', value } as const, null, call, end);
  const deq = (output: number | null, call: number, end: number | null) =>
    op({ kind: 'deq' } as const, output, call, end);
  const checkerFor = (
    ...operations: readonly (ReturnType<typeof enq> | ReturnType<typeof deq>)[]
  ) => createLineChecker(models.queue, operations);

  it('a proof that a dequeued value was never enqueued must refer to a single dequeue', () => {
    const checkLine = checkerFor(deq(1, 0, 9), deq(null, 0, 9));
    expect(checkLine('never-enqueued', [0, 0])).toBeUndefined();
    expect(checkLine('never-enqueued', [0, 1])).toMatch(/single dequeue/);
  });

  it('the rule that dequeues follow the order of their enqueues requires exactly one premise', () => {
    const checkLine = checkerFor(enq(1, 0, 9), enq(2, 0, 9), deq(1, 0, 9), deq(2, 0, 9));
    const from: readonly Pair[] = [[0, 1]];
    expect(checkLine('first-out', [2, 3], { from })).toBeUndefined();
    expect(checkLine('first-out', [2, 3], { from: [...from, ...from] })).toMatch(/one premise/);
  });

  it('a proof that a value was removed before an empty dequeue needs a premise about that same dequeue', () => {
    const checkLine = checkerFor(enq(1, 0, 9), deq(1, 0, 9), deq(null, 0, 9), deq(null, 0, 9));
    expect(checkLine('emptied', [1, 2], { from: [[0, 2]] })).toBeUndefined();
    expect(checkLine('emptied', [1, 2], { from: [[0, 3]] })).toMatch(/different operations/);
  });

  describe('the left-over rule (a value was never dequeued)', () => {
    const before = enq(3, 4, 5);
    /**
     * Checks a proof step that claims that `by` precedes an empty dequeue. The claim holds if
     * nothing could have removed the value of `put` by the time `by` returned.
     */
    const checkLeftOver = (
      put: ReturnType<typeof enq>,
      by = before,
      ...pending: readonly ReturnType<typeof deq>[]
    ) => checkerFor(put, deq(null, 0, 9), by, ...pending)('left-over', [2, 1], { from: [[0, 1]] });

    it('requires the enqueue of the remaining value to have completed', () => {
      expect(checkLeftOver(enq(1, 0, 1))).toBeUndefined();
      expect(checkLeftOver(enq(1, 0, null))).toMatch(/not start with a completed enqueue/);
    });

    it('does not apply when a pending dequeue could have removed the value in time', () => {
      expect(checkLeftOver(enq(1, 0, 1), before, deq(null, 6, null))).toBeUndefined();
      expect(checkLeftOver(enq(1, 0, 1), before, deq(null, 5, null))).toMatch(/could have removed/);
      expect(checkLeftOver(enq(1, 0, 1), enq(3, 4, null), deq(null, 5, null))).toMatch(
        /never returned/,
      );
    });
  });
});

describe('stack proof rules', () => {
  const push = (value: number, call: number, end: number) =>
    op({ kind: 'push', value } as const, null, call, end);
  const pop = (output: number | null, call: number, end: number) =>
    op({ kind: 'pop' } as const, output, call, end);
  const [firstPush, secondPush] = [push(1, 0, 1), push(2, 2, 5)];
  const pops = [pop(1, 10, 11), pop(2, 20, 21)];

  it('a proof that a popped value was never pushed must refer to a single pop', () => {
    const checkLine = createLineChecker(models.stack, [pop(1, 0, 9), pop(2, 0, 9)]);
    expect(checkLine('never-pushed', [0, 0])).toBeUndefined();
    expect(checkLine('never-pushed', [0, 1])).toMatch(/single pop/);
  });

  it('a proof of a LIFO violation may cite pushes in any order, but none twice', () => {
    const checkLine = createLineChecker(models.stack, [firstPush, secondPush, ...pops]);
    expect(checkLine('no-outermost', [0, 0], { cites: [0, 1] })).toBeUndefined();
    expect(checkLine('no-outermost', [0, 0], { cites: [1, 0] })).toBeUndefined();
    expect(checkLine('no-outermost', [0, 0], { cites: [0, 1, 1] })).toMatch(/cited twice/);
  });

  it.each([
    [7, undefined],
    [6, /operation 4 is not a push that returned before/],
    [4, /operation 4 is not a push that returned before/],
  ])(
    'a proof of a LIFO violation may cite a push only if it returns (time 6) before its pop is called (time %i)',
    (call, expectedError) => {
      const checkLine = createLineChecker(models.stack, [
        firstPush,
        secondPush,
        ...pops,
        push(3, 3, 6),
        pop(3, call, 30),
      ]);
      const error = checkLine('no-outermost', [0, 0], { cites: [0, 1, 4] });
      if (expectedError === undefined) expect(error).toBeUndefined();
      else expect(error).toMatch(expectedError);
    },
  );
});

describe('the too-few-takers rule for stacks (a value vanished without a pop)', () => {
  const push = (value: number, call: number, end: number) =>
    op({ kind: 'push', value } as const, null, call, end);
  const pop = (output: number | null, call: number, end: number) =>
    op({ kind: 'pop' } as const, output, call, end);
  const checkTooFewTakers = (
    operations: readonly (ReturnType<typeof push> | ReturnType<typeof pop>)[],
    cites: Pair,
    line: Pair = [0, 0],
  ) => createLineChecker(models.stack, operations)('too-few-takers', line, { cites });

  it('applies when a later pop found the stack empty', () => {
    const operations = [push(1, 0, 1), pop(null, 4, 5), push(2, 0, 1), pop(2, 2, 3)];
    expect(checkTooFewTakers(operations, [0, 1])).toBeUndefined();
    expect(checkTooFewTakers(operations, [0, 1], [0, 1])).toMatch(/single operation/);
    expect(checkTooFewTakers(operations, [3, 1])).toMatch(/not proven to have been removed/);
    expect(checkTooFewTakers(operations, [0, 2])).toMatch(/not proven to have been removed/);
  });

  it('applies when a later pop returned a value that was pushed strictly earlier', () => {
    const checkWithPushAt = (call: number): string | undefined =>
      checkTooFewTakers([push(1, call, 5), push(2, 2, 3), pop(2, 6, 7)], [0, 2]);
    expect(checkWithPushAt(4)).toBeUndefined();
    expect(checkWithPushAt(3)).toMatch(/not proven to have been removed/);
    expect(checkWithPushAt(0)).toMatch(/not proven to have been removed/);
  });

  it('rejects a proof that cites the start of the history as the pop that emptied the stack', () => {
    const checkLine = createLineChecker(models.stack, [push(1, 0, 1), pop(null, 2, 3)]);
    expect(checkLine('emptied', [START, 1], { from: [[0, 1]] })).toMatch(
      /removed the value earlier/,
    );
  });
});

describe('priority queue proof rules', () => {
  const insert = (value: number) => op({ kind: 'insert', value } as const, null, 0, 1);
  const poll = (output: number | null, call = 2) =>
    op({ kind: 'poll' } as const, output, call, call + 1);
  const peek = (output: number) => op({ kind: 'peek' } as const, output, 2, 3);

  it('a proof that a polled value was never inserted must refer to a single poll', () => {
    const checkLine = createLineChecker(models.pqueue, [poll(1), poll(2)]);
    expect(checkLine('never-inserted', [0, 0])).toBeUndefined();
    expect(checkLine('never-inserted', [0, 1])).toMatch(/single completed poll/);
  });

  it('a value is proven to have left the queue only if a later poll or peek returns a larger value or nothing', () => {
    const checkLine = createLineChecker(models.pqueue, [
      ...[insert(1), insert(2), insert(3)],
      ...[peek(2), poll(1), poll(null)],
      poll(null, 4),
    ]);
    const checkTooFewTakers = (...cites: readonly number[]): string | undefined =>
      checkLine('too-few-takers', [0, 0], { cites });
    expect(checkTooFewTakers(1, 5)).toBeUndefined();
    for (const cites of [
      [2, 4],
      [1, 3],
      [3, 6],
      [START, 5],
      [2, 3],
    ]) {
      expect(checkTooFewTakers(...cites)).toMatch(/not proven to have been removed/);
    }
    expect(
      createLineChecker(models.pqueue, [insert(1), peek(2)])('too-few-takers', [0, 0], {
        cites: [0, 1],
      }),
    ).toBeUndefined();
    expect(checkLine('too-few-takers', [0, 1], { cites: [1, 5] })).toMatch(/single operation/);
    expect(checkLine('smaller-gone', [START, 5], { from: [[1, 5]] })).toMatch(
      /removed the value earlier/,
    );
  });
});

describe('set proof rules', () => {
  const change = (
    kind: 'add' | 'remove',
    call: number,
    end: number,
  ): Operation<SetInput, SetOutput> => op({ kind, element: 1 }, true, call, end);
  const checkAlternation = (
    operations: readonly Operation<SetInput, SetOutput>[],
    cites: readonly number[],
    id = cites.at(-1) ?? 0,
  ): string | undefined =>
    createLineChecker(models.set, operations)('alternation', [id, id], { cites });

  it('a proof that adds and removes cannot alternate must blame the last operation that it cites', () => {
    const twoAdds = [change('add', 0, 1), change('add', 2, 3)];
    expect(checkAlternation(twoAdds, [0, 1])).toBeUndefined();
    expect(checkAlternation(twoAdds, [0, 1], 0)).toMatch(/last cited operation/);
  });

  it('a proof that adds and removes cannot alternate must cite operations with strictly increasing return times', () => {
    const twoAdds = [change('add', 0, 2), change('add', 0, 2)];
    expect(checkAlternation(twoAdds, [1])).toBeUndefined();
    expect(checkAlternation(twoAdds, [0, 1])).toMatch(/does not return after/);
  });

  it('the rule that adds and removes must alternate treats operations that share a timestamp as concurrent', () => {
    expect(checkAlternation([change('add', 0, 2), change('add', 3, 4)], [0, 1])).toBeUndefined();
    expect(checkAlternation([change('add', 0, 2), change('add', 2, 4)], [0, 1])).toMatch(
      /enough adds and removes/,
    );
  });

  it('the rule for non-boolean results must refer to a single operation', () => {
    const malformedAdd = op({ kind: 'add', element: 1 } as const, null as unknown as boolean, 0, 9);
    const checkLine = createLineChecker(models.set, [malformedAdd, malformedAdd]);
    expect(checkLine('answer', [0, 0])).toBeUndefined();
    expect(checkLine('answer', [0, 1])).toMatch(/single operation/);
    expect(checkLine('answer', [START, START])).toMatch(/single operation/);
  });

  it('the rule that adds and removes must alternate does not count updates that return after the cited operation', () => {
    const legal = [change('add', 0, 2), change('add', 1, 9), change('remove', 3, 4)];
    expect(checkAlternation(legal, [0])).toMatch(/enough adds and removes/);
  });
});

describe('grow-only set proof rules', () => {
  it.each([
    ['never-added', [7]],
    ['seen-twice', [1, 1]],
  ])('the %s rule must refer to a single read', (by, elements) => {
    const add = op({ kind: 'add', element: 1 } as const, null, 0, 9);
    const checkLine = createLineChecker(models.setall, [
      add,
      op(read, elements, 0, 9),
      op(read, [1], 0, 9),
    ]);
    expect(checkLine(by, [1, 1])).toBeUndefined();
    expect(checkLine(by, [1, 2])).toMatch(/single read/);
  });
});

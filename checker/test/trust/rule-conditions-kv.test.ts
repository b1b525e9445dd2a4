/**
 * Tests each condition of the key-value proof rules with a valid proof step and a similar invalid
 * one. A write sequence is the list of writes that produced an observed value.
 */

import { describe, expect, it } from 'vitest';
import { kv, models } from '../../src/index.ts';
import { START } from '../../src/proof/certificate.ts';
import { parseKv } from '../notation.ts';
import { op, createLineChecker } from './line-checker.ts';
import type { LineChecker } from './line-checker.ts';

describe('key-value proof rules', () => {
  const checkerFor = (text: string, initial: string | null = null): LineChecker =>
    createLineChecker(kv({ initial }), parseKv(text));

  it('rejects a proof that treats two sequences of writes as separate when they share a write', () => {
    const checkLine = checkerFor(
      'a: put x 1 [0,9]; b: append x 2 [0,9]; c: append x 3 [0,9]; d: get x -> 12 [0,9]; e: get x -> 123 [0,9]',
    );
    const evidence = { cites: [3, START, 4], from: [[0, 2]] } as const;
    expect(checkLine('block', [3, 2], evidence)).toMatch(/share an operation/);
    expect(checkLine('stage', [3, 2], { cites: [4] })).toBeUndefined();
  });

  it('traces a value back through a cas only if exactly one write produced the value that the cas expected', () => {
    const text = 'a: cas x 1 2 -> true [0,9]; b: get x -> 2 [0,9]; c: put x 1 [0,9]';
    expect(checkerFor(text)('stage', [0, 1], { cites: [1, 0] })).toBeUndefined();
    const checkWithDuplicate = checkerFor(`${text}; d: put x 1 [0,9]`);
    expect(checkWithDuplicate('stage', [0, 1], { cites: [1, 0] })).toMatch(
      /do not identify a write sequence/,
    );
    expect(checkWithDuplicate('stage', [0, 1], { cites: [1] })).toBeUndefined();
  });

  it('does not infer the order of writes from an append of the empty string', () => {
    const text = 'a: put x 1 [0,9]; b: append x 2 [0,9]; c: get x -> 12 [0,9]';
    const evidence = { cites: [3, START, 2], from: [[3, 1]] } as const;
    expect(checkerFor(`${text}; d: append x  [0,9]`)('block', [3, 0], evidence)).toMatch(
      /do not identify a write sequence/,
    );
    expect(checkerFor(`${text}; d: put x 3 [0,9]`)('block', [3, 0], evidence)).toBeUndefined();
  });

  it('does not infer the order of writes from a failed cas', () => {
    const text = (isSuccess: boolean): string =>
      `a: put x 1 [0,9]; b: cas x 1 2 -> ${String(isSuccess)} [0,9]`;
    expect(checkerFor(text(true))('stage', [0, 1], { cites: [1] })).toBeUndefined();
    expect(checkerFor(text(false))('stage', [0, 1], { cites: [1] })).toMatch(
      /do not identify a write sequence/,
    );
  });

  it('rejects a read of an absent key as evidence when either of two deletes explains it', () => {
    const text =
      'a: delete x [0,9]; b: put x 1 [0,9]; c: get x -> absent [0,9]; d: get x -> absent [0,9]';
    const evidence = { cites: [2, START, 1], from: [[2, 1]] } as const;
    expect(checkerFor(text, '0')('block', [3, 1], evidence)).toBeUndefined();
    expect(checkerFor(`${text}; e: delete x [0,9]`, '0')('block', [3, 1], evidence)).toMatch(
      /do not identify a write sequence/,
    );
  });

  it('does not infer a delete when a key reads as absent after an empty append', () => {
    const text = (value: string): string =>
      `a: append x ${value} [0,1]; b: delete x [0,?]; c: get x -> absent [2,3]`;
    expect(checkerFor(text('1'))('stage', [1, 2], { cites: [2] })).toBeUndefined();
    expect(checkerFor(text(''))('stage', [1, 2], { cites: [2] })).toMatch(
      /do not identify a write sequence/,
    );
  });

  it('treats a get result that is neither a string nor null as never written', () => {
    const checkLine = createLineChecker(models.kv, [op({ kind: 'get', key: 'x' }, true, 0, 9)]);
    expect(checkLine('never-written', [0, 0])).toBeUndefined();
  });

  describe('reads of the empty string', () => {
    const key = 'x';
    const get = op({ kind: 'get', key } as const, '', 0, 9);
    const put = op({ kind: 'put', key, value: '' } as const, null, 0, 9);
    const append = op({ kind: 'append', key, value: '' } as const, null, 0, 9);

    it('orders a put of the empty string before the read that returns it', () => {
      expect(
        createLineChecker(models.kv, [put, get])('stage', [0, 1], { cites: [1] }),
      ).toBeUndefined();
    });

    it('infers nothing when an empty append could have created the value', () => {
      const checkLine = createLineChecker(models.kv, [append, get]);
      expect(checkLine('stage', [0, 1], { cites: [1] })).toMatch(
        /do not identify a write sequence/,
      );
      expect(checkLine('never-written', [1, 1])).toMatch(/could have been written/);
    });

    it('treats the empty string as never written if it was only appended to an existing value', () => {
      const checkLine = createLineChecker(kv({ initial: '1' }), [append, get]);
      expect(checkLine('never-written', [1, 1])).toBeUndefined();
    });
  });
});

/**
 * Tests proof rules on edge cases, such as NaN values, malformed partitions and cyclic
 * dependencies.
 */

import { describe, expect, it } from 'vitest';
import { checkOperations, models, versionedKv } from '../../src/index.ts';
import { START } from '../../src/proof/certificate.ts';
import type { CasRegisterInput, KvInput, Model, Operation, SetInput } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import type { CertificateStep } from '../../src/proof/certificate.ts';
import type { SetOutput } from '../../src/models/set.ts';
import type { VersionedOutput } from '../../src/models/kv-versions.ts';
import { RULES } from './rules.ts';

describe('preconditions of proof rules', () => {
  /**
   * Returns whether any proof rule accepts a proof step about these operations. Each step is tried
   * with and without a premise and a cited operation.
   */
  function anyRuleAccepts<S, I, O>(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
  ): boolean {
    const ids = [...operations.keys()];
    const checkRule = model.monitor?.rules({ operations, ids });
    const time: CertificateStep = { before: 0, after: 1, by: 'time', from: [], cites: [] };
    return (RULES[model.name] ?? []).some((by) =>
      ids.some((before) =>
        ids.some((after) =>
          [[], [0]].some((cites) =>
            [[], [time]].some((premises) => {
              const line: CertificateStep = {
                before,
                after,
                by,
                from: [...premises.keys()],
                cites,
              };
              return checkRule?.(line, premises) === undefined;
            }),
          ),
        ),
      ),
    );
  }

  function sequentialWrites<I>(inputs: readonly I[]): readonly Operation<I, null>[] {
    return inputs.map((input, id) => ({
      process: 0,
      input,
      output: null,
      call: 3 * id,
      return: 3 * id + 1,
    }));
  }

  it.each([[null as unknown as number], [NaN]])(
    'no queue or stack rule applies when %s was inserted',
    (value) => {
      const enqs = sequentialWrites([
        { kind: 'enq', value } as const,
        { kind: 'enq', value: 1 } as const,
      ]);
      const deq = { process: 1, input: { kind: 'deq' }, output: 1, call: 0, return: 9 } as const;
      expect(anyRuleAccepts(models.queue, [...enqs, deq])).toBe(false);
      expect(anyRuleAccepts(models.queue, [...enqs.slice(1), deq])).toBe(true);
      const pushes = sequentialWrites([
        { kind: 'push', value } as const,
        { kind: 'push', value: 1 } as const,
      ]);
      const pop = { process: 1, input: { kind: 'pop' }, output: 1, call: 0, return: 9 } as const;
      expect(anyRuleAccepts(models.stack, [...pushes, pop])).toBe(false);
      expect(anyRuleAccepts(models.stack, [...pushes.slice(1), pop])).toBe(true);
    },
  );

  it.each([['7'], [NaN]])(
    'no priority queue rule applies when the non-numeric value %s was inserted',
    (value) => {
      const inserts = sequentialWrites(
        [value, 1].map((item) => ({ kind: 'insert', value: item as number }) as const),
      );
      const poll = { process: 1, input: { kind: 'poll' }, output: 1, call: 0, return: 9 } as const;
      expect(anyRuleAccepts(models.pqueue, [...inserts, poll])).toBe(false);
      expect(anyRuleAccepts(models.pqueue, [...inserts.slice(1), poll])).toBe(true);
    },
  );

  it('the rule that adds and removes must alternate rejects mixed elements, non-boolean results and unsorted operations', () => {
    const add = { kind: 'add', element: 1 } as const;
    const [first, second] = [
      { process: 0, input: add, output: true, call: 0, return: 1 },
      { process: 0, input: add, output: true, call: 2, return: 3 },
    ] as const;
    const alternation = (...operations: readonly Operation<SetInput, SetOutput>[]): unknown => {
      const claim = { operations, ids: [...operations.keys()] };
      const line: CertificateStep = {
        before: 1,
        after: 1,
        by: 'alternation',
        from: [],
        cites: [0, 1],
      };
      return models.set.monitor?.rules(claim)(line, []);
    };
    expect(alternation(first, second)).toBeUndefined();
    const other = { process: 1, input: { ...add, element: 2 }, output: true, call: 4, return: 5 };
    expect(alternation(first, second, other)).toMatch(/more than one element/);
    const malformedAdd = { ...second, output: null as unknown as boolean };
    expect(alternation(first, malformedAdd)).toMatch(/no boolean result/);
    const early = { ...second, call: 0, return: 1 };
    expect(alternation({ ...first, call: 2, return: 3 }, early)).toMatch(/not sorted by call time/);
  });

  it('the "impossible" rule applies only to a malformed value or version', () => {
    const checkRule = (input: KvInput, output: VersionedOutput): string | undefined => {
      const operations = [{ process: 0, input, output, call: 0, return: 1 }];
      const line: CertificateStep = { before: 0, after: 0, by: 'impossible', from: [], cites: [] };
      const { monitor } = versionedKv({ initial: null });
      return monitor?.rules({ operations, ids: [0] })(line, []);
    };
    const get: KvInput = { kind: 'get', key: 'x' };
    const cas: KvInput = { kind: 'cas', key: 'x', from: 'a', to: 'b' };
    const put: KvInput = { kind: 'put', key: 'x', value: 'a' };
    for (const [input, value, version] of [
      [get, 'a', 0],
      [get, null, 7],
      [cas, false, 0],
      [cas, true, 1],
      [put, null, 1],
    ] as const) {
      expect(checkRule(input, { value, version })).toBe(
        'the result of the operation is well formed',
      );
    }
    for (const [input, value, version] of [
      [get, true, 1],
      [get, 'a', -1],
      [get, 'a', 0.5],
      [cas, null, 1],
      [cas, true, 0],
      [put, null, 0],
    ] as const) {
      expect(checkRule(input, { value, version })).toBeUndefined();
    }
  });

  it('rejects a proof about a versioned key that blames a correct value, skips a version or undercounts the writes', () => {
    const key = 'x';
    const output = (version: number): VersionedOutput => ({ value: null, version });
    const operations: readonly Operation<KvInput, VersionedOutput>[] = [
      { input: { kind: 'append', key, value: 'a' }, output: output(1), call: 0, return: 1 },
      { input: { kind: 'append', key, value: 'b' }, output: output(2), call: 2, return: 3 },
      { input: { kind: 'append', key, value: 'c' }, output: output(3), call: 4, return: 5 },
      { input: { kind: 'get', key }, output: { value: 'ab', version: 2 }, call: 0, return: 9 },
      { input: { kind: 'get', key }, output: { value: 'z', version: 4 }, call: 8, return: 9 },
      { input: { kind: 'put', key, value: 'd' }, output: output(9), call: 8, return: 9 },
    ].map(
      (operation, process) => ({ process, ...operation }) as Operation<KvInput, VersionedOutput>,
    );
    const { monitor } = versionedKv({ initial: null });
    const checkRule = monitor?.rules({ operations, ids: [...operations.keys()] });
    const checkLine = (by: string, id: number, ...cites: readonly number[]): string | undefined =>
      checkRule?.({ before: id, after: id, by, from: [], cites }, []);
    expect(checkLine('value', 3, 0, 1)).toMatch(/returned the correct value/);
    expect(checkLine('value', 3, 0, 2)).toMatch(/not consecutive/);
    expect(checkLine('value', 3, 0)).toMatch(/did not observe the cited version/);
    // The read returned version 4, but only three writes could have preceded it.
    expect(checkLine('too-many', 4)).toBeUndefined();
    expect(checkLine('too-many', 3)).toMatch(/enough writes/);
  });

  it('the "refused" rule applies only to a failed cas between two observations of its expected value', () => {
    const operations: readonly Operation<CasRegisterInput, CasRegisterOutput>[] = [
      { process: 0, input: { kind: 'write', value: 1 }, output: null, call: 0, return: 1 },
      { process: 0, input: { kind: 'cas', from: 1, to: 2 }, output: false, call: 2, return: 3 },
      { process: 0, input: { kind: 'read' }, output: 1, call: 4, return: 5 },
      { process: 0, input: { kind: 'cas', from: 1, to: 4 }, output: true, call: 8, return: 9 },
    ];
    const ids = [...operations.keys()];
    const checkRule = models['cas-register'].monitor?.rules({ operations, ids });
    const pairs = [START, ...ids].flatMap((before) =>
      [START, ...ids].map((after): CertificateStep => ({
        before,
        after,
        by: 'time',
        from: [],
        cites: [],
      })),
    );
    const acceptedLines: string[] = [];
    for (const { before, after } of pairs) {
      for (const first of pairs) {
        for (const second of pairs) {
          const line: CertificateStep = { before, after, by: 'refused', from: [0, 1], cites: [] };
          if (checkRule?.(line, [first, second]) !== undefined) continue;
          acceptedLines.push(
            [before, after, first.before, first.after, second.before, second.after].join(),
          );
        }
      }
    }
    expect(acceptedLines).toEqual(['1,1,0,1,1,2', '1,1,0,1,1,3', '1,1,2,1,1,2', '1,1,2,1,1,3']);
    const time = { by: 'time', from: [], cites: [] };
    const first = { ...time, before: 0, after: 1 };
    const second = { ...time, before: 1, after: 2 };
    const line: CertificateStep = { before: 1, after: 1, by: 'refused', from: [0, 1], cites: [] };
    const acceptance = [[], [first], [first, second], [first, second, second]].map(
      (premises) => checkRule?.({ ...line, from: [...premises.keys()] }, premises) === undefined,
    );
    expect(acceptance).toEqual([false, false, true, false]);
    expect(checkRule?.({ ...line, cites: [0] }, [first, second])).toMatch(/two premises/);
  });

  it('the rule that orders successive values does not apply to the cycle cas(1, 2), cas(2, 1)', () => {
    const operations: readonly Operation<CasRegisterInput, CasRegisterOutput>[] = [
      { process: 0, input: { kind: 'cas', from: 1, to: 2 }, output: true, call: 0, return: 1 },
      { process: 0, input: { kind: 'cas', from: 2, to: 1 }, output: true, call: 2, return: 3 },
    ];
    const checkRule = models['cas-register'].monitor?.rules({ operations, ids: [0, 1] });
    const line: CertificateStep = { before: 0, after: 1, by: 'stage', from: [], cites: [] };
    expect(checkRule?.(line, [])).toMatch(/does not belong to a chain/);
  });

  it('no rule blames a failed cas that expected NaN, because NaN never equals itself', () => {
    const operations: readonly Operation<CasRegisterInput, CasRegisterOutput>[] = [
      { process: 0, input: { kind: 'write', value: NaN }, output: null, call: 0, return: 1 },
      { process: 0, input: { kind: 'cas', from: NaN, to: 1 }, output: false, call: 2, return: 3 },
    ];
    expect(checkOperations(models['cas-register'], operations).verdict).toBe('linearizable');
    expect(anyRuleAccepts(models['cas-register'], operations)).toBe(false);
  });
});

describe('value comparison in proof rules', () => {
  it('a read that returns false is not mistaken for a failed cas', () => {
    const operations: readonly Operation<CasRegisterInput, CasRegisterOutput>[] = [
      { process: 0, input: { kind: 'write', value: false }, output: null, call: 0, return: 1 },
      { process: 0, input: { kind: 'write', value: true }, output: null, call: 2, return: 3 },
      { process: 0, input: { kind: 'read' }, output: false, call: 4, return: 5 },
    ];
    const result = checkOperations(models['cas-register'], operations);
    expect(result).toMatchObject({ verdict: 'violation', states: 0 });
  });

  it('0 and -0 are the same set element', () => {
    const operations = [0, -0].map((element, id): Operation<SetInput, SetOutput> => {
      const input = { kind: 'add', element } as const;
      return { process: 0, input, output: true, call: 2 * id, return: 2 * id + 1 };
    });
    expect(checkOperations(models.set, operations)).toMatchObject({ verdict: 'violation' });
  });
});

/** Tests models that rely on the general search, and model states that share storage. */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import {
  ILLEGAL,
  UNKNOWN,
  checkOperations,
  kvCommits,
  kvExpiring,
  models,
  multiRegister,
  nondeterministic,
} from '../../src/index.ts';
import type { KvCommitsInput, KvExpiringInput, MultiRegisterInput } from '../../src/index.ts';
import type { KvCommitsOutput, KvValues } from '../../src/models/kv-commits.ts';
import type { MultiRegisterOutput } from '../../src/models/multi-register.ts';
import type { Scalar } from '../../src/models/scalar.ts';
import type { Sequential } from '../oracle.ts';
import { sequentialMutex } from '../oracle.ts';
import { mutexInputs } from '../inputs.ts';
import type { RandomInt } from '../inputs.ts';
import { compareWithOracle } from '../monitors/queue-set-helpers.ts';
import { runs } from '../../../test/support/runs.ts';
import { sequentialCommits } from './maps.ts';

type Registers = Readonly<Record<string, Scalar | null>>;

const transactions: Sequential<Registers, MultiRegisterInput, MultiRegisterOutput> = {
  initial: {},
  apply(registers, input) {
    const keys = input.keys ?? [];
    const observed =
      input.kind === 'write' && keys.length === 0
        ? null
        : Object.fromEntries(keys.map((key) => [key, registers[key] ?? null]));
    return [input.kind === 'write' ? { ...registers, ...input.values } : registers, observed];
  },
  accepts: (expected, observed, { keys = [] }) =>
    expected === null ||
    (observed !== null && keys.every((key) => (expected[key] ?? null) === (observed[key] ?? null))),
  key: (registers) => ['x', 'y'].map((key) => String(registers[key] ?? null)).join(),
};

describe('models', () => {
  it(
    'the multi-register model agrees with the brute-force oracle on read-write transactions',
    { tags: 'slow' },
    () => {
      const count = runs(4000);
      const tally = compareWithOracle(
        {
          model: multiRegister(),
          spec: transactions,
          input(randomInt): MultiRegisterInput {
            const keys = [randomInt(2) === 0 ? 'x' : 'y'];
            if (randomInt(4) === 0)
              return { kind: 'read', keys: randomInt(2) === 0 ? keys : ['x', 'y'] };
            const values = { [randomInt(2) === 0 ? 'x' : 'y']: randomInt(3) };
            return randomInt(3) === 0 ? { kind: 'write', values } : { kind: 'write', keys, values };
          },
        },
        { count, seed: 44, length: 8 },
      );
      expect(tally.linearizable).toBeGreaterThan(count * 0.2);
      expect(tally.violation).toBeGreaterThan(count * 0.2);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.05);
    },
  );

  it(
    'the kv-commits model agrees with the brute-force oracle on multi-key commits',
    { tags: 'slow' },
    () => {
      const count = runs(4000);
      const randomValue = (randomInt: RandomInt): string => String(randomInt(2));
      const randomValues = (randomInt: RandomInt): KvValues => {
        const value = (): string | null => (randomInt(3) === 0 ? null : randomValue(randomInt));
        return Object.fromEntries(
          ['x', 'y'].flatMap((key) => (randomInt(2) === 0 ? [] : [[key, value()]])),
        );
      };
      const tally = compareWithOracle(
        {
          model: kvCommits,
          spec: sequentialCommits,
          input(randomInt): KvCommitsInput {
            const key = randomInt(2) === 0 ? 'x' : 'y';
            if (randomInt(2) === 0)
              return { kind: 'commit', if: randomValues(randomInt), set: randomValues(randomInt) };
            if (randomInt(2) === 0) return { kind: 'get', key };
            if (randomInt(2) === 0) return { kind: 'put', key, value: randomValue(randomInt) };
            return { kind: 'cas', key, from: randomValue(randomInt), to: randomValue(randomInt) };
          },
        },
        { count, seed: 46, length: 8 },
      );
      expect(tally.linearizable).toBeGreaterThan(count * 0.2);
      expect(tally.violation).toBeGreaterThan(count * 0.2);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.02);
    },
  );

  it('a key with a TTL may expire at any time, but cannot reappear afterwards', () => {
    const put = { kind: 'commit', if: {}, set: { x: 'a' } } as const;
    const get = { kind: 'get', key: 'x' } as const;
    const withOutput = (input: KvExpiringInput, output: KvCommitsOutput) => ({ input, output });
    const verdictOf = (...steps: readonly ReturnType<typeof withOutput>[]) =>
      checkOperations(
        kvExpiring,
        steps.map((step, id) => ({ ...step, process: 0, call: 2 * id, return: 2 * id + 1 })),
      ).verdict;
    const expiringPut = withOutput({ ...put, ttlMs: 5 }, true);
    const [readPresent, readAbsent] = [withOutput(get, 'a'), withOutput(get, null)];
    expect(verdictOf(expiringPut, readPresent, readPresent, readAbsent, readAbsent)).toBe(
      'linearizable',
    );
    expect(verdictOf(expiringPut, readAbsent, readPresent)).toBe('violation');
    expect(verdictOf(withOutput(put, true), readAbsent)).toBe('violation');
    expect(verdictOf(expiringPut, withOutput(put, true), readAbsent)).toBe('violation');
    const commitIfAbsent = withOutput({ kind: 'commit', if: { x: null }, set: {} }, true);
    expect(verdictOf(expiringPut, readPresent, commitIfAbsent, readAbsent)).toBe('linearizable');
    expect(verdictOf(expiringPut, commitIfAbsent, readPresent)).toBe('violation');
  });

  it.each([undefined, null])('a key written with a ttlMs of %s never expires', (ttlMs) => {
    const input = { kind: 'commit', if: {}, set: { x: 'a' }, ttlMs } as KvExpiringInput;
    const result = checkOperations(kvExpiring, [
      { process: 0, input, output: true, call: 0, return: 1 },
      { process: 0, input: { kind: 'get', key: 'x' }, output: null, call: 2, return: 3 },
    ]);
    expect(result.verdict).toBe('violation');
  });

  it('the mutex model agrees with the brute-force oracle', { tags: 'slow' }, () => {
    const count = runs(4000);
    const tally = compareWithOracle(
      { model: models.mutex, spec: sequentialMutex, input: mutexInputs.few },
      { count, seed: 45, length: 9 },
    );
    expect(tally.linearizable).toBeGreaterThan(count * 0.2);
    expect(tally.violation).toBeGreaterThan(count * 0.2);
    expect(tally.pendingUsed).toBeGreaterThan(count * 0.05);
  });

  it('a nondeterministic model deduplicates its possible states, with or without a hash function', () => {
    const steps: number[] = [];
    const walk = {
      name: 'walk',
      init: () => [0, 0],
      step(state: number, distance: number, observed: number | typeof UNKNOWN) {
        steps.push(state);
        return [state + distance, state - distance].filter(
          (next) => observed === UNKNOWN || Math.abs(next) === observed,
        );
      },
    };
    for (const model of [
      nondeterministic(walk),
      nondeterministic({ ...walk, hash: (state) => Math.abs(state) }),
    ]) {
      expect(model.init()).toEqual([0]);
      const statesAfterOneStep = model.step([0], 1, UNKNOWN);
      expect(statesAfterOneStep).toEqual([1, -1]);
      expect(
        statesAfterOneStep === ILLEGAL
          ? statesAfterOneStep
          : model.step(statesAfterOneStep, 1, UNKNOWN),
      ).toEqual([2, 0, -2]);
      expect(model.step([0], 1, 2)).toBe(ILLEGAL);
      const operations = [1, 3, 2].map((output, id) => {
        const timestamps = { process: id, call: 2 * id, return: 2 * id + 1 };
        return { ...timestamps, input: id === 1 ? 2 : 1, output };
      });
      expect(checkOperations(model, operations).verdict).toBe('linearizable');
    }
  });
});

describe('model states that share an array', () => {
  const { queue, setall } = models;
  const enq = (value: Scalar) => ({ kind: 'enq', value }) as const;
  const add = (element: Scalar) => ({ kind: 'add', element }) as const;

  function applyInputs<S, I, O>(
    step: (state: S, input: I, output: O | typeof UNKNOWN) => S | typeof ILLEGAL,
    from: S,
    ...inputs: readonly I[]
  ): S {
    return inputs.reduce<S>((state, input) => {
      const next = step(state, input, UNKNOWN);
      if (next === ILLEGAL) throw new Error('illegal');
      return next;
    }, from);
  }

  it('queue states derived from the same state do not affect each other', () => {
    const parent = applyInputs(queue.step, queue.init(), enq('a'));
    const left = applyInputs(queue.step, parent, enq('b'), { kind: 'deq' });
    const right = applyInputs(queue.step, parent, enq('c'), { kind: 'deq' }, enq('b'));
    expect([parent, left, right].map((state) => queue.describeState?.(state))).toEqual([
      '["a"]',
      '["b"]',
      '["c","b"]',
    ]);
    const equalState = applyInputs(queue.step, queue.init(), enq('c'), enq('b'));
    expect([queue.equal?.(right, equalState), queue.equal?.(right, left)]).toEqual([true, false]);
    expect(queue.hash?.(equalState)).toBe(queue.hash?.(right));
  });

  it('setall states ignore insertion order and do not affect states with the same parent', () => {
    const parent = applyInputs(setall.step, setall.init(), add(1));
    const left = applyInputs(setall.step, parent, add(2), add(3), add(2));
    const right = applyInputs(setall.step, parent, add(3));
    const both = applyInputs(setall.step, right, add(2));
    expect([parent, left, right].map((state) => setall.describeState?.(state))).toEqual([
      '[1]',
      '[1,2,3]',
      '[1,3]',
    ]);
    expect([setall.equal?.(left, both), setall.equal?.(left, right)]).toEqual([true, false]);
    expect(setall.hash?.(left)).toBe(setall.hash?.(both));
    const read = { kind: 'read' } as const;
    expect(setall.step(right, read, [3, 1])).toBe(right);
    for (const observed of [[1], [1, 2], [1, 1], [1, 3, 3]]) {
      expect(setall.step(right, read, observed)).toBe(ILLEGAL);
    }
  });
});

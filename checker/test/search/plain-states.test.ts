// Tests models that have objects as states, but neither `hash` nor `equal`.

import { expect, it } from 'vitest';
import { hashState, markCreated, sameState } from '../../src/base/plain-state.ts';
import type { Model } from '../../src/index.ts';
import { checkOperations, ILLEGAL, nondeterministic } from '../../src/index.ts';

/** Returns concurrent writes of 1 to `count`, followed by a read, whose input is 0. */
const writesThenRead = (count: number, output: string) => [
  ...Array.from({ length: count }, (_, process) => ({
    process,
    input: process + 1,
    output: '',
    call: 0,
    return: 1,
  })),
  { process: 0, input: 0, output, call: 2, return: 3 },
];

it.each([{}, { hash: () => 0 }])(
  'the search merges states with the same content: %o',
  (members) => {
    const sum: Model<{ total: number }, number, string> = {
      name: 'sum',
      init: () => ({ total: 0 }),
      step: ({ total }, input) => (input === 0 ? ILLEGAL : { total: total + input }),
      ...members,
    };
    expect(checkOperations(sum, writesThenRead(8, ''), { maxStates: 1000 }).verdict).toBe(
      'violation',
    );
  },
);

it('the search separates states that differ only in the order of their keys', () => {
  const keys: Model<object, number, string> = {
    name: 'keys',
    init: () => ({}),
    step(state, input, output) {
      if (input > 0) return { ...state, [`k${input}`]: true };
      return Object.keys(state).join('') === output ? state : ILLEGAL;
    },
  };
  expect(checkOperations(keys, writesThenRead(5, 'k5k4k3k2k1')).verdict).toBe('linearizable');
});

it('a nondeterministic model drops states with the same content', () => {
  const model = nondeterministic({ name: 'lists', init: () => [[1], [2], [1]], step: () => [] });
  expect(model.init()).toEqual([[1], [2]]);
});

it('the search separates constants that have the same content', () => {
  const tokens = Array.from({ length: 6 }, () => ({}));
  const stack: Model<object[], number, string> = {
    name: 'tokens',
    init: () => [],
    step(state, input, output) {
      if (input > 0) return [...state, tokens[input] as object];
      return state.map((token) => tokens.indexOf(token)).join('') === output ? state : ILLEGAL;
    },
  };
  for (const order of ['54321', '12345', '31524'])
    expect(checkOperations(stack, writesThenRead(5, order)).verdict).toBe('linearizable');
});

const marking =
  (step: (value: number) => unknown) =>
  (value = 0) => {
    const state = step(value);
    markCreated(state, step(value));
    return state;
  };

const SYMBOL = Symbol('key');

it.each<[string, (value: number) => unknown]>([
  ['nested arrays', (value) => [[[[[[value]]]]]]],
  ['maps', (value) => new Map([['key', { value }]])],
  ['sets', (value) => new Set([BigInt(value)])],
  ['symbol keys', (value) => ({ [SYMBOL]: value })],
])('states with %s are compared by content', (_, step) => {
  const create = marking(step);
  expect([1, 2].map((value) => sameState(create(1), create(value)))).toEqual([true, false]);
  expect([1, 2].map((value) => hashState(create(1)) === hashState(create(value)))).toEqual([
    true,
    false,
  ]);
});

it.each<[string, () => unknown]>([
  ['one object in two places', () => Array<object>(2).fill({})],
  ['class instances', () => [new Date(0)]],
  ['properties of arrays', () => Object.assign([], { extra: 1 })],
  [
    'cycles',
    () => {
      const cycle: unknown[] = [];
      cycle.push(cycle, cycle);
      return cycle;
    },
  ],
])('states with %s are compared by identity', (_, step) => {
  const create = marking(step);
  expect(sameState(create(), create())).toBe(false);
  expect(hashState(create())).not.toBe(hashState(create()));
});

// Tests the comparison that lets the observer skip the records of an unchanged state.

import { expect, it } from 'vitest';
import { isCopyOf } from '../../../src/systems/shared/fingerprint.ts';

it('`isCopyOf` accepts equal plain data', () => {
  const state = { term: 1, votedFor: null, log: [{ value: 'a' }] };
  expect(isCopyOf(structuredClone(state), state)).toBe(true);
});

const shared = ['a'];

it.each([
  ['a changed value', { log: [1] }, { log: [2] }],
  ['a removed field', { a: 1 }, { a: 1, b: 2 }],
  ['a renamed field', { a: undefined }, { b: undefined }],
  ['an array that was an object', [], {}],
  ['maps, whose entries are not properties', new Map([[1, 2]]), new Map()],
  ['a shared object, which the program may have changed', { log: shared }, { log: shared }],
])('`isCopyOf` rejects %s', (_, value, other) => expect(isCopyOf(value, other)).toBe(false));

it('`isCopyOf` ends on a cycle', () => {
  const state: Record<string, unknown> = {};
  state['self'] = state;
  expect(isCopyOf(structuredClone(state), state)).toBe(false);
});

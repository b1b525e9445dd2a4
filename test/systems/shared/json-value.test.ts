import { expect, it } from 'vitest';
import { toJsonValue } from '../../../src/systems/shared/clients.ts';

it('a BigInt result becomes a number, unless that would make distinct results equal', () => {
  expect(toJsonValue(7n)).toBe(7);
  expect(toJsonValue({ ids: [-1n, 2n ** 53n + 1n] })).toEqual({ ids: [-1, '#N 9007199254740993'] });
});

it('a result that is a function is an error', () => {
  expect(() => toJsonValue(() => 1)).toThrow('must be a JSON value, but is a function');
});

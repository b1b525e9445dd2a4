import { expect, it } from 'vitest';
import { formatDuration, formatEstimate } from '../../src/base/numbers.ts';

it.each([
  [999, '999 ms'],
  [1000, '1 s'],
  [70_140, '70.1 s'],
  [120_000, '2 min'],
  [3_600_000, '1 h'],
])('a duration of %d ms reads as %s', (ms, text) => {
  expect(formatDuration(ms)).toBe(text);
});

it('a remaining time is rounded to whole seconds or minutes', () => {
  expect([0, 14.2, 119.5, 170].map(formatEstimate)).toEqual(['1 s', '15 s', '2 min', '3 min']);
});

import { describe, expect, test } from 'vitest';
import { rankTest } from '../../bench/rank-test.ts';

describe('Mann-Whitney U test', () => {
  test('returns the p-values of worked examples', () => {
    // The samples do not overlap, so U = 0. With mean 12.5 and variance 275/12, z = 12 / 4.787.
    expect(rankTest([1, 2, 3, 4, 5], [6, 7, 8, 9, 10])).toBeCloseTo(0.0061, 3);
    expect(rankTest([6, 7, 8, 9, 10], [1, 2, 3, 4, 5])).toBeGreaterThan(0.99);
    // U = 12 is within the continuity correction of the mean 12.5, so p = 0.5.
    expect(rankTest([1, 4, 5, 8, 9.5], [2, 3, 6, 7, 10])).toBeCloseTo(0.5, 1);
  });

  test('ranks infinite values last and treats them as ties', () => {
    expect(rankTest([Infinity, Infinity], [Infinity, Infinity])).toBe(0.5);
    const found = [10, 20, 30, 40, 50, 60];
    const none = found.map(() => Infinity);
    expect(rankTest(found, none)).toBeLessThan(0.005);
  });
});

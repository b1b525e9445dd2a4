// Tests the detection of a plateau, where a campaign stops finding new coverage. Detection depends
// only on case numbers, never on elapsed time.

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { FirstSeen } from '../../../src/lab/campaign/statistics/plateau.ts';
import { EMPTY_SUM } from '../../../src/lab/campaign/execution/batch.ts';
import {
  mergeFirstSeen,
  hasPlateaued,
  lastNewCoverageCase,
  findPlateauEnd,
} from '../../../src/lab/campaign/statistics/plateau.ts';

describe('findPlateauEnd', () => {
  test.each([
    [{}, 5, 4, null],
    [{}, 5, 5, 4],
    [{ a: 0 }, 5, 5, null],
    [{ a: 0 }, 5, 6, 5],
    [{ a: 0, b: 5 }, 5, 10, null],
    [{ a: 0, b: 5 }, 5, 11, 10],
    // New coverage after the plateau does not move its end.
    [{ a: 0, b: 6 }, 5, 7, 5],
  ] as const)(
    'given new coverage at cases %j, a plateau length of %i and %i cases in total, returns %s',
    (firstSeen, length, cases, end) => {
      expect(findPlateauEnd(firstSeen, length, cases)).toBe(end);
    },
  );

  test('agrees with a naive case-by-case scan', () => {
    const itemByCase = fc.array(fc.nat(12), { maxLength: 60 });
    fc.assert(
      fc.property(itemByCase, fc.integer({ min: 1, max: 15 }), (names, length) => {
        let firstSeen: FirstSeen = {};
        let expectedEnd: number | null = null;
        let casesSinceNewCoverage = 0;
        for (const [index, name] of names.entries()) {
          casesSinceNewCoverage = `${String(name)}` in firstSeen ? casesSinceNewCoverage + 1 : 0;
          firstSeen = mergeFirstSeen(firstSeen, { [name]: index });
          if (casesSinceNewCoverage >= length) expectedEnd ??= index;
        }
        expect(findPlateauEnd(firstSeen, length, names.length)).toBe(expectedEnd);
      }),
    );
  });
});

describe('hasPlateaued', () => {
  const statisticsWith = (
    cases: number,
    uniqueStates: number,
    marks: Readonly<Record<string, number>> = {},
  ) => ({
    ...EMPTY_SUM,
    cases,
    states: Object.fromEntries(
      Array.from({ length: uniqueStates }, (_, nth) => [`s${String(nth)}`, [nth * 2, 1] as const]),
    ),
    firstSeen: Object.fromEntries(Object.keys(marks).map((mark) => [`mark:${mark}`, 1])),
    coverage: { ...EMPTY_SUM.coverage, marks },
  });

  test.each([
    // The threshold is 1% of 2,560 cases, so at most 25 cases may have unique coverage.
    [statisticsWith(2560, 25), true],
    [statisticsWith(2560, 26), false],
    [statisticsWith(2560, 25, { rare: 1 }), false],
    [statisticsWith(2560, 25, { common: 2 }), true],
    // A plateau is detected only at a multiple of 256 cases (one epoch), and only after enough
    // cases.
    [statisticsWith(2561, 0), false],
    [statisticsWith(768, 0), false],
    [statisticsWith(1024, 0), true],
  ])('compares the probability of new coverage with the threshold (row %#)', (sum, expected) => {
    expect(hasPlateaued(sum, 0.01)).toBe(expected);
  });
});

test('mergeFirstSeen keeps the earliest case of each item in either argument order', () => {
  const [first, second] = [
    { a: 3, b: 9 },
    { a: 5, b: 2, c: 7 },
  ] as const;
  expect(mergeFirstSeen(first, second)).toEqual({ a: 3, b: 2, c: 7 });
  expect(mergeFirstSeen(second, first)).toEqual(mergeFirstSeen(first, second));
  expect(lastNewCoverageCase(mergeFirstSeen(first, second))).toBe(7);
  expect(lastNewCoverageCase({})).toBeNull();
});

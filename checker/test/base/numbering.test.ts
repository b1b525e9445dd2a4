// @module-tag slow
// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { newNumbering, internValue } from '../../src/base/numbering.ts';

const COUNT = 30;
const edgeCases = [
  0,
  -0,
  -1,
  0.5,
  NaN,
  Infinity,
  2 ** 31,
  2 ** 53,
  '0',
  '1',
  '',
  'NaN',
  true,
  false,
];
const value = fc.oneof(
  fc.constantFrom<unknown>(...edgeCases, null, undefined),
  fc.integer({ min: 0, max: 5 * COUNT + 64 }),
  fc.double(),
  fc.string({ maxLength: 2 }),
);

it('internValue compares values like Map keys and assigns IDs in order of first appearance', () => {
  fc.assert(
    fc.property(
      fc.array(value, { maxLength: 4 * COUNT }),
      fc.nat(COUNT),
      (values, operationCount) => {
        const numbering = newNumbering(operationCount);
        const expectedIds = new Map<unknown, number>();
        for (const item of values) {
          const knownId = expectedIds.get(item);
          if (knownId === undefined) expectedIds.set(item, expectedIds.size);
          expect(internValue(numbering, item)).toBe(knownId ?? expectedIds.size - 1);
        }
        expect(numbering.count).toBe(expectedIds.size);
      },
    ),
    { numRuns: 500 },
  );
});

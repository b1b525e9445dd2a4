// @module-tag search
/**
 * Compares every model with the brute-force oracle on more and longer histories than the unit
 * tests.
 */

import { describe, expect, it } from 'vitest';
import { compareWithOracle, formatTally } from './compare-with-oracle.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';

describe.each([
  { length: 7, count: runs(6_000) },
  { length: 12, count: runs(4_000) },
])('random histories of up to $length operations', ({ length, count }) => {
  it.each(subjects)(
    'the $name model agrees with the brute-force oracle',
    ({ name, visit: meet }) => {
      const tally = meet((subject) => compareWithOracle(subject, count, 4711 + length, length));
      console.log(formatTally(name, tally));
      expect(tally.linearizable + tally.violation).toBe(count);
      expect(tally.linearizable).toBeGreaterThan(count * 0.2);
      expect(tally.violation).toBeGreaterThan(count * 0.15);
      expect(tally.pending).toBeGreaterThan(count * 0.5);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.03);
    },
  );
});

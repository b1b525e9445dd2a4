/**
 * Compares every model with the brute-force oracle on small random histories. The minimum counts
 * ensure that the generator produces enough violations and pending operations.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { compareWithOracle, formatTally } from './compare-with-oracle.ts';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from './subjects.ts';

const RUNS = runs(6000);

describe('small random histories', () => {
  it.each(subjects)(
    'the $name model agrees with the brute-force oracle',
    ({ name, visit: meet }) => {
      const tally = meet((subject) => compareWithOracle(subject, RUNS, 20261122, 8));
      console.log(formatTally(name, tally));
      expect(tally.linearizable + tally.violation).toBe(RUNS);
      expect(tally.linearizable).toBeGreaterThan(RUNS * 0.3);
      expect(tally.violation).toBeGreaterThan(RUNS * 0.15);
      expect(tally.pending).toBeGreaterThan(RUNS * 0.5);
      expect(tally.pendingUsed).toBeGreaterThan(RUNS * 0.02);
    },
  );
});

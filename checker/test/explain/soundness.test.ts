/**
 * Verifies explanations of small random histories against the oracle: cores must be minimal
 * violations, and anomaly names must be justified. Minimum counts ensure that enough violations are
 * generated.
 */

// @module-tag slow
// @module-tag sampled

import { describe, expect, it } from 'vitest';
import { subjects } from '../trust/subjects.ts';
import { runs } from '../../../test/support/runs.ts';
import { verifyExplanations } from './verify-explanations.ts';

const RUNS = runs(500);

describe('explanations of random histories', () => {
  it.each(subjects)(
    'the oracle confirms every explanation of a $name history',
    ({ visit: meet }) => {
      const tally = meet((subject) => verifyExplanations(subject, RUNS, 20261122));
      expect(tally.violation).toBeGreaterThan(RUNS / 10);
      expect(tally.pending).toBeGreaterThan(RUNS / 20);
      if (!meet(({ hasNamedAnomalies: hasNames }) => hasNames)) return;
      expect(tally.named).toBeGreaterThan(tally.violation / 2);
      expect(tally.claims).toBeGreaterThan(RUNS / 20);
    },
  );
});

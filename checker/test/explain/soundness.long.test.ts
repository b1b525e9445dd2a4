// @module-tag search
/**
 * Verifies the explanations of 10,000 random histories per data type, and prints how often each
 * anomaly occurred.
 */

import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/support/runs.ts';
import { subjects } from '../trust/subjects.ts';
import { verifyExplanations } from './verify-explanations.ts';

const RUNS = runs(10_000);

describe('explanations of many random histories', () => {
  it.each(subjects)(
    'the oracle confirms every explanation of a $name history',
    ({ name, visit: meet }) => {
      const anomalyCounts = new Map<string, number>();
      const tally = meet((subject) => verifyExplanations(subject, RUNS, 3, anomalyCounts));
      const counts = [...anomalyCounts].toSorted(([, a], [, b]) => b - a);
      const summary = counts.map(([anomaly, count]) => `${anomaly} ${count}`).join(', ');
      console.info(`${name}: ${JSON.stringify(tally)}; ${summary}`);
      expect(tally.violation).toBeGreaterThan(RUNS / 10);
      if (!meet(({ hasNamedAnomalies: hasNames }) => hasNames)) return;
      expect(tally.named).toBeGreaterThan(tally.violation / 2);
    },
  );
});

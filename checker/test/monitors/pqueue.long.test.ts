// @module-tag search
/** Tests the priority queue monitor on more and longer random histories than the unit tests. */

import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/support/runs.ts';
import {
  compareWithPendingRemovals,
  compareWithOracle,
  compareWithSearch,
  pqueueSubject,
  countRejectedForgeries,
} from './stack-pqueue-helpers.ts';

describe('the priority queue monitor', () => {
  it.each([
    { length: 6, count: runs(6_000) },
    { length: 9, count: runs(6_000) },
    { length: 12, count: runs(2_000) },
  ])(
    'agrees with the brute-force oracle on histories of up to $length operations',
    ({ length, count }) => {
      const tally = compareWithOracle(pqueueSubject, count, 1000 + length, length);
      console.log(
        `pqueue, up to ${length}: ${JSON.stringify({ ...tally, rules: [...tally.rules] })}`,
      );
      expect(tally.linearizable).toBeGreaterThan(count * 0.4);
      expect(tally.violation).toBeGreaterThan(count * 0.08);
      expect(tally.pending).toBeGreaterThan(count * 0.3);
      expect(tally.pendingUsed).toBeGreaterThan(count * 0.04);
      expect(tally.open).toBeLessThan(count * 0.03);
    },
  );

  it('agrees with the brute-force oracle when many polls are pending', () => {
    const count = runs(12_000);
    const tally = compareWithPendingRemovals(pqueueSubject, count, 76);
    console.log(`pqueue, many pending: ${JSON.stringify({ ...tally, rules: [...tally.rules] })}`);
    expect(tally.rules.get('too-few-takers') ?? 0).toBeGreaterThan(count * 0.005);
    expect(tally.open).toBeLessThan(count * 0.005);
  });

  it('agrees with the general search on longer histories', () => {
    const count = runs(800);
    const tally = compareWithSearch(pqueueSubject, count, 77);
    console.log(`pqueue, longer: ${JSON.stringify({ ...tally, rules: [...tally.rules] })}`);
    expect(tally.linearizable).toBeGreaterThan(count * 0.3);
    expect(tally.violation).toBeGreaterThan(count * 0.2);
    expect(tally.open).toBeLessThan(count * 0.05);
  });

  it('never accepts an original or corrupted certificate for a linearizable history', () => {
    expect(countRejectedForgeries(pqueueSubject, runs(10_000), 78)).toBeGreaterThanOrEqual(
      runs(10_000),
    );
  });
});

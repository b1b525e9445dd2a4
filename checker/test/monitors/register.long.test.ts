// @module-tag search
/** Tests the register monitor on more and longer random histories than the unit tests. */

import { describe, expect, it } from 'vitest';
import { runs } from '../../../test/support/runs.ts';
import { OPERATION_MIXES, compareWithOracle } from './register-helpers.ts';

describe.each([
  { length: 6, count: runs(4_000) },
  { length: 9, count: runs(4_000) },
  { length: 13, count: runs(2_000) },
])('the register monitor on histories of up to $length operations', ({ length, count }) => {
  it.each(OPERATION_MIXES)('agrees with the brute-force oracle for $name', (mix) => {
    const tally = compareWithOracle(mix, count, 815 + length, length);
    console.log(mix.name, length, JSON.stringify({ ...tally, rules: [...tally.rules] }));
    expect(tally.linearizable).toBeGreaterThan(count * 0.15);
    expect(tally.violation).toBeGreaterThan(count * 0.1);
    expect(tally.pending).toBeGreaterThan(count * 0.3);
    if (mix.repeatOneIn === 0) {
      expect(tally.openLinearizable + tally.openViolation).toBeLessThan(count * 0.01);
    }
  });
});

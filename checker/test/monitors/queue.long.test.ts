// @module-tag search
/** Tests the queue monitor on more and longer random histories than the unit tests. */

import { expect, it } from 'vitest';
import { runs } from '../../../test/support/runs.ts';
import { compareWithOracle } from './queue-set-helpers.ts';
import { queue } from './queue-set-subjects.ts';

it.each([
  { length: 7, count: runs(7_000) },
  { length: 12, count: runs(3_500) },
])(
  'the queue monitor agrees with the oracle on $count histories of up to $length operations',
  ({ length, count }) => {
    const { rules, ...tally } = compareWithOracle(queue, { count, seed: 7100 + length, length });
    console.log('queue', length, tally);
    expect(tally.open).toBe(0);
    expect(tally.linearizable).toBeGreaterThan(count * 0.15);
    expect(tally.violation).toBeGreaterThan(count * 0.15);
    expect(rules.size).toBeGreaterThan(0);
  },
);

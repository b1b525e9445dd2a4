// Tests the size and speed limits that the large-report benchmark enforces.

import { describe, expect, it } from 'vitest';
import { largeRun } from '../../bench/large-run.ts';
import { findLimitViolations, LIMITS } from '../../bench/report-limits.ts';

const AT_LIMITS = { bytes: LIMITS.bytes, firstPictureMs: LIMITS.firstPictureMs };

describe('large-report benchmark', () => {
  it('accepts measurements that are exactly at the limits', () => {
    expect(findLimitViolations({ ...AT_LIMITS, framesPerSecond: { pan: 30, zoom: 60 } })).toEqual(
      [],
    );
  });

  it('reports each limit that a measurement violates', () => {
    const overLimits = { bytes: LIMITS.bytes + 1, firstPictureMs: 1000.6 };
    expect(
      findLimitViolations({ ...overLimits, framesPerSecond: { pan: 29.94, zoom: 30 } }),
    ).toEqual([
      'the file has 12000001 bytes, more than 12000000',
      'the first picture took 1001 ms as measured, more than 1000',
      'pan: 29.9 frames/s as measured, fewer than 30',
    ]);
  });

  it(
    'largeRun repeats a shorter run to build a long one whose linearization includes every operation',
    { tags: 'slow' },
    () => {
      const { judgement, history } = largeRun(5000, 20, 2000);
      expect(history.length / 2).toBeGreaterThanOrEqual(5000);
      expect(judgement.verdict).toBe('linearizable');
      expect(judgement.witness?.length).toBe(history.length / 2);
    },
  );
});

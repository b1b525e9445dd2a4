// @module-tag search
/** Compares the key-value monitors with the brute-force oracle on additional random histories. */

import { describe, expect, it } from 'vitest';
import { kv, versionedKv } from '../../src/index.ts';
import { runs } from '../../../test/support/runs.ts';
import { compareWithOracle } from './kv-helpers.ts';
import { keyHistory, sequentialKey, sequentialVersions, versionedHistory } from './kv-histories.ts';

const KV_SUBJECT = {
  histories: keyHistory,
  model: (initial: string | null) => kv({ initial }),
  spec: sequentialKey,
};
const VERSIONED_SUBJECT = {
  histories: versionedHistory,
  model: (initial: string | null) => versionedKv({ initial }),
  spec: sequentialVersions,
};

describe('key-value monitors', () => {
  it('the kv monitor agrees with the brute-force oracle on unique values', () => {
    const tally = compareWithOracle(
      KV_SUBJECT,
      ({ shape }) => shape.texts === 'unique',
      runs(10_000),
      21,
    );
    console.log('kv, unique texts', JSON.stringify(tally));
    expect(tally.linearizable).toBeGreaterThan(runs(5_000));
    expect(tally.violation).toBeGreaterThan(runs(800));
    expect(tally.pending).toBeGreaterThan(runs(4_000));
  });

  it('the kv monitor agrees with the brute-force oracle when different writes can produce the same value', () => {
    const tally = compareWithOracle(
      KV_SUBJECT,
      ({ shape }) => shape.texts === 'few',
      runs(5_000),
      22,
    );
    console.log('kv, few texts', JSON.stringify(tally));
    expect(tally.linearizable).toBeGreaterThan(runs(1_500));
    expect(tally.violation).toBeGreaterThan(runs(250));
  });

  it('the versioned kv monitor agrees with the brute-force oracle', () => {
    const tally = compareWithOracle(VERSIONED_SUBJECT, () => true, runs(10_000), 23);
    console.log('kv with versions', JSON.stringify(tally));
    expect(tally.linearizable).toBeGreaterThan(runs(3_000));
    expect(tally.violation).toBeGreaterThan(runs(3_000));
    expect(tally.pending).toBeGreaterThan(runs(4_000));
    expect(tally.openCompleted).toBe(0);
  });
});

/** Tests the sorting, hashing and configuration set that the search is built on. */

// @module-tag sampled

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hashData } from '../../src/base/hash-data.ts';
import { sameData } from '../../src/base/same-data.ts';
import { sortedIndices } from '../../src/base/sort-ids.ts';
import {
  addConfig,
  filterConfigs,
  hasConfig,
  hashConfig,
  newConfigSet,
  resetConfigSet,
} from '../../src/search/config-set.ts';
import { runs } from '../../../test/support/runs.ts';

describe('sortedIndices', () => {
  it('sorts by key and breaks ties by index', () => {
    const keys = fc.array(fc.integer({ min: -5, max: 200 }), { maxLength: 300, size: 'max' });
    const property = fc.property(keys, fc.boolean(), (values, isNearlySorted) => {
      const timestamps = isNearlySorted ? values.map((value, index) => 10 * index + value) : values;
      const expected = [...timestamps.keys()].toSorted(
        (a, b) => (timestamps[a] ?? 0) - (timestamps[b] ?? 0) || a - b,
      );
      expect([...sortedIndices(Float64Array.from(timestamps))]).toEqual(expected);
    });
    fc.assert(property, { numRuns: runs(500), seed: 1 });
  });

  it('sorts keys that are far apart, close together or infinite', () => {
    const key = fc.oneof(
      fc.double({ noNaN: true }),
      fc.double({ noNaN: true, min: 0, max: 1 }),
      fc.integer({ min: 0, max: 40 }),
    );
    const property = fc.property(fc.array(key, { maxLength: 100, size: 'max' }), (timestamps) => {
      const [...ids] = sortedIndices(Float64Array.from(timestamps));
      expect(ids.toSorted((a, b) => a - b)).toEqual([...timestamps.keys()]);
      for (let i = 1; i < ids.length; i++) {
        const [previous, current] = [
          timestamps[ids[i - 1] ?? 0] ?? 0,
          timestamps[ids[i] ?? 0] ?? 0,
        ];
        const isByIndex = previous === current && (ids[i - 1] ?? 0) < (ids[i] ?? 0);
        expect(previous < current || isByIndex).toBe(true);
      }
    });
    fc.assert(property, { numRuns: runs(500), seed: 1 });
  });

  it('sorts -Infinity first and Infinity last', () => {
    expect([...sortedIndices(Float64Array.of(Infinity, 3, Infinity, -1))]).toEqual([3, 1, 0, 2]);
    const ends = Float64Array.of(Infinity, 3, -Infinity, Infinity, -1);
    expect([...sortedIndices(ends)]).toEqual([2, 4, 1, 0, 3]);
    expect([...sortedIndices(Float64Array.of(Infinity, -Infinity))]).toEqual([1, 0]);
  });

  it('sorts keys whose difference overflows to Infinity', () => {
    const keys = Float64Array.of(1e308, 5, -1e308, 4);
    expect([...sortedIndices(keys)]).toEqual([2, 3, 1, 0]);
  });
});

describe('hashData', () => {
  it('returns the same hash for equal objects regardless of key order', () => {
    const value = fc.anything({ withBigInt: false, withDate: false });
    const property = fc.property(fc.dictionary(fc.string(), value), (data) => {
      const copy = Object.fromEntries(Object.entries(data).toReversed());
      fc.pre(sameData(data, copy));
      expect(hashData(copy)).toBe(hashData(data));
    });
    fc.assert(property, { numRuns: runs(500), seed: 1 });
  });

  it('rarely returns the same hash for different inputs', () => {
    const hashes = new Set<number>();
    for (let i = 0; i < 1000; i++) hashes.add(hashData({ kind: 'write', value: i }));
    for (let i = 0; i < 1000; i++) hashes.add(hashData({ kind: 'put', key: `k${i}`, value: '' }));
    expect(hashes.size).toBeGreaterThan(1990);
  });
});

describe('the configuration set', { tags: 'slow' }, () => {
  const tuple = fc.array(fc.integer({ min: 0, max: 6 }), { minLength: 3, maxLength: 3 });

  it('contains exactly the added configurations, and only the matching ones after filtering', () => {
    const property = fc.property(
      fc.array(tuple, { maxLength: 400, size: 'max' }),
      fc.nat(6),
      (tuples, limit) => {
        const set = newConfigSet();
        resetConfigSet(set, 3);
        const expectedKeys = new Set<string>();
        const has = (config: Int32Array): boolean =>
          hasConfig(set, config, 0, hashConfig(set, config, 0));
        for (const values of tuples) {
          const config = Int32Array.from(values);
          expect(has(config)).toBe(expectedKeys.has(values.join()));
          addConfig(set, config, 0, hashConfig(set, config, 0));
          expectedKeys.add(values.join());
          expect(has(config)).toBe(true);
          expect(set.size).toBe(expectedKeys.size);
        }
        filterConfigs(set, (first) => first <= limit);
        for (const values of tuples) {
          expect(has(Int32Array.from(values))).toBe((values[0] ?? 0) <= limit);
        }
      },
    );
    fc.assert(property, { numRuns: runs(200), seed: 1 });
  });
});

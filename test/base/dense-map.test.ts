// Tests DenseMap against the built-in Map.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deleteBelow, DenseMap } from '../../src/base/dense-map.ts';

/** Generates keys near page boundaries, from 0 up to the largest safe integers. */
const key = fc
  .tuple(fc.constantFrom(0, 64, 1024, 2 ** 32, 2 ** 53 - 64), fc.integer({ min: -3, max: 3 }))
  .map(([boundary, offset]) => boundary + offset);
const kind = fc.constantFrom('set', 'set', 'set', 'delete', 'delete', 'get', 'clear');

it(
  'DenseMap has the same entries as a Map after the same changes, and iterates in key order',
  { tags: 'slow' },
  () => {
    const steps = fc.array(fc.tuple(kind, key, fc.nat(2)), { maxLength: 60, size: 'max' });
    fc.assert(
      fc.property(steps, (changes) => {
        const [dense, reference] = [new DenseMap<number, number>(), new Map<number, number>()];
        for (const [action, entryKey, value] of changes) {
          if (action === 'set') for (const map of [dense, reference]) map.set(entryKey, value);
          else if (action === 'delete')
            expect(dense.delete(entryKey)).toBe(reference.delete(entryKey));
          else if (action === 'clear' && value === 0)
            for (const map of [dense, reference]) map.clear();
          const expected = [reference.get(entryKey), reference.has(entryKey), reference.size];
          expect([dense.get(entryKey), dense.has(entryKey), dense.size]).toEqual(expected);
        }
        const entries = [...reference].sort(([left], [right]) => left - right);
        const visited: number[][] = [];
        dense.forEach((value, entryKey) => visited.push([entryKey, value]));
        expect([[...dense], [...new DenseMap(reference)], visited]).toEqual([
          entries,
          entries,
          entries,
        ]);
        expect([...dense.keys()]).toEqual(entries.map(([entryKey]) => entryKey));
        expect([...dense.values()]).toEqual(entries.map(([, value]) => value));
      }),
      { seed: 24, numRuns: 200 },
    );
  },
);

it('deleteBelow removes only the keys below the limit, and they can be set again', () => {
  fc.assert(
    fc.property(fc.uniqueArray(key, { maxLength: 30, size: 'max' }), key, (keys, boundary) => {
      const remaining = keys.filter((entryKey) => entryKey >= boundary);
      for (const map of [new DenseMap<number, object>(), new Map<number, object>()]) {
        for (const entryKey of keys) map.set(entryKey, {});
        deleteBelow(map, boundary);
        // Look up the last key first, because its page was cached before the deletion.
        expect(keys.toReversed().filter((entryKey) => map.has(entryKey))).toEqual(
          remaining.toReversed(),
        );
        expect(map.size).toBe(remaining.length);
        for (const entryKey of keys) map.set(entryKey, {});
        expect(new Set(map.keys())).toEqual(new Set(keys));
      }
    }),
    { seed: 24, numRuns: 300 },
  );
});

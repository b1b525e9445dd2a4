// A dense map holds what a Map holds.

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deleteBelow, DenseMap } from '../../src/base/dense-map.ts';

/** Around the ends of pages, near and far. */
const key = fc
  .tuple(fc.constantFrom(0, 64, 1024, 2 ** 32, 2 ** 53 - 64), fc.integer({ min: -3, max: 3 }))
  .map(([edge, off]) => edge + off);
const kind = fc.constantFrom('set', 'set', 'set', 'delete', 'delete', 'get', 'clear');

it('has the entries of a Map after the same changes, in the order of their keys', () => {
  const steps = fc.array(fc.tuple(kind, key, fc.nat(2)), { maxLength: 60, size: 'max' });
  fc.assert(
    fc.property(steps, (all) => {
      const [dense, plain] = [new DenseMap<number, number>(), new Map<number, number>()];
      for (const [what, at, value] of all) {
        if (what === 'set') for (const map of [dense, plain]) map.set(at, value);
        else if (what === 'delete') expect(dense.delete(at)).toBe(plain.delete(at));
        else if (what === 'clear' && value === 0) for (const map of [dense, plain]) map.clear();
        const known = [plain.get(at), plain.has(at), plain.size];
        expect([dense.get(at), dense.has(at), dense.size]).toEqual(known);
      }
      const entries = [...plain].sort(([left], [right]) => left - right);
      const seen: number[][] = [];
      dense.forEach((value, at) => seen.push([at, value]));
      expect([[...dense], [...new DenseMap(plain)], seen]).toEqual([entries, entries, entries]);
      expect([...dense.keys()]).toEqual(entries.map(([at]) => at));
      expect([...dense.values()]).toEqual(entries.map(([, value]) => value));
    }),
    { seed: 24, numRuns: 200 },
  );
});

it('loses the keys below one and no others, and takes them again', () => {
  fc.assert(
    fc.property(fc.uniqueArray(key, { maxLength: 30, size: 'max' }), key, (keys, edge) => {
      const left = keys.filter((at) => at >= edge);
      for (const map of [new DenseMap<number, object>(), new Map<number, object>()]) {
        for (const at of keys) map.set(at, {});
        deleteBelow(map, edge);
        // The last one first: its page was at hand.
        expect(keys.toReversed().filter((at) => map.has(at))).toEqual(left.toReversed());
        expect(map.size).toBe(left.length);
        for (const at of keys) map.set(at, {});
        expect(new Set(map.keys())).toEqual(new Set(keys));
      }
    }),
    { seed: 24, numRuns: 300 },
  );
});

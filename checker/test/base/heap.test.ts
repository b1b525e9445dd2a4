/** Tests the persistent heap, whose versions share structure. */

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  heapToSortedArray,
  areHeapsEqual,
  heapMin,
  heapInsert,
  heapRemoveMin,
} from '../../src/base/heap.ts';
import type { Heap } from '../../src/base/heap.ts';

const numbers = fc.array(fc.oneof(fc.integer({ min: -3, max: 3 }), fc.double()), { maxLength: 20 });
const buildHeap = (values: readonly number[]): Heap | null =>
  values.reduce<Heap | null>(heapInsert, null);
const sortValues = (values: readonly number[]): readonly number[] =>
  Array.from(Float64Array.from(values, (value) => value + 0).sort());

it('a heap removes its values in ascending order and keeps the remaining values', () => {
  fc.assert(
    fc.property(numbers, (values) => {
      let heap = buildHeap(values);
      const remaining = [...sortValues(values)];
      while (heap !== null) {
        expect(heapToSortedArray(heap).map((value) => value + 0)).toEqual(remaining);
        expect([heapMin(heap) + 0, heap.size]).toEqual([remaining[0], remaining.length]);
        remaining.shift();
        heap = heapRemoveMin(heap);
      }
      expect(remaining).toEqual([]);
    }),
  );
});

it('two heaps are equal exactly when they contain the same values, in any insertion order', () => {
  fc.assert(
    fc.property(numbers, numbers, (values, otherValues) => {
      const otherHeap = heapRemoveMin(heapInsert(buildHeap(otherValues.toReversed()), -Infinity));
      const areSame = String(sortValues(values)) === String(sortValues(otherValues));
      expect(areHeapsEqual(buildHeap(values), otherHeap)).toBe(areSame);
      expect(areHeapsEqual(buildHeap(otherValues), otherHeap)).toBe(true);
    }),
  );
});

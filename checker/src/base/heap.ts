/**
 * A persistent priority queue of numbers, implemented as a treap. An update shares nodes with the
 * original tree and leaves it unchanged.
 *
 * Nodes are ordered left to right by value, and top to bottom by a rank that is the value's hash.
 * The same values therefore form the same tree in any insertion order, which makes trees fast to
 * compare.
 *
 * Source: Seidel & Aragon, "Randomized search trees" (1996).
 */

import { hashData } from './hash-data.ts';

/** A treap node. The empty heap is represented by null. */
export interface Heap {
  readonly value: number;
  readonly left: Heap | null;
  readonly right: Heap | null;
  readonly rank: number;
  /** The number of values in this subtree, including duplicates. */
  readonly size: number;
  /** The sum of the ranks of all values in this subtree. */
  readonly hash: number;
}

export function heapMin(heap: Heap): number {
  let node = heap;
  while (node.left !== null) node = node.left;
  return node.value;
}

export function heapInsert(heap: Heap | null, value: number): Heap {
  // Adding 0 converts -0 to 0, so that both have the same hash.
  return insert(heap, value, hashData(value + 0));
}

function insert(heap: Heap | null, newValue: number, rank: number): Heap {
  if (heap === null || isAbove(newValue, rank, heap)) {
    const left = lessThan(heap, newValue);
    const right = greaterThan(heap, newValue);
    const size = 1 + sizeOf(left) + sizeOf(right);
    return { value: newValue, left, right, rank, size, hash: (rank + hashOf(heap)) | 0 };
  }
  const { value } = heap;
  let { left, right } = heap;
  if (isBefore(newValue, value)) left = insert(left, newValue, rank);
  else if (isBefore(value, newValue)) right = insert(right, newValue, rank);
  const hash = (heap.hash + rank) | 0;
  return { value, left, right, rank: heap.rank, size: heap.size + 1, hash };
}

/** Returns a heap of the values less than `value`. `heap` must not contain `value`. */
function lessThan(heap: Heap | null, value: number): Heap | null {
  if (heap === null) return null;
  if (isBefore(value, heap.value)) return lessThan(heap.left, value);
  return withSubtrees(heap, heap.left, lessThan(heap.right, value));
}

function greaterThan(heap: Heap | null, value: number): Heap | null {
  if (heap === null) return null;
  if (isBefore(heap.value, value)) return greaterThan(heap.right, value);
  return withSubtrees(heap, greaterThan(heap.left, value), heap.right);
}

/** Copies the root node with new subtrees, preserving the number of duplicates of its value. */
function withSubtrees(heap: Heap, left: Heap | null, right: Heap | null): Heap {
  const { value, rank } = heap;
  const size = heap.size - sizeOf(heap.left) - sizeOf(heap.right) + sizeOf(left) + sizeOf(right);
  const hash = heap.hash - hashOf(heap.left) - hashOf(heap.right) + hashOf(left) + hashOf(right);
  return { value, left, right, rank, size, hash: hash | 0 };
}

export function heapRemoveMin(heap: Heap): Heap | null {
  const { value, right, rank } = heap;
  const isRootMin = heap.left === null;
  if (isRootMin && heap.size === sizeOf(right) + 1) return right;
  const left = heap.left === null ? null : heapRemoveMin(heap.left);
  const removedRank = isRootMin ? rank : hashOf(heap.left) - hashOf(left);
  return { value, left, right, rank, size: heap.size - 1, hash: (heap.hash - removedRank) | 0 };
}

function sizeOf(heap: Heap | null): number {
  return heap === null ? 0 : heap.size;
}

function hashOf(heap: Heap | null): number {
  return heap === null ? 0 : heap.hash;
}

/** Compares numbers in ascending order, with NaN last. */
function isBefore(a: number, b: number): boolean {
  return a < b || (Number.isNaN(b) && !Number.isNaN(a));
}

/** Returns whether a node with this value and rank belongs above the root of `heap`. */
function isAbove(value: number, rank: number, heap: Heap): boolean {
  return rank === heap.rank ? isBefore(value, heap.value) : rank > heap.rank;
}

/** Returns whether two heaps contain the same values. */
export function areHeapsEqual(a: Heap | null, b: Heap | null): boolean {
  if (a === b) return true;
  if (a === null || b === null || a.hash !== b.hash || a.size !== b.size) return false;
  return (
    Object.is(a.value + 0, b.value + 0) &&
    areHeapsEqual(a.left, b.left) &&
    areHeapsEqual(a.right, b.right)
  );
}

export function heapToSortedArray(heap: Heap | null): readonly number[] {
  if (heap === null) return [];
  const count = heap.size - sizeOf(heap.left) - sizeOf(heap.right);
  const duplicates = Array.from({ length: count }, () => heap.value);
  return [...heapToSortedArray(heap.left), ...duplicates, ...heapToSortedArray(heap.right)];
}

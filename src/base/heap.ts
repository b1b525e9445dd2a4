// A binary min-heap of scheduled events, ordered by time. Events with equal times are returned in
// insertion order.

/**
 * A scheduled event. All event types share this wrapper so that comparisons, the simulator's
 * innermost loop, see a single object shape.
 */
export interface HeapEntry<T> {
  readonly atMs: number;
  readonly order: number;
  readonly event: T;
}

type Timed = Omit<HeapEntry<unknown>, 'event'>;

function isEarlier(left: Timed, right: Timed): boolean {
  return left.atMs < right.atMs || (left.atMs === right.atMs && left.order < right.order);
}

/** Adds `item`. O(log n). */
export function push<T extends Timed>(heap: T[], item: T): void {
  let index = heap.length;
  heap.push(item);
  while (index > 0) {
    const parent = (index - 1) >> 1;
    const parentEntry = heap[parent];
    if (parentEntry === undefined || isEarlier(parentEntry, item)) break;
    heap[index] = parentEntry;
    index = parent;
  }
  heap[index] = item;
}

/** Removes and returns the earliest item. O(log n). */
export function pop<T extends Timed>(heap: T[]): T | undefined {
  const first = heap[0];
  const last = heap.pop();
  if (first === undefined || last === undefined || heap.length === 0) return first;
  let index = 0;
  for (;;) {
    let child = 2 * index + 1;
    let childEntry = heap[child];
    const right = heap[child + 1];
    if (childEntry === undefined) break;
    if (right !== undefined && isEarlier(right, childEntry)) {
      child++;
      childEntry = right;
    }
    if (isEarlier(last, childEntry)) break;
    heap[index] = childEntry;
    index = child;
  }
  heap[index] = last;
  return first;
}

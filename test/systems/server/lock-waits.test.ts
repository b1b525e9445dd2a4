import { expect, it } from 'vitest';
import type { LockInspector } from '#wire';
import { LockWaits } from '../../../src/systems/server/database/lock-waits.ts';

it.each([
  ['a blocker', 1, [undefined, [2], undefined, []]],
  ['a waiter', 2, [undefined, undefined, undefined, []]],
  ['an unrelated session', 9, [[1], [2], undefined, []]],
])('after %s has run, only the waits that it may have ended are unknown', async (_, id, known) => {
  // Session 4 waits for a prepared transaction, and session 5 has been granted its lock.
  const states = new Map<number, number[] | 'running'>([
    [2, [1]],
    [3, [2]],
    [4, [0]],
    [5, 'running'],
  ]);
  const waits = new LockWaits({ inspect: async () => states } as unknown as LockInspector);
  await waits.inspect(2);
  waits.forget(id);
  expect([2, 3, 4, 5].map((waiter) => waits.blockersOf(waiter))).toEqual(known);
});

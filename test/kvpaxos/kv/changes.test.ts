// Tests the change feed, which records the keys that recent slots modified.

import { expect, test } from 'vitest';
import { applyOperation, newKvStore } from '../../../src/kvpaxos/kv/apply.ts';
import type { ChangeFeed } from '../../../src/kvpaxos/kv/changes.ts';
import { changesFrom, newChangeFeed, recordChanges } from '../../../src/kvpaxos/kv/changes.ts';
import { slotAt } from '../../../src/kvpaxos/protocol/ids.ts';

/** Applies `slots` slots to a new store, and returns a copy of its contents after each one. */
function applySlots(changes: ChangeFeed, slots: number, value: string): Map<string, string>[] {
  const store = newKvStore();
  store.written = [];
  return Array.from({ length: slots }, (_, slot) => {
    const key = String(slot % 7);
    if (slot % 3 === 0) applyOperation(store, { kind: 'append', key, value });
    else if (slot % 5 === 0) applyOperation(store, { kind: 'delete', key });
    recordChanges(changes, slotAt(slot), store, 1 << 23);
    return new Map(store.values);
  });
}

test('replaying the change feed from any slot reproduces the current contents', () => {
  const changes = newChangeFeed();
  const stores = applySlots(changes, 60, 'a');
  for (const [slot, before] of stores.entries()) {
    for (const { changed } of changesFrom(changes, slotAt(slot + 1)) ?? []) {
      for (const [key, value] of changed) {
        if (value === null) before.delete(key);
        else before.set(key, value);
      }
    }
    expect(Object.fromEntries(before)).toEqual(Object.fromEntries(stores.at(-1) ?? []));
  }
});

test('the change feed discards old slots at its size limit and returns null for them', () => {
  const changes = newChangeFeed();
  applySlots(changes, 60, 'a'.repeat(1 << 20));
  expect(changes.units).toBeLessThanOrEqual(1 << 23);
  expect(changesFrom(changes, slotAt(0))).toBeNull();
  expect(changesFrom(changes, changes.from)).not.toBeNull();
  expect(changesFrom(changes, slotAt(61))).toBeNull();
});

test('the change feed returns null for slots before an installed snapshot', () => {
  const changes = newChangeFeed();
  applySlots(changes, 4, 'a');
  recordChanges(changes, slotAt(9), newKvStore(), 1 << 23);
  expect(changesFrom(changes, slotAt(4))).toBeNull();
  expect(changesFrom(changes, slotAt(9))).toEqual([]);
});

test('the change feed records only the last value when a slot writes a key twice', () => {
  const changes = newChangeFeed();
  const store = newKvStore();
  store.written = [];
  for (const value of ['a', 'b']) applyOperation(store, { kind: 'put', key: 'k', value });
  recordChanges(changes, slotAt(0), store, 1 << 23);
  expect(changesFrom(changes, slotAt(0))).toEqual([{ slot: 0, changed: [['k', 'b']] }]);
});

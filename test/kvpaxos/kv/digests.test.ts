// Checks that lazily maintained state equals the same state computed from scratch.

// @module-tag sampled

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { hashInt, mixString, newHash } from '../../../src/base/hash.ts';
import { applyOperation, digestOf, newKvStore } from '../../../src/kvpaxos/kv/apply.ts';
import { beginSession, endSession, newSessionTable } from '../../../src/kvpaxos/kv/sessions.ts';

/** Computes the digest from scratch. Released snapshot formats depend on this definition. */
function referenceDigest(values: ReadonlyMap<string, string>): number {
  let sum = 0;
  for (const entry of values) {
    const hash = newHash();
    for (const text of entry) mixString(hash, text);
    sum = (sum + hashInt(hash)) | 0;
  }
  return sum;
}

it('the digest equals the sum of the entry hashes, regardless of when it was last computed', () => {
  const value = fc.constantFrom(null, '', 'a', 'b', 'long'.repeat(2000), 'more'.repeat(2000));
  const steps = fc.array(fc.tuple(fc.constantFrom('x', 'y', 'z'), value, fc.nat(4)), {
    size: 'medium',
  });
  fc.assert(
    fc.property(steps, (actions) => {
      const store = newKvStore();
      for (const [key, value, choice] of actions) {
        applyOperation(
          store,
          value === null ? { kind: 'delete', key } : { kind: 'put', key, value },
        );
        if (choice === 0) expect(digestOf(store)).toBe(referenceDigest(store.values));
      }
      expect(digestOf(store)).toBe(referenceDigest(store.values));
    }),
    { seed: 24 },
  );
});

it('at most 1,024 keys are waiting to be hashed into the digest', () => {
  const store = newKvStore();
  let maxUnhashed = 0;
  for (let index = 0; index < 5000; index++) {
    applyOperation(store, { kind: 'put', key: String(index % 3000), value: String(index) });
    maxUnhashed = Math.max(maxUnhashed, store.unhashedShort.size);
  }
  expect([maxUnhashed, digestOf(store)]).toEqual([1024, referenceDigest(store.values)]);
});

it('the session table is ordered by most recent activity', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(3), fc.nat(3)), { size: 'medium' }), (actions) => {
      const table = newSessionTable();
      let order: number[] = [];
      for (const [session, choice] of actions) {
        order = order.filter((id) => id !== session);
        if (choice === 0) endSession(table, session);
        else {
          beginSession(table, session, 0);
          order.push(session);
        }
        expect([...table.sessions.keys()]).toEqual(order);
      }
    }),
    { seed: 24 },
  );
});

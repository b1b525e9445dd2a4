// @module-tag sampled

import { kvCommits, kvModel, UNKNOWN } from 'porcupine-ts';
import type { KvState, KvValues } from '../../../checker/src/models/kv-operations.ts';
import fc from 'fast-check';
import type { KvOutput } from 'linlab/porcupine';
import { describe, expect, test } from 'vitest';
import {
  applyOperation,
  digestOf,
  deleteExpiredKeys,
  newKvStore,
} from '../../../src/kvpaxos/kv/apply.ts';
import { setExpiry, nextExpiry } from '../../../src/kvpaxos/kv/expiry.ts';
import { stepByDescriptor } from '../../../src/kvpaxos/kv/model.ts';
import type { Commit, SingleKeyOperation } from '../../../src/kvpaxos/kv/operation.ts';

const key = fc.constantFrom('x', 'y');
const value = fc.constantFrom('', 'a', 'b', 'long'.repeat(2000));
const operation: fc.Arbitrary<SingleKeyOperation> = fc.oneof(
  fc.record({ kind: fc.constantFrom('get' as const, 'delete' as const), key }),
  fc.record({ kind: fc.constantFrom('put' as const, 'append' as const), key, value }),
  fc.record({ kind: fc.constant('cas' as const), key, from: fc.option(value), to: value }),
);

const values = fc.dictionary(key, fc.option(value), { maxKeys: 2 });
const commit: fc.Arbitrary<Commit> = fc.record({
  kind: fc.constant('commit' as const),
  if: values,
  set: values,
});

describe('key-value state machine', () => {
  test('distinguishes a missing key from an empty string', () => {
    const store = newKvStore();
    expect(applyOperation(store, { kind: 'get', key: 'x' })).toBeNull();
    expect(applyOperation(store, { kind: 'cas', key: 'x', from: '', to: 'a' })).toBe(false);
    expect(applyOperation(store, { kind: 'append', key: 'x', value: '' })).toBeNull();
    expect(applyOperation(store, { kind: 'get', key: 'x' })).toBe('');
    expect(applyOperation(store, { kind: 'cas', key: 'x', from: '', to: 'a' })).toBe(true);
    expect(applyOperation(store, { kind: 'delete', key: 'x' })).toBeNull();
    expect(applyOperation(store, { kind: 'cas', key: 'x', from: null, to: 'b' })).toBe(true);
  });

  test(
    'returns only results that the checker’s independent key-value model allows',
    { tags: 'slow' },
    () => {
      fc.assert(
        fc.property(fc.array(operation, { maxLength: 20, size: 'max' }), (operations) => {
          const store = newKvStore();
          const states = new Map<string, KvState>();
          for (const next of operations) {
            const before = states.get(next.key) ?? kvModel.init();
            const after = kvModel.step(before, next, applyOperation(store, next) as KvOutput);
            expect(typeof after).not.toBe('symbol');
            if (typeof after !== 'symbol') states.set(next.key, after);
          }
        }),
        { numRuns: 1000 },
      );
    },
  );

  test('the operation descriptors agree with the checker’s key-value model', () => {
    const result = fc.constantFrom(UNKNOWN, null, true, false, '', 'a', 'b');
    fc.assert(
      fc.property(fc.option(value), operation, result, (before, input, output) => {
        expect(stepByDescriptor(before, input, output)).toBe(kvModel.step(before, input, output));
      }),
    );
  });

  test('a multi-key commit compares and writes its keys atomically', () => {
    const operationOrCommit = fc.oneof(operation, commit);
    fc.assert(
      fc.property(fc.array(operationOrCommit, { maxLength: 20, size: 'max' }), (operations) => {
        const store = newKvStore();
        let state: KvValues = kvCommits.init();
        for (const next of operations) {
          const input = next.kind === 'commit' ? next : next;
          const after = kvCommits.step(state, next, applyOperation(store, input));
          if (typeof after === 'symbol') throw new Error('The model does not allow this result');
          state = after;
        }
        expect(Object.fromEntries(store.values)).toEqual(state);
      }),
      { numRuns: 1000 },
    );
  });

  test('the expiry queue stays bounded when the TTL of a key is renewed repeatedly', () => {
    const { expiries } = newKvStore();
    for (let atMs = 0; atMs < 1000; atMs++) setExpiry(expiries, 'x', atMs);
    expect(expiries.queue.length).toBeLessThanOrEqual(64);
    expect(nextExpiry(expiries)).toEqual({ key: 'x', atMs: 999 });
  });

  test('deletes expired keys unless a later write removed their TTL', () => {
    const store = newKvStore();
    for (const name of ['a', 'b', 'c'])
      applyOperation(store, { kind: 'put', key: name, value: '1' });
    const digestWithoutTtls = digestOf(store);
    for (const name of ['c', 'b', 'a']) setExpiry(store.expiries, name, name === 'a' ? 30 : 10);
    expect(digestOf(store)).not.toBe(digestWithoutTtls);
    applyOperation(store, { kind: 'append', key: 'b', value: '' });
    deleteExpiredKeys(store, (atMs) => atMs < 20);
    expect([...store.values.keys()]).toEqual(['a', 'b']);
    applyOperation(store, { kind: 'put', key: 'a', value: '1' });
    applyOperation(store, { kind: 'put', key: 'c', value: '1' });
    deleteExpiredKeys(store, () => true);
    expect(digestOf(store)).toBe(digestWithoutTtls);
  });

  test('the digest depends only on the contents, not on the operations that produced them', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 12, size: 'max' }), (operations) => {
        const store = newKvStore();
        for (const next of operations) applyOperation(store, next);
        const direct = newKvStore();
        for (const [name, text] of [...store.values].reverse()) {
          applyOperation(direct, { kind: 'put', key: name, value: text });
        }
        expect(digestOf(direct)).toBe(digestOf(store));
        applyOperation(direct, { kind: 'append', key: 'x', value: 'more' });
        expect(digestOf(direct)).not.toBe(digestOf(store));
      }),
    );
  });
});

// Scenarios modeled on the six tests of the MIT 6.824 Paxos key-value lab. Each is checked for
// linearizability and for the property that the original test asserts.

import { describe, expect, test } from 'vitest';
import {
  loadCrafted,
  decidedBy,
  countOutcomes,
  expectAgreement,
  readsOf,
  runCrafted,
} from './observe.ts';
import type { ObservedRun } from './observe.ts';
import type { StoreOperation } from '../../../src/kvpaxos/kv/stream-operations.ts';

/** Returns the successful and indeterminate appends to a key, in order of completion. */
function appendsTo({ outcome }: ObservedRun, key: string): { value: string; isOk: boolean }[] {
  const pending = new Map<number, StoreOperation | undefined>();
  const appends: { value: string; isOk: boolean }[] = [];
  for (const event of outcome.history) {
    if (event.type === 'invoke') {
      pending.set(event.process, event.input as StoreOperation);
      continue;
    }
    const input = pending.get(event.process);
    if (input?.kind !== 'append' || input.key !== key || event.type === 'fail') continue;
    appends.push({ value: input.value, isOk: event.type === 'ok' });
  }
  return appends;
}

/** Returns whether `text` is the concatenation of `pieces`. Indeterminate pieces may be missing. */
function isConcatenationOf(
  text: string,
  pieces: readonly { value: string; isOk: boolean }[],
): boolean {
  const [first, ...rest] = pieces;
  if (first === undefined) return text === '';
  if (text.startsWith(first.value) && isConcatenationOf(text.slice(first.value.length), rest))
    return true;
  return !first.isOk && isConcatenationOf(text, rest);
}

describe('classic key-value store tests', () => {
  test('TestBasic: clients read the same value through every replica', { tags: 'slow' }, () => {
    const run = runCrafted('kvpaxos-basic');
    expect(readsOf(run, 'a')).toEqual(['aa-x', 'aa-x-y', 'aa-x-y-z']);
    const last = readsOf(run, 'b');
    expect(last).toHaveLength(3);
    expect(new Set(last).size).toBe(1);
    expectAgreement(run);
  });

  test('TestDone: the in-memory log stays bounded', () => {
    const run = runCrafted('kvpaxos-done');
    const { snapshotEverySlots = 0, keepSlots = 0 } =
      loadCrafted('kvpaxos-done').cluster?.settings ?? {};
    // A few more slots are added while a snapshot is being saved. Each slot counts twice, once as
    // accepted and once as decided.
    const bound = 2 * (snapshotEverySlots + keepSlots + 6);
    for (const { slots } of run.logSizes) expect(slots).toBeLessThanOrEqual(bound);
    expect(countOutcomes(run)).toEqual({ ok: 23, fail: 0, info: 0 });
  });

  test('TestPartition: only a majority makes progress, and operations succeed after the partition heals', () => {
    const run = runCrafted('kvpaxos-partition');
    expect(decidedBy(run, [0, 1, 4], 1000, 1800).length).toBeGreaterThan(0);
    expect(decidedBy(run, [2, 3], 850, 1800)).toEqual([]);
    expect(decidedBy(run, [0, 1, 2, 3, 4], 2450, 3900)).toEqual([]);
    const after = run.outcome.history.filter(({ type, time }) => type !== 'invoke' && time > 4100);
    expect(after.map(({ type }) => type)).toEqual(after.map(() => 'ok'));
    expect(after.length).toBeGreaterThanOrEqual(3);
  });

  test('TestUnreliable: every append is applied exactly once and in order over a lossy network', () => {
    const run = runCrafted('kvpaxos-unreliable');
    expect(countOutcomes(run)).toMatchObject({ fail: 0, info: 0 });
    for (let client = 0; client < 5; client++) {
      expect(readsOf(run, `own${String(client)}`)).toEqual(['0.1.2.3.4.5.6']);
    }
    const [all] = readsOf(run, 'all');
    const pieces = String(all).trim().split(' ');
    expect(pieces).toHaveLength(25);
    for (let client = 0; client < 5; client++) {
      const own = pieces.filter((piece) => piece.startsWith(`${String(client)}.`));
      expect(own).toEqual([0, 1, 2, 3, 4].map((index) => `${String(client)}.${String(index)}`));
    }
  });

  test('TestHole: no write is lost when a partition interrupts consensus', { tags: 'slow' }, () => {
    const run = runCrafted('kvpaxos-hole');
    expect(countOutcomes(run)).toEqual({ ok: 801, fail: 0, info: 0 });
    for (let client = 0; client < 10; client++) {
      const written = Array.from({ length: 40 }, (_, index) => String(index));
      const read = readsOf(run, `own${String(client)}`);
      expect(read.slice(0, written.length)).toEqual(written);
    }
    expectAgreement(run);
  });

  test(
    'TestManyPartition: each client reads back exactly its own appends under repeated partitions',
    { tags: 'slow' },
    () => {
      const run = runCrafted('kvpaxos-many-partition');
      for (let client = 0; client < 10; client++) {
        const key = `own${String(client)}`;
        const last = readsOf(run, key).at(-1);
        expect(
          isConcatenationOf(String(last), appendsTo(run, key)),
          `${key}: ${String(last)}`,
        ).toBe(true);
      }
      expect(countOutcomes(run).ok).toBeGreaterThan(400);
      expectAgreement(run);
    },
  );

  test('isConcatenationOf rejects missing, duplicated and reordered appends', () => {
    const pieces = [
      { value: '1 ', isOk: true },
      { value: '2 ', isOk: false },
      { value: '3 ', isOk: true },
    ];
    expect(['1 2 3 ', '1 3 '].map((text) => isConcatenationOf(text, pieces))).toEqual([true, true]);
    for (const text of ['1 2 ', '2 3 ', '1 1 3 ', '1 3 2 '])
      expect(isConcatenationOf(text, pieces)).toBe(false);
  });
});

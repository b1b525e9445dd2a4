// Compares the ordered index with a sorted map.

// @module-tag sampled

import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { FrozenIndex } from '../../../src/kvpaxos/kv/ordered-index.ts';
import {
  freezeIndex,
  newOrderedIndex,
  putEntry,
  removeEntry,
} from '../../../src/kvpaxos/kv/ordered-index.ts';
import type { KeyRange } from '../../../src/kvpaxos/protocol/queries.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { readViewPage } from '../../../src/kvpaxos/server/pages.ts';

const key = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 3 });
const range = fc.record({ prefix: key, from: key, to: key }, { requiredKeys: [] });

function readAll(index: FrozenIndex, bounds: KeyRange, messageEntries: number) {
  const rows: unknown[] = [];
  for (let part: number | null = 0; part !== null;) {
    const page = readViewPage(
      index,
      part,
      { range: bounds, withValues: true },
      { ...DEFAULT_SETTINGS, messageEntries },
    );
    rows.push(
      ...page.entries.map(([name, value]) => [name, [value, new Map(page.ends).get(name) ?? null]]),
    );
    part = page.next;
  }
  return rows;
}

test(
  'every frozen version keeps its entries and expiry times in key order while the index changes',
  { tags: 'slow' },
  () => {
    const action = fc.tuple(fc.constantFrom('put', 'put', 'remove', 'freeze'), key);
    const size = fc.integer({ min: 1, max: 4 });
    fc.assert(
      fc.property(
        fc.array(action, { maxLength: 80, size: 'max' }),
        range,
        size,
        size,
        (actions, bounds, leaf, page) => {
          const index = newOrderedIndex(leaf);
          const model = new Map<string, [string, number | null]>();
          const versions: [FrozenIndex, typeof model][] = [[index, model]];
          actions.forEach(([kind, name], at) => {
            if (kind === 'freeze') versions.push([freezeIndex(index), new Map(model)]);
            if (kind === 'remove' && model.delete(name)) removeEntry(index, name);
            if (kind !== 'put') return;
            model.set(name, [String(at), at % 3 === 0 ? at : null]);
            putEntry(index, name, String(at), at % 3 === 0 ? at : null);
          });
          const { prefix = '', from = '', to = 'd' } = bounds;
          for (const [version, contents] of versions) {
            const expected = [...contents].filter(
              ([name]) => name.startsWith(prefix) && name >= from && name < to,
            );
            expect(readAll(version, bounds, page)).toEqual(
              expected.sort(([left], [right]) => (left < right ? -1 : 1)),
            );
          }
        },
      ),
      { seed: 52, numRuns: 300 },
    );
  },
);

test('listing one key by prefix visits only a few of the leaves', () => {
  const index = newOrderedIndex(8);
  for (let at = 0; at < 20_000; at++) putEntry(index, `k${String(at)}/`, 'v', null);
  let visits = 0;
  const leaves = new Proxy(index.leaves, {
    get: (target, name) => (visits++, Reflect.get(target, name)),
  });
  expect(readAll({ ...index, leaves }, { prefix: 'k12345/' }, 100)).toHaveLength(1);
  expect(visits).toBeLessThan(30);
});

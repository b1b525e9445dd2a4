/**
 * Checks the memory bound of the search. A cached configuration has 2 + ceil((clients + pending) /
 * 32) integers and may use 8 bytes per integer, including empty hash table slots.
 */

import { describe, expect, it } from 'vitest';
import { casRegisterModel } from '../../src/models/cas-register.ts';
import type { CasRegisterInput, Operation } from '../../src/index.ts';
import type { CasRegisterOutput } from '../../src/models/cas-register.ts';
import type { RegisterValue } from '../../src/models/register.ts';
import { configBytes } from '../../src/search/config-set.ts';
import { endSearch, runSearch, searchBytes, startSearch } from '../../src/search/search.ts';
import type { Search } from '../../src/search/search.ts';
import { buildTimeline } from '../../src/timeline.ts';

type Operations = Operation<CasRegisterInput, CasRegisterOutput>[];
type CasSearch = Search<RegisterValue, CasRegisterInput, CasRegisterOutput>;

/**
 * Builds a history in which clients write continuously and a final read returns an unwritten value.
 */
function buildWriteHistory(clients: number, pending: number): Operations {
  const operations: Operations = [];
  for (let i = 0; i < 40 * clients; i++) {
    const process = i % clients;
    const input = { kind: 'write', value: i } as const;
    operations.push({ process, input, output: null, call: i, return: i + clients - 0.5 });
  }
  for (let p = 0; p < pending; p++) {
    const input = { kind: 'cas', from: p, to: p + 1 } as const;
    operations.push({ process: clients + p, input, call: 0, return: null });
  }
  const end = 100 * clients;
  operations.push({ process: 0, input: { kind: 'read' }, output: -1, call: end, return: end + 1 });
  return operations;
}

/** Omitting the model's optional hooks forces an exhaustive search. */
const { name, init, step } = casRegisterModel;

function startWriteSearch(clients: number, pending: number): CasSearch {
  const operations = buildWriteHistory(clients, pending);
  const model = { name, init, step };
  const timeline = buildTimeline(model, operations);
  const [partition] = timeline.partitions;
  if (partition === undefined) throw new Error('the history has no partition');
  return startSearch(model, operations, timeline, partition);
}

describe('memory per search configuration', { tags: 'slow' }, () => {
  it.each([
    [12, 0],
    [12, 5],
    [30, 0],
    [30, 10],
    [60, 30],
  ])('stays within the bound for %i clients and %i pending operations', (clients, pending) => {
    const search = startWriteSearch(clients, pending);
    const maxBytes = 8 * (2 + Math.ceil((clients + pending) / 32));
    for (let goal = 10_000; goal <= 25_000; goal += 2_500) {
      expect(runSearch(search, goal)).toBe('paused');
      const { dead } = search.memory;
      expect(dead.size).toBeGreaterThan(goal / 2);
      expect(dead.table.byteLength / dead.size).toBeLessThanOrEqual(maxBytes);
      expect(configBytes(dead, 0)).toBe(dead.capacity * dead.width * 4);
      expect(searchBytes(search, 0)).toBeGreaterThanOrEqual(dead.table.byteLength);
    }
  });
});

it('the memory usage of a search does not depend on earlier searches', () => {
  const [small, large] = [startWriteSearch(2, 0), startWriteSearch(12, 5)];
  const initialBytes = searchBytes(small, 0);
  runSearch(large, 5_000);
  endSearch(small);
  endSearch(large);
  const next = startWriteSearch(2, 0);
  expect(searchBytes(next, 0)).toBe(initialBytes);
  endSearch(next);
});

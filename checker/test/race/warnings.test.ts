/** Tests the warnings and errors for searches that have little or no chance of finding a race. */

import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { RaceOptions } from '../../src/race/index.ts';

const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
afterEach(() => warn.mockClear());

class Counter {
  #count = 0;
  async add(): Promise<number> {
    return ++this.#count;
  }
}

const shortSearch = { calls: { add: [] }, runs: 20, keep: false } as const;

it('warns about an object without slow() dependencies unless inMemory is set', async () => {
  await race({ object: () => new Counter(), ...shortSearch });
  expect(warn).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining('used no `slow()` dependency'),
  );
  await race({ object: () => new Counter(), inMemory: true, ...shortSearch });
  expect(warn).toHaveBeenCalledOnce();
});

it('does not warn about an object that uses a dependency or a timer', async () => {
  await race({ object: (slow) => slow(new Counter()), ...shortSearch });
  const delayed = { add: () => new Promise<number>((resolve) => setTimeout(resolve, 5, 1)) };
  await race({ object: () => delayed, ...shortSearch });
  expect(warn).not.toHaveBeenCalled();
});

it('warns when too many calls overlap to be checked', { tags: 'slow' }, async () => {
  class Table {
    readonly #rows = new Map<string, string>();
    async get(key: string): Promise<string | null> {
      return this.#rows.get(key) ?? null;
    }
    async put(key: string, value: string): Promise<void> {
      this.#rows.set(key, value);
    }
  }
  const key = fc.constantFrom('x', 'y');
  await race({
    object: (slow) => slow(new Table()),
    calls: { get: [key], put: [key, fc.constantFrom('1', '2')] },
    clients: 25,
    seed: 5,
    runs: 3,
    allowInconclusive: true,
    keep: false,
  });
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('Reduce `clients`'));
});

it('calls a search partial when the default time limit allows only a few runs', async () => {
  let now = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => (now += 50));
  const { runs: _, ...timeLimited } = shortSearch;
  const { unchecked } = await race({ object: (slow) => slow(new Counter()), ...timeLimited });
  clock.mockRestore();
  expect(unchecked).toContainEqual({
    code: 'few-runs',
    message: expect.stringMatching(/allowed only \d\d runs/),
  });
});

it('rejects a replay string that calls an unknown method', async () => {
  const object = (): Counter => new Counter();
  const replay = '[["sub"]] @ A1';
  await expect(race({ object, ...shortSearch, replay })).rejects.toThrow(
    'replay calls sub, which is not',
  );
});

it('rejects an unknown fault name', async () => {
  const fails = ['lots'] as unknown as true;
  const object: RaceOptions<Counter>['object'] = (slow) => slow(new Counter(), { fails });
  await expect(race({ object, ...shortSearch })).rejects.toThrow(
    'unknown fault lots. Valid faults: refused, lost',
  );
});

it.each([
  ['no methods', {}, {}, '`calls` must list at least one method'],
  ['an unknown method', { sub: [] }, {}, '`object` has no method sub'],
  ['a value instead of an arbitrary', { add: ['x'] }, {}, '`calls.add` must be a list'],
  ['zero clients', { add: [] }, { clients: 0 }, '`clients` must be an integer from 1 to 25'],
  ['a run count of NaN', { add: [] }, { runs: Number.NaN }, '`runs` must be a non-negative number'],
])('rejects options with %s', async (_, calls, options, message) => {
  const invalidOptions = {
    object: () => new Counter(),
    ...shortSearch,
    calls,
    ...options,
  } as unknown;
  await expect(race(invalidOptions as RaceOptions<Counter>)).rejects.toThrow(message);
});

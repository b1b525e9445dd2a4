/** Tests the open questions and the errors of searches that have little or no chance of finding a race. */

import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { InconclusiveError, RaceOptions, Slow } from '../../src/race/index.ts';
import { SHORT_SEARCH, Counter as Store, racyIncrement } from './counter.ts';
import { messageOf } from './message-of.ts';

class Counter {
  #count = 0;
  async add(): Promise<number> {
    return ++this.#count;
  }
}

const shortSearch = { calls: { add: [] }, runs: 20, keep: false } as const;

const PASSED = 'nothing was found';

const search = (options: object) => race({ ...SHORT_SEARCH, object: () => ({}), ...options });

const questionsOf = (options: object) =>
  search(options).then(
    () => [],
    ({ unchecked }: InconclusiveError) =>
      unchecked.flatMap(({ code, effect }) => (effect === 'question' ? code : [])),
  );

describe('a test that scheduled nothing', () => {
  const options = { ...shortSearch, object: () => new Counter() };

  it('is undecided until it sets `inMemory`', async () => {
    expect(await messageOf(search(options))).toMatch(/^race: inconclusive: .*slow.*inMemory: true/);
    expect(await questionsOf({ ...options, inMemory: true })).toEqual([]);
  });

  it('passes once it uses a dependency or a timer', async () => {
    const delayed = () => {
      const counter = new Counter();
      return { add: () => new Promise((go) => setTimeout(go, 5)).then(() => counter.add()) };
    };
    for (const object of [(slow: Slow) => slow(new Counter()), delayed])
      expect(await questionsOf({ ...options, object })).toEqual([]);
  });
});

describe.each([undefined, 'ok'])('a lost update behind the constant result %s', (result) => {
  const object = (slow: Slow) => {
    const store = slow(new Store());
    return { op: () => racyIncrement(store).then(() => result), read: () => store.get() };
  };

  it('is undecided, and the message gives both lines', async () => {
    const message = await messageOf(search({ object }));
    expect(message).toMatch(/^race: inconclusive: .*`then: { read: \[] }`.*constantResults: true/);
    expect(message).not.toContain('allowInconclusive');
  });

  it('fails with `then`, and passes with `constantResults`', async () => {
    expect(await messageOf(search({ object, then: { read: [] } }))).toMatch(/^not linearizable/);
    expect(await messageOf(search({ object, constantResults: true }))).toBe(PASSED);
  });
});

it('compares a constant result if equal calls send equal requests', async () => {
  const object = (slow: Slow) => {
    const store = slow(new Store());
    return { op: () => store.set(1).then(() => store.get()) };
  };
  expect(await questionsOf({ object })).toEqual([]);
});

it('lists all questions of a test at once', async () => {
  expect(await questionsOf({ object: () => ({ op() {} }) })).toEqual([
    'no-results',
    'no-dependency',
  ]);
});

describe('an invariant', () => {
  const object = (slow: Slow) => {
    const store = slow(new Store());
    return { op: () => racyIncrement(store) };
  };

  it('leaves the results compared, until `ignore` lists them', async () => {
    const options = { object, invariant: () => true };
    expect(await messageOf(search(options))).toMatch(/^not linearizable[^]*`ignore`/);
    expect(await messageOf(search({ ...options, ignore: ['op'] }))).toBe(PASSED);
  });

  it('alone can judge calls that complete only together', async () => {
    const meeting = () => {
      let release: (() => void) | undefined;
      return {
        op: () => new Promise<void>((go) => (release ? (release(), go()) : (release = go))),
      };
    };
    const options = { object: meeting, invariant: () => true, replay: '[["op"]] [["op"]]' };
    expect(await messageOf(search({ ...options, ignore: ['op'] }))).toBe(PASSED);
  });

  it('is not skipped because a call hangs even without concurrency', async () => {
    const stuck = () => ({ op: () => new Promise(() => undefined) });
    const options = { object: stuck, invariant: () => true, replay: '[["op"]]' };
    expect(await messageOf(search(options))).toContain('should return but never does');
  });

  it('receives results with their private fields', async () => {
    class Ticket {
      readonly #number = 1;
      get number(): number {
        return this.#number;
      }
    }
    const options = {
      object: () => ({ op: () => new Ticket() }),
      invariant: (_: unknown, calls: { result: Ticket }[]) =>
        calls.every(({ result }) => result.number === 1),
      inMemory: true,
    };
    expect(await messageOf(search(options))).toBe(PASSED);
  });
});

it('is undecided when too many calls overlap to be checked', { tags: 'slow' }, async () => {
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
  const result = race({
    object: (slow) => slow(new Table()),
    calls: { get: [key], put: [key, fc.constantFrom('1', '2')] },
    clients: 25,
    seed: 5,
    runs: 3,
    keep: false,
  });
  await expect(result).rejects.toThrow(/^race: inconclusive.*Reduce `clients`/);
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

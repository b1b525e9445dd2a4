/** Tests the options and failure reports of `race`. */

import { mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { kvModel } from '../../src/index.ts';
import { RaceError, race } from '../../src/race/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { CachedStore, CarefulStore, raceOf } from '../../examples/races/cache.ts';
import { CachedStore as Plain } from '../example/cached-store.ts';
import { messageOf } from './message-of.ts';

const keep = false;
const key = fc.constantFrom('x', 'y');
const value = fc.constantFrom('1', '2');

class Table {
  rows = new Map<string, string>();
  async get(key: string): Promise<string | null> {
    return this.rows.get(key) ?? null;
  }
  async put(key: string, value: string): Promise<void> {
    this.rows.set(key, value);
  }
}

const REPLAY_STRING = '[["get","y"],["get","y"]] [["put","y","2"]] @ A1:db.get=';

describe('race failures', () => {
  it('prints a headline, a sequence diagram and a replay string', async () => {
    expect(await messageOf(raceOf(CachedStore, { replay: REPLAY_STRING, keep }))).toBe(
      `not linearizable: client A's get("y") returns null although put("y", "2") had already completed. Expected "2", but got null.

  A                      B
  get("y")
  │ db.get("y")
  │                      put("y", "2")
  │                      │ db.put("y", "2")
  │                      │ db.put("y", "2") ⇒ undefined
  │                      └ undefined
  │ db.get("y") ⇒ null
  └ null
  get("y")
  └ null

To reproduce, add  replay: '${REPLAY_STRING}'  to this test`,
    );
  });

  it('prints the same failure every time for the same seed', { tags: 'slow' }, async () => {
    const texts = new Set<string>();
    for (let time = 0; time < 2; time++)
      texts.add(await messageOf(raceOf(CachedStore, { seed: 5, runs: 30, keep })));
    expect([...texts]).toHaveLength(1);
    expect([...texts][0]).toContain('not linearizable');
  });

  it('saves a failure and replays it first, even after the code has changed', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'race-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const saveOptions = { keep: directory, name: 'The cache: "x"/y' };
    const first = await messageOf(raceOf(CachedStore, { ...saveOptions, seed: 1, runs: 100 }));
    expect(first).toContain(
      `or commit the saved failure: ${join(directory, 'the-cache-x-y.json')}`,
    );
    expect(readdirSync(directory)).toEqual(['the-cache-x-y.json']);
    const content: unknown = JSON.parse(
      readFileSync(join(directory, 'the-cache-x-y.json'), 'utf8'),
    );
    expect(content).toMatchObject({ format: 'porcupine-ts/race@2', name: 'The cache: "x"/y' });
    class StoreWithExtraRead extends CachedStore {
      override async get(key: string): Promise<string | null> {
        await this.table.get('settings');
        return super.get(key);
      }
    }
    const replay = await messageOf(raceOf(StoreWithExtraRead, { ...saveOptions, runs: 0 }));
    expect(replay).toContain('not linearizable');
    expect(await raceOf(CarefulStore, { ...saveOptions, runs: 0 })).toEqual({
      runs: 0,
      complete: false,
    });
  });

  it('replaces neither the saved failure of a test with a similar name nor another file', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'race-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const fail = (name: string): Promise<string> =>
      messageOf(raceOf(CachedStore, { keep: directory, name, seed: 1, runs: 30 }));
    writeFileSync(join(directory, 'mine.json'), '{ "name": "my data" }');
    expect(await fail('mine')).toContain('is not in the porcupine-ts/race@2 format');
    for (const name of ['a < b', 'a > b', 'a > b']) await fail(name);
    const names = readdirSync(directory).map<string>(
      (file) => JSON.parse(readFileSync(join(directory, file), 'utf8')).name,
    );
    expect(names.sort()).toEqual(['a < b', 'a > b', 'my data']);
  });

  it('rejects a malformed `replay` string', async () => {
    expect(await messageOf(raceOf(CachedStore, { replay: '[["get","y"' }))).toContain(
      'race: `replay` must be a replay string printed by a failure',
    );
  });
});

describe('generated arguments', { tags: 'slow' }, () => {
  it.each([
    ['unconstrained strings', () => fc.string()],
    ['mapped arbitraries', () => fc.nat().map((id) => `user ${id}`)],
  ])('makes calls collide on the same key when keys are %s', async (_, keyArbitrary) => {
    const calls = { get: [keyArbitrary()], put: [keyArbitrary(), fc.string()] } as const;
    const text = await messageOf(raceOf(CachedStore, { calls, seed: 1, runs: 100, keep }));
    expect(text).toMatch(/get\("(user \d)?"\) returns null although put/);
  });
});

describe('expected behavior', () => {
  it('checks results against a built-in model', async () => {
    const runRace = (Store: typeof Plain): Promise<unknown> =>
      race({
        object: (slow) => new Store(slow(new Table())),
        calls: { get: [key], put: [key, value] },
        model: kvModel,
        input: ([method, key, value]) =>
          method === 'put' ? { kind: 'put', key, value } : { kind: 'get', key },
        seed: 1,
        runs: 100,
        keep,
      });
    expect(await messageOf(runRace(Plain))).toContain('not linearizable');
  });

  it('rejects using an object as its own model if it depends on time or randomness', async () => {
    class Ticket {
      async next(): Promise<string> {
        return crypto.randomUUID();
      }
    }
    const randomSearch = race({
      object: () => new Ticket(),
      calls: { next: [] },
      seed: 1,
      runs: 100,
      keep,
    });
    expect(await messageOf(randomSearch)).toContain(
      'depending on random values. Specify the expected behavior',
    );
    class Offer {
      readonly until = Date.now() + 1000;
      async isOpen(): Promise<boolean> {
        return Date.now() < this.until;
      }
    }
    const timedSearch = race({
      object: () => new Offer(),
      calls: { isOpen: [] },
      seed: 1,
      runs: 100,
      keep,
    });
    expect(await messageOf(timedSearch)).toContain('depending on the time');
  });

  it(
    'mayRefuse allows a rejection from concurrent calls but not from the final call',
    { tags: 'slow' },
    async () => {
      class TryLock {
        #free = true;
        readonly #leaks: boolean;
        readonly #table: Table;
        constructor(table: Table, leaks: boolean) {
          this.#table = table;
          this.#leaks = leaks;
        }
        async pass(): Promise<string> {
          if (!this.#free) {
            await this.#table.get('reason');
            if (this.#leaks) this.#free = false;
            return 'busy';
          }
          this.#free = false;
          await this.#table.get('way');
          this.#free = true;
          return 'through';
        }
      }
      const runRace = (leaks: boolean): Promise<unknown> =>
        race({
          object: (slow) => new TryLock(slow(new Table()), leaks),
          calls: { pass: [] },
          then: { pass: [] },
          mayRefuse: (result) => result === 'busy',
          seed: 1,
          runs: 300,
          keep,
        });
      expect(await messageOf(runRace(false))).toBe('nothing was found');
      expect(await messageOf(runRace(true))).toContain('the final client\'s pass() returns "busy"');
    },
  );
});

describe('dependencies', () => {
  it('delays notifications that a dependency sends through a callback', async () => {
    class Channel {
      readonly #listeners: ((text: string) => void)[] = [];
      readonly log: string[] = [];
      on(listener: (text: string) => void): void {
        this.#listeners.push(listener);
      }
      async publish(text: string): Promise<void> {
        for (const listener of this.#listeners) listener(text);
      }
    }
    class Board {
      readonly #channel: Channel;
      #latest = '';
      constructor(channel: Channel) {
        this.#channel = channel;
        channel.on((text) => (this.#latest = text));
      }
      async write(text: string): Promise<void> {
        await this.#channel.publish(text);
      }
      async read(): Promise<string> {
        return this.#latest;
      }
    }
    const text = await messageOf(
      race({
        object: (slow) => new Board(slow(new Channel(), 'channel')),
        calls: { write: [value], read: [] },
        seed: 1,
        runs: 100,
        keep,
      }),
    );
    expect(text).toContain('not linearizable');
    expect(text).toMatch(/channel\.on ⇒ "\d" is still in flight/);
  });

  it('inOrder prevents races that need reordered requests', { tags: 'slow' }, async () => {
    class Steps {
      readonly #table: Table;
      constructor(table: Table) {
        this.#table = table;
      }
      async set(value: string): Promise<void> {
        await Promise.all([this.#table.put('a', value), this.#table.put('b', value)]);
      }
      async isWhole(): Promise<boolean> {
        const [a, b] = await Promise.all([this.#table.get('a'), this.#table.get('b')]);
        return a === b;
      }
    }
    const runRace = (inOrder: boolean): Promise<unknown> =>
      race({
        object: (slow) => new Steps(slow(new Table(), { inOrder })),
        calls: { set: [value], isWhole: [] },
        seed: 1,
        runs: 100,
        keep,
      });
    expect(await messageOf(runRace(false))).toContain('isWhole() returns false');
    expect(await messageOf(runRace(true))).toBe('nothing was found');
  });

  it(
    'treats a call hit by a fault as indeterminate, but detects a partial update',
    { tags: 'slow' },
    async () => {
      class Pair {
        readonly #table: Table;
        constructor(table: Table) {
          this.#table = table;
        }
        async set(value: string): Promise<void> {
          await this.#table.put('a', value);
          await this.#table.put('b', value);
        }
        async isWhole(): Promise<boolean> {
          return (await this.#table.get('a')) === (await this.#table.get('b'));
        }
        async one(value: string): Promise<void> {
          await this.#table.put('a', value);
        }
        async read(): Promise<string | null> {
          return this.#table.get('a');
        }
      }
      const object = (slow: Slow): Pair => new Pair(slow(new Table(), { fails: true }));
      const singleClient = { clients: 1, seed: 1, runs: 300, keep } as const;
      expect(
        await messageOf(race({ object, calls: { one: [value], read: [] }, ...singleClient })),
      ).toBe('nothing was found');
      const partialUpdate = await messageOf(
        race({ object, calls: { set: [value], isWhole: [] }, ...singleClient }),
      );
      expect(partialUpdate).toContain('isWhole() returns false');
      expect(partialUpdate).toContain('may or may not have taken effect');
    },
  );

  it('reports unwrapped file I/O with its source location', async () => {
    class Settings {
      read(): Promise<string> {
        return readFile(new URL(import.meta.url), 'utf8');
      }
    }
    const text = await messageOf(
      race({ object: () => new Settings(), calls: { read: [] }, seed: 1, runs: 100, keep }),
    );
    expect(text).toMatch(/does real I\/O \(FS\w+, at .*race\.test\.ts/);
  });
});

describe('errors', () => {
  it('reports an unhandled rejection as a failure of its run', async () => {
    class Log {
      readonly #table: Table;
      constructor(table: Table) {
        this.#table = table;
      }
      async add(line: string): Promise<void> {
        void this.#table.put(line, line).then(() => {
          if (line === '2') throw new Error('disk full');
        });
      }
    }
    const object = (slow: <T extends object>(target: T) => T): Log => new Log(slow(new Table()));
    const text = await messageOf(
      race({ object, calls: { add: [value] }, seed: 1, runs: 100, keep }),
    );
    expect(text).toContain('uncaught error: Error: disk full');
  });

  it('reports a non-reproducible failure when runs share state', async () => {
    let shared = 0;
    const object = (): { next(): Promise<number> } => ({ next: async () => ++shared });
    expect(
      await messageOf(race({ object, calls: { next: [] }, seed: 1, runs: 100, keep })),
    ).toContain('non-reproducible failure');
  });
});

describe('exhaustive search', () => {
  const put = ['put', 'x', '1'] as const;
  const get = ['get', 'x'] as const;

  it('explores every interleaving of the listed calls', { tags: 'slow' }, async () => {
    const exhaustive = [
      [put, get],
      [get, get],
    ];
    const { runs, complete } = await raceOf(CarefulStore, { exhaustive, keep });
    expect(complete).toBe(true);
    expect(runs).toBeLessThan(300);
    await expect(raceOf(CachedStore, { exhaustive, keep })).rejects.toThrow(RaceError);
  });

  it('fails if `runs` is too low to explore every interleaving', async () => {
    const exhaustive = [
      [put, get],
      [get, get],
    ];
    await expect(raceOf(CarefulStore, { exhaustive, runs: 50, keep })).rejects.toThrow(
      'the exhaustive search is incomplete',
    );
  });
});

describe('virtual time', () => {
  it(
    'leaves timers outside the search on real time and restores the globals',
    { tags: 'slow' },
    async () => {
      const before = { setTimeout, Date };
      const racing = raceOf(CarefulStore, { seed: 1, runs: 200, keep });
      const startMs = performance.now();
      await new Promise((resolve) => setTimeout(resolve, 5));
      expect(performance.now() - startMs).toBeGreaterThan(3);
      await racing;
      expect({ setTimeout, Date }).toEqual(before);
      expect(setTimeout).toBe(before.setTimeout);
    },
  );

  it("finds a race while vitest's fake timers are active", async () => {
    vi.useFakeTimers();
    try {
      expect(await messageOf(raceOf(CachedStore, { seed: 1, runs: 100, keep }))).toContain(
        'not linearizable',
      );
    } finally {
      vi.useRealTimers();
    }
  });

  it('concurrent searches do not interfere with each other', { tags: 'slow' }, async () => {
    const races = [1, 2, 3].map((seed) => messageOf(raceOf(CachedStore, { seed, runs: 30, keep })));
    for (const text of await Promise.all(races)) expect(text).toContain('not linearizable');
  });
});

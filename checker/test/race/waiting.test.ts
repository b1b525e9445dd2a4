/** Tests `race` on objects that use timers, busy-wait on the clock or poll for locks. */

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { messageOf } from './message-of.ts';

const keep = false;
const letter = fc.constantFrom('a', 'b');

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

describe('background work', () => {
  class Disk {
    #text = '';
    async write(text: string): Promise<void> {
      this.#text = text;
    }
    async read(): Promise<string> {
      return this.#text;
    }
  }
  /** Debounces writes. Two writes can be in flight at once and arrive out of order. */
  class Saver {
    readonly #disk: Disk;
    #timer: NodeJS.Timeout | undefined;
    constructor(disk: Disk) {
      this.#disk = disk;
    }
    edit(text: string): void {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.write(text), 100);
    }
    stored(): Promise<string> {
      return this.#disk.read();
    }
    protected write(text: string): Promise<void> {
      return this.#disk.write(text);
    }
  }
  /** Fixes the race by serializing the writes. */
  class SerializedSaver extends Saver {
    #last: Promise<void> = Promise.resolve();
    protected override write(text: string): Promise<void> {
      return (this.#last = this.#last.then(() => super.write(text)));
    }
  }
  const options = { seed: 1, runs: 200, keep } as const;
  const raceSaver = (Subject: typeof Saver): Promise<string> =>
    messageOf(
      race({
        object: (slow) => new Subject(slow(new Disk(), 'disk')),
        calls: { edit: [letter] },
        then: { stored: [] },
        ...options,
      }),
    );

  it(
    'finds a race between background writes after all calls have returned',
    { tags: 'slow' },
    async () => {
      expect(await raceSaver(Saver)).toMatch(
        /^not linearizable: the final client's stored\(\) returns/,
      );
      expect(await raceSaver(SerializedSaver)).toBe('nothing was found');
    },
  );

  it('requires a model when background work makes results depend on time', async () => {
    const search = race({
      object: (slow) => new SerializedSaver(slow(new Disk(), 'disk')),
      calls: { edit: [letter], stored: [] },
      ...options,
    });
    expect(await messageOf(search)).toMatch(
      /its own model.* depending on the time\. Specify the expected behavior/,
    );
  });
});

describe('timers', { tags: 'slow' }, () => {
  class Disk {
    #text = '';
    async write(text: string): Promise<void> {
      this.#text = text;
    }
    async read(): Promise<string> {
      return this.#text;
    }
  }
  /** Debounces writes, and flushes a pending write before each read. */
  class Saver {
    readonly #disk: Disk;
    #timer: NodeJS.Timeout | undefined;
    #text: string | null = null;
    constructor(disk: Disk) {
      this.#disk = disk;
    }
    save(text: string): void {
      this.#text = text;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => void this.#flush(), 100);
    }
    async read(): Promise<string> {
      await this.#flush();
      return this.#disk.read();
    }
    async #flush(): Promise<void> {
      clearTimeout(this.#timer);
      const text = this.#text;
      this.#text = null;
      if (text !== null) await this.#disk.write(text);
    }
  }

  it('replays failures that involve a cleared timer', async () => {
    for (let seed = 0; seed < 2; seed++) {
      const text = await messageOf(
        race({
          object: (slow) => new Saver(slow(new Disk(), 'disk')),
          calls: { save: [letter], read: [] },
          seed: seed * 1000,
          runs: 100,
          keep,
        }),
      );
      expect(text).toMatch(/^not linearizable/);
    }
  });
});

describe('the virtual clock', () => {
  it('advances time during a busy-wait on Date.now()', async () => {
    const object = () => ({
      async rest(): Promise<string> {
        const until = Date.now() + 50;
        while (Date.now() < until);
        return 'rested';
      },
    });
    expect(
      await messageOf(
        race({ object, calls: { rest: [] }, constantResults: true, inMemory: true, runs: 5, keep }),
      ),
    ).toBe('nothing was found');
  });
});

describe('polling for locks', () => {
  class Locks {
    readonly #taken = new Set<string>();
    async take(name: string): Promise<boolean> {
      if (this.#taken.has(name)) return false;
      this.#taken.add(name);
      return true;
    }
    async free(name: string): Promise<void> {
      this.#taken.delete(name);
    }
  }
  class Accounts {
    readonly #locks: Locks;
    readonly #isSorted: boolean;
    constructor(locks: Locks, isSorted: boolean) {
      this.#locks = locks;
      this.#isSorted = isSorted;
    }
    async move(from: string, to: string): Promise<string> {
      if (from === to) return 'nothing to do';
      const names = this.#isSorted ? [from, to].sort() : [from, to];
      for (const name of names) while (!(await this.#locks.take(name))) await sleep(50);
      for (const name of names) await this.#locks.free(name);
      return 'moved';
    }
  }
  const runRace = (isSorted: boolean, runs: number): Promise<string> =>
    messageOf(
      race({
        object: (slow) => new Accounts(slow(new Locks(), 'locks'), isSorted),
        calls: { move: [letter, letter] },
        seed: 1,
        runs,
        keep,
      }),
    );

  it('reports a livelock with a truncated diagram', { tags: 'slow' }, async () => {
    const text = await runRace(false, 20);
    expect(text).toContain('should return but never does: it was still running at the step limit');
    expect(text.match(/⋮ keeps running/g)).toHaveLength(2);
    expect(text.split('\n').length).toBeLessThan(40);
  });

  it('passes when all clients acquire locks in the same order', { tags: 'slow' }, async () => {
    expect(await runRace(true, 200)).toBe('nothing was found');
  });

  it('does not starve the lock holder while another client polls without pausing', async () => {
    const object = (slow: Slow) => {
      const locks = slow(new Locks(), 'locks');
      return {
        async work(): Promise<string> {
          while (!(await locks.take('a')));
          await locks.free('a');
          return 'done';
        },
      };
    };
    // This schedule delays the release for as long as fairness allows.
    const replay = '[["work"]] [["work"]] @ A1:locks.free?';
    const search = race({ object, calls: { work: [] }, replay, keep });
    expect(await messageOf(search)).toBe('nothing was found');
  });
});

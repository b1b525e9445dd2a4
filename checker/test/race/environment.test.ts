/** Tests the simulated environment: copied arguments, seeded randomness and duplicated requests. */
// @module-tag conformance

import crypto from 'node:crypto';
import { expect, it } from 'vitest';
import { race } from '../../src/race/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { messageOf } from './message-of.ts';

const seeded = { seed: 1, runs: 1000, keep: false } as const;

interface Tally {
  count: number;
}

class Table {
  #row: Tally = { count: 0 };
  async load(): Promise<Tally> {
    return this.#row;
  }
  async save(row: Tally): Promise<void> {
    this.#row = row;
  }
  async add(): Promise<void> {
    this.#row = { count: this.#row.count + 1 };
  }
}

it(
  'copies arguments when a request is sent, so an older copy can overwrite a newer one',
  { tags: 'slow' },
  async () => {
    const object = (slow: Slow) => {
      const table = slow(new Table());
      const tally: Tally = { count: 0 };
      return {
        async add(): Promise<void> {
          tally.count++;
          await table.save(tally);
        },
        saved: async (): Promise<number> => (await table.load()).count,
      };
    };
    const text = await messageOf(
      race({ object, calls: { add: [] }, then: { saved: [] }, ...seeded }),
    );
    expect(text).toContain("the final client's saved() returns 1");
  },
);

it('Math.random and crypto return the same values for the same seed', async () => {
  const randomValues: unknown[] = [];
  const roll = async (): Promise<void> => {
    randomValues.push(Math.random(), crypto.randomUUID(), globalThis.crypto.randomUUID());
    randomValues.push(crypto.randomInt(1000), crypto.randomBytes(4).toString('hex'));
    randomValues.push(...crypto.getRandomValues(new Uint8Array(2)));
  };
  const runRace = async (): Promise<readonly unknown[]> => {
    await race({
      object: () => ({ roll }),
      calls: { roll: [] },
      constantResults: true,
      inMemory: true,
      ...seeded,
      runs: 3,
    });
    return randomValues.splice(0);
  };
  const first = await runRace();
  expect(first.length).toBeGreaterThan(7);
  expect(await runRace()).toEqual(first);
});

it('executes a request twice only if the `twice` fault is enabled', { tags: 'slow' }, async () => {
  const runRace = (fails: boolean): Promise<string> => {
    const object = (slow: Slow) => {
      const table = slow(new Table(), { fails: fails ? ['twice'] : false });
      return { add: () => table.add(), count: async () => (await table.load()).count };
    };
    return messageOf(race({ object, calls: { add: [], count: [] }, ...seeded, runs: 300 }));
  };
  expect(await runRace(false)).toBe('nothing was found');
  expect(await runRace(true)).toMatch(/db\.add\(\), executed twice/);
});

it('crypto.randomFillSync fills the requested range of an ArrayBuffer or a typed array', async () => {
  const buffer = new ArrayBuffer(16);
  const integers = new Uint32Array(4);
  const fill = (): boolean => {
    Reflect.apply(crypto.randomFillSync, crypto, [buffer, 4, 8]);
    crypto.randomFillSync(integers, 1, 2);
    return true;
  };
  await race({
    object: () => ({ fill }),
    calls: { fill: [] },
    replay: '[["fill"]]',
    inMemory: true,
  });
  expect(Array.from(new Uint32Array(buffer), Boolean)).toEqual([false, true, true, false]);
  expect(Array.from(integers, Boolean)).toEqual([false, true, true, false]);
});

it('crypto.randomFill gives the same bytes in each replay', async () => {
  const replay = async (): Promise<string> => {
    const bytes = Buffer.alloc(8);
    const fill = () => new Promise((resolve) => crypto.randomFill(bytes, 2, () => resolve(true)));
    await race({
      object: () => ({ fill }),
      calls: { fill: [] },
      replay: '[["fill"]]',
      inMemory: true,
    });
    return bytes.toString('hex');
  };
  const first = await replay();
  expect(first).toMatch(/^0000.*[^0]/);
  expect(await replay()).toBe(first);
});

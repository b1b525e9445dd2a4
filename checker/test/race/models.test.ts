/**
 * Tests `race` with built-in models. Each service has a race if it reads and writes in separate
 * steps, and is correct if it updates atomically.
 */

// @module-tag sampled
// @module-tag slow

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bank, job, lease, semaphore, swapRegister } from '../../src/index.ts';
import { reentrantMutex } from '../../src/models/reentrant-mutex.ts';
import { race } from '../../src/race/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { runs } from '../../../test/support/runs.ts';
import { messageOf } from './message-of.ts';

const clientName = fc.constantFrom('a', 'b');
const searchOptions = { runs: runs(600), keep: false } as const;

/** A stored value that can be updated atomically or with a separate read and write. */
class Cell<T> {
  #value: T;
  constructor(value: T) {
    this.#value = value;
  }
  async read(): Promise<T> {
    return this.#value;
  }
  async write(value: T): Promise<void> {
    this.#value = value;
  }
  async change(update: (value: T) => T): Promise<T> {
    const before = this.#value;
    this.#value = update(before);
    return before;
  }
}

/** Updates a value and returns the previous value. */
type Change<T> = (update: (value: T) => T) => Promise<T>;

function createUpdater<T>(slow: Slow, initial: T, isAtomic: boolean): Change<T> {
  const cell = slow(new Cell(initial));
  if (isAtomic) return (update) => cell.change(update);
  return async (update) => {
    const before = await cell.read();
    await cell.write(update(before));
    return before;
  };
}

type Holder = { readonly owner: string; readonly times: number } | null;
type LeaseState = { readonly owner: string; readonly untilMs: number } | null;

const LEASE_MS = 5_000;
const isHeld = (current: LeaseState): boolean => current !== null && current.untilMs > Date.now();

/** Maps each model name to a race search on a matching service. */
const RACES = {
  bank(isAtomic) {
    const initial = { a: 10, b: 10 };
    const object = (slow: Slow) => {
      const change = createUpdater(slow, initial, isAtomic);
      return {
        balances: () => change((balances) => balances),
        move: async (from: 'a' | 'b', amount: number) => {
          const to = from === 'a' ? 'b' : 'a';
          const before = await change((balances) =>
            balances[from] < amount
              ? balances
              : { ...balances, [from]: balances[from] - amount, [to]: balances[to] + amount },
          );
          return before[from] >= amount;
        },
      };
    };
    return race({
      ...searchOptions,
      object,
      calls: { balances: [], move: [fc.constantFrom('a', 'b'), fc.constantFrom(1, 7)] },
      model: bank({ initial }),
      input(call) {
        if (call[0] === 'balances') return { kind: 'read' };
        const [, from, amount] = call;
        return { kind: 'transfer', from, to: from === 'a' ? 'b' : 'a', amount };
      },
    });
  },
  'reentrant-mutex'(isAtomic) {
    const object = (slow: Slow) => {
      const change = createUpdater<Holder>(slow, null, isAtomic);
      const isHeldBy = (holder: Holder, owner: string): boolean => holder?.owner === owner;
      return {
        acquire: async (owner: string) => {
          const before = await change((holder) =>
            holder === null || isHeldBy(holder, owner)
              ? { owner, times: (holder?.times ?? 0) + 1 }
              : holder,
          );
          return before === null || isHeldBy(before, owner);
        },
        release: async (owner: string) => {
          const before = await change((holder) =>
            holder === null || !isHeldBy(holder, owner)
              ? holder
              : holder.times === 1
                ? null
                : { owner, times: holder.times - 1 },
          );
          return isHeldBy(before, owner);
        },
      };
    };
    return race({
      ...searchOptions,
      object,
      calls: { acquire: [clientName], release: [clientName] },
      model: reentrantMutex,
      input: ([kind, owner]) => ({ kind, owner }),
    });
  },
  semaphore(isAtomic) {
    const object = (slow: Slow) => {
      const change = createUpdater(slow, 2, isAtomic);
      return {
        acquire: async () => (await change((free) => Math.max(0, free - 1))) > 0,
        release: async () => (await change((free) => Math.min(2, free + 1))) < 2,
      };
    };
    return race({
      ...searchOptions,
      object,
      calls: { acquire: [], release: [] },
      model: semaphore({ permits: 2 }),
      input: ([kind]) => ({ kind }),
    });
  },
  'swap-register'(isAtomic) {
    const object = (slow: Slow) => {
      const change = createUpdater<string | null>(slow, null, isAtomic);
      return { swap: (value: string) => change(() => value) };
    };
    return race({
      ...searchOptions,
      object,
      calls: { swap: [clientName] },
      model: swapRegister({ initial: null }),
      input: ([kind, value]) => ({ kind, value }),
    });
  },
  job(isAtomic) {
    const object = (slow: Slow) => {
      const change = createUpdater<string | null>(slow, null, isAtomic);
      return {
        claim: async (worker: string) => (await change((claimant) => claimant ?? worker)) === null,
        finish: async (worker: string) =>
          (await change((claimant) => (claimant === worker ? 'done' : claimant))) === worker,
      };
    };
    return race({
      ...searchOptions,
      object,
      calls: { claim: [clientName], finish: [clientName] },
      model: job,
      input: ([kind, worker]) => ({ kind, worker, job: 'mail' }),
    });
  },
  lease(isAtomic) {
    const object = (slow: Slow) => {
      const change = createUpdater<LeaseState>(slow, null, isAtomic);
      return {
        acquire: async (owner: string) => {
          let isAcquired = false;
          await change((current) => {
            isAcquired = !isHeld(current);
            return isAcquired ? { owner, untilMs: Date.now() + LEASE_MS } : current;
          });
          return isAcquired;
        },
      };
    };
    return race({
      ...searchOptions,
      object,
      calls: { acquire: [clientName] },
      model: lease,
      input: ([kind, owner], { atMs, answeredMs }) => {
        return { kind, owner, forMs: LEASE_MS, askedMs: atMs, answeredMs };
      },
    });
  },
} satisfies Record<string, (isAtomic: boolean) => ReturnType<typeof race>>;

describe.each(Object.entries(RACES))('%s', (_, raceOf) => {
  it('finds the race in a non-atomic read-modify-write', async () => {
    expect(await messageOf(raceOf(false))).toContain('not linearizable');
  });

  it('finds no race in an atomic update', async () => {
    expect(await raceOf(true)).toEqual({ runs: searchOptions.runs, complete: false });
  });
});

/** Tests dependencies wrapped with `{ real: true }`, which use real timers. */
// @module-tag conformance

import { Mutex } from 'async-mutex';
import { describe, expect, it } from 'vitest';
import type { Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement, sleep } from './counter.ts';

const real = { real: true };
const singleCall = {
  calls: { op: [] },
  reference: () => ({ op: () => 1 }),
  replay: '[["op"]]',
} as const;

describe('real dependencies', () => {
  it('does not fire a virtual timeout if the real response arrives within that time', async () => {
    const object = (slow: Slow) => {
      const query = slow(async () => sleep(600).then(() => 1), real);
      return { op: () => Promise.race([query(), sleep(60_000).then(() => 0)]) };
    };
    await expect(race({ ...singleCall, object })).resolves.toMatchObject({ runs: 1 });
  });

  it('waits for a real response that arrives through a callback', async () => {
    const object = (slow: Slow) => {
      const query = slow((done: (n: number) => void) => void setTimeout(done, 20, 1), real);
      return { op: () => new Promise<number>((resolve) => query(resolve)) };
    };
    await expect(race({ ...singleCall, object })).resolves.toMatchObject({ runs: 1 });
  });

  it('lets one real transaction block until another has finished', async () => {
    const object = (slow: Slow) => {
      const mutex = new Mutex();
      const store = new Counter();
      const transaction = slow(
        (body: typeof racyIncrement) => mutex.runExclusive(() => body(store)),
        real,
      );
      return { op: () => transaction(racyIncrement) };
    };
    const { evidence } = await race({ ...SHORT_SEARCH, runs: 6, object });
    expect(evidence?.completed).toBe(evidence?.calls);
  });

  it('reports a real call that is still blocked after `timeoutMs`', async () => {
    const object = (slow: Slow) => {
      const mutex = slow(new Mutex(), { real: true, timeoutMs: 30 });
      return { op: () => mutex.runExclusive(() => mutex.runExclusive(() => 1)) };
    };
    await expect(race({ ...singleCall, object })).rejects.toThrow('did not finish within 30 ms');
  });

  it('delivers a request that the last call did not await', async () => {
    const store = new Counter();
    const object = (slow: Slow) => ({
      op() {
        const client = slow(store, real);
        return client.get().then(() => {
          void client.set(7);
          return 1;
        });
      },
    });
    await race({ ...singleCall, object });
    expect(store.value).toBe(7);
  });
});

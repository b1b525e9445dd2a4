import { describe, expect, it } from 'vitest';
import type { RaceOptions } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { messageOf } from './message-of.ts';

type Counter = { add(): Promise<number>; flush(): Promise<unknown> };

const PASSED = 'nothing was found';

/** `flush` waits for the latest call. */
const counter =
  (flaw?: 'loses' | 'hangs'): RaceOptions<Counter>['object'] =>
  (slow) => {
    let count = 0;
    let active = 0;
    let latest: Promise<number> = Promise.resolve(0);
    const store = slow({ get: async () => count, add: async () => ++count });
    const add = async () => {
      if (++active > 1 && flaw === 'hangs') await new Promise(() => {});
      const result = flaw === 'loses' ? (await store.get()) + 1 : null;
      const added = await store.add();
      active--;
      return result ?? added;
    };
    return { add: () => (latest = add()), flush: () => latest.then(() => store.get()) };
  };

const search = (options: Pick<RaceOptions<Counter>, 'object' | 'close' | 'reset'>) =>
  messageOf(race({ calls: { add: [] }, seed: 1, runs: 10, keep: false, ...options }));

describe('`close` without services', () => {
  it.each([
    [undefined, PASSED],
    ['loses', 'not linearizable'],
  ] as const)('finishes for each object before the next `reset` (flaw: %s)', async (flaw, text) => {
    let log = '';
    const message = await search({
      reset: () => (log += 'reset '),
      object: (slow) => ((log += 'open '), counter(flaw)(slow)),
      close: (object) => object.flush().then(() => (log += 'close ')),
    });
    expect(message).toContain(text);
    expect(log).toMatch(/^(reset open close )+$/);
  });

  it('keeps the report of a hang for which it waits', async () => {
    const message = await search({ object: counter('hangs'), close: (object) => object.flush() });
    expect(message).toContain('should return but never does');
    expect(message).not.toContain('did not settle');
  });

  it('ends the test with its error', async () => {
    const close = () => Promise.reject(new Error('cannot close'));
    expect(await search({ object: counter(), close })).toBe('cannot close');
  });
});

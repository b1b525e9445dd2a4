// Tests network faults that target the messages of one replica, on real sockets.

import { afterEach, describe, expect, it } from 'vitest';
import { Pull, Push } from 'zeromq';
import { Links } from '../../../src/kvpaxos/testing/live/links.ts';

const cleanups: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}, 5000);

describe('links between replicas', () => {
  it('a drop fault limited to two messages drops only the next two messages to its target', async () => {
    const links = await Links.open(2, 7, null);
    const pull = new Pull({ linger: 0, receiveTimeout: 5000 });
    await pull.bind('tcp://127.0.0.1:*');
    links.setPorts(1, Number(/\d+$/.exec(pull.lastEndpoint ?? '')?.[0]), 0);
    const push = new Push({ linger: 0, immediate: true, reconnectInterval: 5 });
    push.connect(links.endpoint(0, 1));
    cleanups.push(
      () => links.close(),
      () => pull.close(),
      () => push.close(),
    );
    links.startNoise();
    const drop = { kind: 'drop', perMille: 1000, atMs: 0, forMs: 1000 } as const;
    const only = { target: 'old-leader', direction: 'in' } as const;
    // This fault has no effect, because the test sends nothing to r0.
    links.inject(0, { ...drop, only }, 0);
    links.inject(1, { ...drop, only, most: 2 }, 1);
    for (const text of ['a', 'b', 'c', 'd']) await push.send(text);
    expect(String((await pull.receive())[0])).toBe('c');
    expect(String((await pull.receive())[0])).toBe('d');
  });
});

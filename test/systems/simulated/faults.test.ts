// Observes each fault from inside a simulated node.

import { describe, expect, it } from 'vitest';
import type { Step } from './systems.ts';
import { agents, sharedAgents } from './systems.ts';

const runAgents = sharedAgents();

/** Each fault is active from 100 ms to 1,100 ms. */
const during = (kind: string, fields = {}) => ({
  faults: [{ kind, atMs: 100, forMs: 1000, target: 0, ...fields }],
});
const partition = (shape: object, connections: string) => ({
  faults: [{ kind: 'partition', atMs: 100, forMs: 1000, shape, connections }],
});
const linkFault = (kind: string, fields = {}) => ({
  faults: [{ kind, atMs: 100, forMs: 1000, perMille: 1000, ...fields }],
});
const ISOLATE = { kind: 'isolate', target: 0 };

describe('process and disk faults', () => {
  const steps: Step[] = [
    [0, 'pid'],
    [0, 'writeFiles'],
    [2000, 'pid'],
    [0, 'intactBytes'],
  ];

  it('a crash starts a new process and keeps unsynced writes', async () => {
    const [before, , after, bytes] = (await runAgents(steps, during('crash'))).results;
    expect(after).toBeGreaterThan(before);
    expect(bytes).toEqual([4096, 4096]);
  });

  it('a power loss keeps synced writes, and keeps, loses or tears the others', async () => {
    const unsynced = new Set();
    for (let seed = 0; seed < 20; seed++) {
      const [synced, bytes] = (
        await runAgents<[number, number]>(steps, { ...during('tear'), seed })
      ).results[3];
      expect(synced).toBe(4096);
      unsynced.add(bytes === 0 ? 'lost' : bytes === 4096 ? 'kept' : 'torn');
    }
    expect(unsynced).toEqual(new Set(['kept', 'lost', 'torn']));
  });

  it('a wipe empties the directory', async () => {
    expect((await runAgents(steps, during('wipe'))).results[3]).toEqual([]);
  });

  it('a full disk rejects writes until the fault ends', async () => {
    const { results } = await runAgents(
      [
        [200, 'writeFiles'],
        [0, 'writeFiles', 1],
        [1000, 'writeFiles'],
      ],
      during('disk-full'),
    );
    expect(results).toEqual(['ENOSPC', null, null]);
  });

  it.each(['write', 'fsync'])('an I/O error fails each %s until the fault ends', async (call) => {
    const steps: Step[] = [
      [200, 'writeFiles'],
      [1000, 'writeFiles'],
    ];
    expect((await runAgents(steps, during('io-error', { call }))).results).toEqual(['EIO', null]);
  });

  it('a node that restarts during a pause stays paused', async () => {
    const faults = [
      ...during('pause').faults,
      ...during('crash', { atMs: 200, forMs: 100 }).faults,
    ];
    const { results } = await runAgents(
      [
        [0, 'now'],
        [600, 'now'],
      ],
      { faults },
    );
    expect(results[1] - results[0]).toBeCloseTo(1100, -2);
  });

  it('an exception after a graceful restart is a crash', async () => {
    const { failures } = await runAgents(
      [
        [2000, 'throw'],
        [100, 'pid', 1],
      ],
      during('restart'),
    );
    expect(failures).toMatchObject([
      { kind: 'crash', detail: expect.stringContaining('n0 threw RangeError') },
    ]);
  });

  it('overlapping clock faults add up', async () => {
    const faults = [1000, 2000].flatMap((byMs) => during('clock', { byMs }).faults);
    const { results } = await runAgents(
      [
        [200, 'now'],
        [0, 'now', 1],
      ],
      { faults },
    );
    expect(results[0] - results[1]).toBeCloseTo(3000, -1.5);
  });

  it('a pause delays the requests and timers of one node', async () => {
    const { results } = await runAgents(
      [
        [0, 'now'],
        [200, 'now'],
        [0, 'ticks'],
        [0, 'ticks', 1],
      ],
      during('pause'),
    );
    expect(results[1] - results[0]).toBeCloseTo(1100, -2);
    expect(results[3] - results[2]).toBeGreaterThan(7);
  });

  it('a clock fault shifts the wall clock of one node', async () => {
    const { results } = await runAgents(
      [
        [200, 'now'],
        [0, 'now', 1],
        [1000, 'now'],
        [0, 'now', 1],
      ],
      during('clock', { byMs: 60_000 }),
    );
    expect(results[0] - results[1]).toBeCloseTo(60_000, -1.5);
    expect(results[2] - results[3]).toBeCloseTo(0, -1.5);
  });
});

describe('network faults', () => {
  const roundTrip = async (faults: object) =>
    (
      await runAgents(
        [
          [0, 'connect'],
          [200, 'roundTrip'],
        ],
        faults,
      )
    ).results[1];

  it('a round trip takes at most 2 ms without a fault', async () => {
    expect(await roundTrip({})).toBeLessThanOrEqual(2);
  });

  it('a partition holds TCP data until it heals', async () => {
    expect(await roundTrip(partition(ISOLATE, 'hold'))).toBeCloseTo(900, -2);
  });

  it('a partition can reset connections', async () => {
    expect(await roundTrip(partition(ISOLATE, 'reset'))).toBe('ECONNRESET');
  });

  it('a delay applies in each direction', async () => {
    expect(await roundTrip(linkFault('delay', { maxMs: 150, steady: true }))).toBeCloseTo(300, -1);
  });

  it('TCP retransmits a dropped packet', async () => {
    expect(await roundTrip(linkFault('drop', { most: 1 }))).toBeCloseTo(200, -1);
  });

  it('a link that drops every packet recovers soon after the fault', async () => {
    expect(await roundTrip(linkFault('drop'))).toBeCloseTo(1000, -2);
  });

  it('a one-way partition loses datagrams in one direction only', async () => {
    const steps: Step[] = [
      [200, 'sendDatagram'],
      [0, 'sendDatagram', 1],
      [2000, 'datagrams'],
      [0, 'datagrams', 1],
    ];
    const { results } = await runAgents(
      steps,
      partition({ kind: 'one-way', target: 0, direction: 'out' }, 'hold'),
    );
    expect(results.slice(2)).toEqual([['datagram'], []]);
  });

  it.each([true, false])(
    'splitsChunks: %s decides whether chunks are split, and no byte is lost',
    async (splitsChunks) => {
      const { results } = await runAgents<string[]>(
        [
          [0, 'connect'],
          [0, 'chunks'],
        ],
        { noise: { delayMsMax: 5 } },
        agents({ splitsChunks }),
      );
      const sizes = results[1].map(({ length }) => length);
      expect(results[1].join('')).toBe('0123456789'.repeat(100));
      expect([sizes.some((size) => size < 10), sizes.some((size) => size > 10)]).toEqual([
        splitsChunks,
        splitsChunks,
      ]);
    },
  );
});

describe('silent faults', () => {
  it.each([
    ['crash', {}, 'connect', [false, false]],
    ['silent-crash', {}, 'connect', [true, true]],
    ['power-loss', {}, 'connect', [true, true]],
    ['tear', { silent: true }, 'connect', [true, true]],
    ['silent-crash', {}, 'connect/5000', [true, false]],
  ])(
    'after %s %j, a peer that used %s sees an open connection: %j',
    async (kind, fields, connect, expected) => {
      const steps: Step[] = [
        [0, connect, 1],
        [2000, 'isOpen', 1],
        [60_000, 'isOpen', 1],
      ];
      expect((await runAgents(steps, during(kind, fields))).results.slice(1)).toEqual(expected);
    },
  );

  it('a slow reader makes a writer wait until the fault ends', async () => {
    const steps: Step[] = [
      [0, 'connect', 1],
      [200, 'drainMs', 1],
      [0, 'drainMs', 1],
    ];
    const [, blockedMs, freeMs] = (await runAgents(steps, during('slow-reader'))).results;
    expect(blockedMs).toBeGreaterThan(800);
    expect(freeMs).toBeLessThan(10);
  });
});

it('ZeroMQ drops a connection whose data outlasts tcpMaxRetransmitTimeout', async () => {
  const faults = [
    {
      kind: 'partition',
      shape: { kind: 'isolate', target: 1 },
      connections: 'hold',
      atMs: 200,
      forMs: 5000,
    },
  ];
  const { results } = await runAgents(
    [
      [0, 'pull', 1],
      [0, 'disconnectMs'],
    ],
    { faults },
  );
  expect(results[1]).toBeCloseTo(700, -1);
});

it('a reset during the TCP handshake refuses the connection', async () => {
  const faults = [
    ...partition({ kind: 'one-way', target: 0, direction: 'in' }, 'hold').faults,
    { kind: 'partition', atMs: 500, forMs: 100, shape: ISOLATE, connections: 'reset' },
  ];
  expect((await runAgents([[200, 'connect']], { faults })).results).toEqual(['ECONNREFUSED']);
});

// Tests the faults of whole ZeroMQ messages on a link of the proxy network, with real sockets.

import { describe, expect, it, onTestFinished } from 'vitest';
import { Pull, Push } from 'zeromq';
import { MessageFaults } from '../../../src/kvpaxos/testing/live/message-faults.ts';
import { ZmtpSplitter } from '../../../src/kvpaxos/testing/live/zmtp.ts';
import { claimPorts } from '../../../src/platform/ports.ts';
import { ProxyNetwork } from '../../../src/systems/real/proxy-network.ts';

const ALWAYS = { perMille: 1000, atMs: 0, forMs: 1000 };

/** Connects `caller` to replica 1. The network knows no process, so it cannot look up a caller. */
async function openLink(caller: number | null = 0) {
  const claimed = await claimPorts(5);
  const [, own, , , port = 0] = claimed.ports;
  const faults = new MessageFaults(7);
  const network = new ProxyNetwork(
    { size: 2, names: ['peer'], ports: claimed.ports.slice(0, 4), scenarioIndexOf: (id) => id },
    () => [],
    { links: [{ caller, node: 1, port, portName: 'peer', newPlanner: faults.newPlanner }] },
  );
  await network.open();
  const pull = new Pull({ linger: 0, receiveTimeout: 20_000 });
  await pull.bind(`tcp://127.0.0.1:${String(own)}`);
  const push = new Push({ linger: 0, immediate: true, reconnectInterval: 5 });
  push.connect(`tcp://127.0.0.1:${String(port)}`);
  onTestFinished(async () => {
    push.close();
    pull.close();
    await network.close();
    await claimed.release();
  });
  const send = async (...texts: string[]) => {
    for (const text of texts) await push.send(text);
  };
  const arrivals = async (count: number) => {
    const messages: string[] = [];
    while (messages.length < count) messages.push(String((await pull.receive())[0]));
    return messages;
  };
  return { network, faults, send, arrivals };
}

describe('a link between replicas', () => {
  it('forwards messages of different sizes in order', async () => {
    const { send, arrivals } = await openLink();
    const sent = [0, 1, 255, 256, 70_000].map((length) => 'a'.repeat(length));
    await send(...sent);
    expect(await arrivals(sent.length)).toStrictEqual(sent);
  });

  it('drops only the next two messages to the target of a fault with `most: 2`', async () => {
    const { faults, send, arrivals } = await openLink();
    const only = { target: 'old-leader', direction: 'in' } as const;
    // This fault has no effect, because the test sends nothing to r0.
    faults.begin({ kind: 'drop', ...ALWAYS, only }, 0);
    faults.begin({ kind: 'drop', ...ALWAYS, only, most: 2 }, 1);
    await send('a', 'b', 'c', 'd');
    expect(await arrivals(2)).toStrictEqual(['c', 'd']);
  });

  it('duplicates a message until the fault ends', async () => {
    const { faults, send, arrivals } = await openLink();
    const end = faults.begin({ kind: 'duplicate', ...ALWAYS, maxMs: 20 }, 0);
    await send('twice');
    expect(await arrivals(2)).toStrictEqual(['twice', 'twice']);
    end();
    await send('a');
    expect(await arrivals(1)).toStrictEqual(['a']);
    await send('b');
    expect(await arrivals(1)).toStrictEqual(['b']);
  });

  it('reorders messages and loses none', async () => {
    const { faults, send, arrivals } = await openLink();
    faults.begin({ kind: 'reorder', ...ALWAYS, maxMs: 300 }, 0);
    const sent = Array.from({ length: 50 }, (_, nth) => String(10 + nth));
    await send(...sent);
    const received = await arrivals(sent.length);
    expect(received).not.toStrictEqual(sent);
    expect(received.toSorted()).toStrictEqual(sent);
  });

  it('holds messages during a partition and delivers them when it heals', async () => {
    const { network, send, arrivals } = await openLink();
    await send('before');
    expect(await arrivals(1)).toStrictEqual(['before']);
    await network.prepareForFaults();
    await network.partition(0, { isCut: (from) => from === 0, resetsConnections: false });
    await send('during');
    const next = arrivals(1);
    const timeout = new Promise((resolve) => setTimeout(resolve, 50, 'nothing'));
    expect(await Promise.race([next, timeout])).toBe('nothing');
    network.heal(0);
    expect(await next).toStrictEqual(['during']);
  });
});

it('a link of the clients loses messages, but no partition cuts it', async () => {
  const { network, faults, send, arrivals } = await openLink(null);
  await network.partition(0, { isCut: () => true, resetsConnections: true });
  faults.begin({ kind: 'drop', ...ALWAYS, most: 1 }, 0);
  await send('a', 'b');
  expect(await arrivals(1)).toStrictEqual(['b']);
});

describe('ZmtpSplitter', () => {
  const greeting = Buffer.alloc(64, 1);
  const command = Buffer.from([4, 2, 9, 9]);
  const short = Buffer.from([0, 1, 7]);
  const long = Buffer.concat([Buffer.from([2, 0, 0, 0, 0, 0, 0, 1, 0]), Buffer.alloc(256, 5)]);
  const parts = Buffer.from([1, 1, 6, 0, 1, 7]);
  const stream = Buffer.concat([greeting, command, short, long, parts]);

  it.each([1, 3, 64, 1000])(
    'finds the message boundaries when the stream arrives in chunks of %i bytes',
    (size) => {
      const splitter = new ZmtpSplitter();
      const units = [];
      for (let offset = 0; offset < stream.length; offset += size) {
        units.push(...splitter.push(stream.subarray(offset, offset + size)));
      }
      const messages = units.filter(({ isMessage }) => isMessage).map(({ bytes }) => bytes);
      expect(messages).toStrictEqual([short, long, parts]);
      expect(Buffer.concat(units.map(({ bytes }) => bytes)).equals(stream)).toBe(true);
    },
  );
});

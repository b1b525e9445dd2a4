// Tests how a leader batches proposals for the spare follower, which it does not need for a quorum.
// Uses real sockets and a fake clock.

// @module-tag own-process

import { expect, it, onTestFinished, vi } from 'vitest';
import { newCounters } from '../../../src/kvpaxos/runtime/counters.ts';
import { PeerSockets } from '../../../src/kvpaxos/runtime/peer-sockets.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import { claimPorts } from '../../../src/platform/ports.ts';

const [LEADER, FAST, SPARE] = [replicaId(0), replicaId(1), replicaId(2)];
const ballot = { round: 1, replica: LEADER };
const STEP_MS = 5;

async function startThreePeers(heartbeatMs: number) {
  const reservation = await claimPorts(3);
  onTestFinished(() => reservation.release());
  const replicas = reservation.ports.map((port, id) => {
    const peer = `tcp://127.0.0.1:${String(port)}`;
    return { id, peer, client: peer };
  });
  const shared = { cluster: '00000000000000ab', dir: '', voters: [0, 1, 2], replicas };
  const start = async (replica: number) => {
    const counters = newCounters();
    /** Each received message, paired with the number of the frame that carried it. */
    const inbox: (readonly [PeerMessage, number])[] = [];
    const sockets = new PeerSockets({
      config: { ...shared, replica, settings: { heartbeatMs } },
      counters,
      logger: () => undefined,
      change: () => 1,
      onMessage: (_, message) => void inbox.push([message, counters.framesIn]),
    });
    onTestFinished(() => sockets.close());
    sockets.configure(firstConfiguration([LEADER, FAST, SPARE]));
    await sockets.listen();
    void sockets.receive();
    const waitForMessages = (count: number) =>
      expect.poll(() => inbox.length, { interval: 1 }).toBe(count);
    return { sockets, inbox, waitForMessages };
  };
  return Promise.all([start(0), start(1), start(2)]);
}

/**
 * Makes the leader propose every 5 ms for 120 ms. Returns the number of proposals in each frame
 * that the spare follower receives.
 */
async function framesToSpare(heartbeatMs: number, respondsUntilMs: number): Promise<number[]> {
  const [leader, fast, spare] = await startThreePeers(heartbeatMs);
  const clock = vi.spyOn(performance, 'now');
  onTestFinished(() => clock.mockRestore());
  for (let nth = 0; nth <= 24; nth++) {
    clock.mockReturnValue(nth * STEP_MS);
    const slot = slotAt(nth + 1);
    const entries = [{ slot, command: NO_OP }];
    const accept = { kind: 'accept', ballot, entries, decidedUpTo: slotAt(0) } as const;
    for (const to of [FAST, SPARE]) leader.sockets.send(to, accept);
    leader.sockets.flush();
    await fast.waitForMessages(nth + 1);
    if (nth === 0) await spare.waitForMessages(1);
    if (nth * STEP_MS > respondsUntilMs) continue;
    fast.sockets.send(LEADER, { kind: 'accepted', ballot, life: 0, slots: [slot] });
    fast.sockets.flush();
    await leader.waitForMessages(nth + 1);
  }
  // Sending a message of another kind flushes the deferred proposals.
  leader.sockets.send(SPARE, { kind: 'read-at', id: 1, slot: slotAt(0) });
  leader.sockets.flush();
  await spare.waitForMessages(26);
  const counts: number[] = [];
  const slots = spare.inbox.flatMap(([message, frame]) => {
    if (message.kind !== 'accept') return [];
    counts[frame - 1] = (counts[frame - 1] ?? 0) + 1;
    return message.entries.map((entry) => entry.slot);
  });
  expect(slots).toEqual(Array.from({ length: 25 }, (_, nth) => nth + 1));
  return counts;
}

it('a leader sends proposals to a follower outside its quorum every 50 ms while the fastest follower responds', async () => {
  expect(await framesToSpare(60, Infinity)).toEqual([1, 10, 10, 4]);
});

it('a leader sends proposals to a follower outside its quorum once per heartbeat interval if that is under 50 ms', async () => {
  expect(await framesToSpare(30, Infinity)).toEqual([1, 6, 6, 6, 6]);
});

it('a leader sends proposals to a follower outside its quorum every 10 ms after the fastest follower stops responding', async () => {
  expect(await framesToSpare(60, 80)).toEqual([1, 10, 8, 2, 2, 2]);
});

// Tests when `WritePoller` starts and stops busy-polling the event loop during a disk write.

// @module-tag own-process

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { connect } from 'linlab/client';
import { startReplica } from 'linlab/replica';
import { WritePoller } from '../../../src/kvpaxos/runtime/polling.ts';
import type { DurableRecord } from '../../../src/kvpaxos/protocol/record.ts';
import { claimPorts } from '../../../src/platform/ports.ts';

const persist = (count: number) =>
  ({ kind: 'persist', records: Array<DurableRecord>(count), upTo: count }) as const;

describe('WritePoller with a fake clock', () => {
  let nowMs = 0;

  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setImmediate', 'clearImmediate'] });
    const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
    return () => {
      clock.mockRestore();
      vi.useRealTimers();
    };
  });

  /**
   * Simulates concurrent writes that take `tenths` ticks of 0.1 ms. Returns the number of ticks
   * during which the poller was active.
   */
  function countPollingTicks(
    poller: WritePoller,
    tenths: number,
    records = [1],
    isLeader = false,
  ): number {
    nowMs = 0;
    for (const count of records) poller.onWrite(persist(count), isLeader);
    let pollingTicks = 0;
    for (let tenth = 1; tenth <= tenths; tenth++) {
      nowMs = tenth / 10;
      pollingTicks += vi.getTimerCount();
      vi.advanceTimersToNextTimer();
    }
    poller.onDurable();
    expect(vi.getTimerCount()).toBe(0);
    return pollingTicks;
  }

  it('polls for at most 1 ms during a single write, and only if the previous write was fast', () => {
    const poller = new WritePoller(2);
    const durations = [3, 3, 9, 50, 50, 3, 3];
    expect(durations.map((tenths) => countPollingTicks(poller, tenths))).toEqual([
      0, 3, 9, 10, 0, 0, 3,
    ]);
  });

  it('stops polling when writes overlap or are batched, and resumes after a single-record write', () => {
    const poller = new WritePoller(2);
    const writes = [[1], [1, 1], [1], [1], [2], [1], [1]];
    expect(writes.map((records) => countPollingTicks(poller, 5, records))).toEqual([
      0, 1, 0, 5, 0, 0, 5,
    ]);
  });

  it('never polls on a leader or on a machine with one CPU', () => {
    const [leader, single] = [new WritePoller(2), new WritePoller(1)];
    expect([1, 2, 3].map(() => countPollingTicks(leader, 3, [1], true))).toEqual([0, 0, 0]);
    expect([1, 2, 3].map(() => countPollingTicks(single, 3))).toEqual([0, 0, 0]);
  });
});

it('the leader and the follower each report a single put to WritePoller as a one-record write', async () => {
  const reservation = await claimPorts(4);
  const directory = mkdtempSync(join(tmpdir(), 'linlab-test-'));
  const endpointAt = (index: number) => `tcp://127.0.0.1:${String(reservation.ports[index])}`;
  const replicas = [0, 1].map((id) => ({ id, peer: endpointAt(id), client: endpointAt(2 + id) }));
  const shared = { cluster: '00000000000000ab', voters: [0, 1], replicas };
  const running = await Promise.all(
    replicas.map(({ id }) =>
      startReplica(
        { ...shared, replica: id, dir: join(directory, String(id)) },
        { bootstrap: true },
      ),
    ),
  );
  const store = await connect({ endpoints: [endpointAt(2)] });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await store.close();
    for (const replica of running) await replica.stop();
    await reservation.release();
    rmSync(directory, { recursive: true });
  });
  await store.put('x', '0');
  const onWrite = vi.spyOn(WritePoller.prototype, 'onWrite');
  const onDurable = vi.spyOn(WritePoller.prototype, 'onDurable');
  await store.put('x', '1');
  const singleRecordWrite = { kind: 'persist', records: [expect.anything()] };
  for (const isLeader of [true, false]) {
    expect(onWrite).toHaveBeenCalledWith(expect.objectContaining(singleRecordWrite), isLeader);
  }
  expect(new Set(onDurable.mock.contexts).size).toBe(2);
});

// What a host adds to a client's session: turns, and the time that an operation may take.

import { expect, it, vi } from 'vitest';
import { LiveSession } from '../../../../../src/systems/kvpaxos/hosts/live/client/live-session.ts';
import { replicaId, sessionAt, slotAt } from '../../../../../src/systems/kvpaxos/protocol/ids.ts';
import { IN_FLIGHT_UNITS } from '../../../../../src/systems/kvpaxos/protocol/limits.ts';
import type { ClientMessage } from '../../../../../src/systems/kvpaxos/protocol/message.ts';

/** What a session has sent, once it has its name, of so many long values that are put at once. */
function sentOf(values: number): readonly ClientMessage[] {
  const sent: ClientMessage[] = [];
  const session = new LiveSession({
    replicas: 3,
    firstReplica: 0,
    timing: { retryMs: 5000, redirectMs: 25, deadlineMs: 5000 },
    send: (_, message) => void sent.push(message),
  });
  const value = 'x'.repeat(1 << 20);
  for (let key = 0; key < values; key++) {
    void session.invoke({ kind: 'put', key: String(key), value });
  }
  void session.invoke({ kind: 'get', key: 'x' });
  const [register] = sent;
  if (register !== undefined) {
    const { client, request } = register;
    const reply = { kind: 'registered', client, request, session: sessionAt(slotAt(1)) } as const;
    session.onReply(replicaId(0), reply);
  }
  session.close();
  return sent;
}

it('no more long values are sent than the store takes at once, and reads need not wait for them', () => {
  const kinds = sentOf(16).map(({ kind }) => kind);
  expect(kinds.filter((kind) => kind === 'request')).toHaveLength(IN_FLIGHT_UNITS / 2 ** 20);
  expect(kinds).toContain('read');
});

const silent = (deadlineMs: number): LiveSession =>
  new LiveSession({
    replicas: 3,
    firstReplica: 0,
    timing: { retryMs: 50, redirectMs: 25, deadlineMs },
    send: () => undefined,
  });

it('an operation has its time from when it is asked for, also while it waits for others', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const session = silent(300);
  const operations = Array.from({ length: 300 }, (_, key) =>
    session.invoke({ kind: 'get', key: String(key) }),
  );
  await vi.advanceTimersByTimeAsync(300);
  const kinds = (await Promise.all(operations)).map(({ kind }) => kind);
  vi.useRealTimers();
  expect(kinds).not.toContain('ok');
  session.close();
});

it('an operation may have more time than a timer can count', async () => {
  const session = silent(2 ** 31 + 1000);
  const operation = session.invoke({ kind: 'get', key: 'x' });
  const later = new Promise((resolve) => setTimeout(resolve, 50, 'still under way'));
  expect(await Promise.race([operation, later])).toBe('still under way');
  session.close();
});

// The result cache of a session must stay bounded for any client behavior, both in the number of
// results and in their size.

import { describe, expect, test } from 'vitest';
import type { SessionEffect, SessionInput } from '../../../src/kvpaxos/client/session.ts';
import { newSession, stepSession } from '../../../src/kvpaxos/client/session.ts';
import type { ReplicaId } from '../../../src/kvpaxos/protocol/ids.ts';
import { clientId, replicaId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../../src/kvpaxos/protocol/message.ts';
import type { SmallCluster } from './small-cluster.ts';
import { sendRequest, fireTimer, newWriter, replicaOf, smallCluster } from './small-cluster.ts';

function clusterWithLeader(): SmallCluster {
  const cluster = smallCluster(3);
  fireTimer(cluster, 0, 'election');
  return cluster;
}

/** Returns, for each replica, the number of results cached in its only session. */
function cachedResultCounts(cluster: SmallCluster): number[] {
  return cluster.replicas.map(
    ({ sessions }) => [...sessions.sessions.values()][0]?.results.length ?? 0,
  );
}

const countReplies = ({ replies }: SmallCluster, kind: ClientReply['kind']): number =>
  replies.filter((reply) => reply.kind === kind).length;

describe('sessions with unacknowledged results', () => {
  test('the leader responds with busy once a session holds 64 unacknowledged results', () => {
    const cluster = clusterWithLeader();
    const { write } = newWriter(cluster, 0, false);
    for (let index = 0; index < 200; index++) write({ kind: 'append', key: 'x', value: 'a' });
    fireTimer(cluster, 0, 'heartbeat');
    expect(cachedResultCounts(cluster)).toEqual([64, 64, 64]);
    expect(countReplies(cluster, 'reply')).toBe(64);
    expect(countReplies(cluster, 'busy')).toBe(200 - 64);
    expect(replicaOf(cluster, 1).store.values.get('x')).toBe('a'.repeat(64));
  });

  test('a retry receives the cached result and is not executed again', () => {
    const cluster = clusterWithLeader();
    const { write } = newWriter(cluster, 0, false);
    for (let index = 0; index < 64; index++) write({ kind: 'append', key: 'x', value: 'a' });
    const session = sessionAt([...replicaOf(cluster, 0).sessions.sessions.keys()][0] ?? 0);
    const fields = { client: clientId(1), session, request: 1, sequence: 1, acknowledged: 0 };
    const operation = { kind: 'append', key: 'x', value: 'a' } as const;
    sendRequest(cluster, 0, { kind: 'request', ...fields, operation });
    expect(countReplies(cluster, 'reply')).toBe(65);
    expect(replicaOf(cluster, 0).store.values.get('x')).toBe('a'.repeat(64));
  });

  test('the leader rejects a get sent as a session write, so that values are never cached', () => {
    const cluster = clusterWithLeader();
    const { write } = newWriter(cluster, 0, false);
    write({ kind: 'put', key: 'x', value: 'v'.repeat(1 << 20) });
    write({ kind: 'get', key: 'x' });
    expect(cluster.replies.at(-1)).toMatchObject({ kind: 'refused', request: 2 });
    expect(cachedResultCounts(cluster)[0]).toBe(1);
  });
});

test('a client that acknowledges its results never receives a busy response', () => {
  const cluster = clusterWithLeader();
  const { write } = newWriter(cluster, 0, true);
  for (let index = 0; index < 200; index++) write({ kind: 'append', key: 'x', value: 'a' });
  expect(countReplies(cluster, 'reply')).toBe(200);
  expect(countReplies(cluster, 'busy')).toBe(0);
  expect(cachedResultCounts(cluster)[0]).toBe(1);
});

test('an append beyond the value size limit has no effect and leaves the session usable', () => {
  const cluster = clusterWithLeader();
  const { write } = newWriter(cluster, 0, true);
  const half = 'v'.repeat(1 << 19);
  for (let index = 0; index < 2; index++) write({ kind: 'append', key: 'x', value: half });
  write({ kind: 'append', key: 'x', value: 'a' });
  expect(cluster.replies.at(-1)).toMatchObject({ kind: 'reply', result: false });
  write({ kind: 'append', key: 'y', value: 'a' });
  expect(cluster.replies.at(-1)).toMatchObject({ kind: 'reply', result: null });
  fireTimer(cluster, 0, 'heartbeat');
  for (const { store } of cluster.replicas) expect(store.values.get('x')?.length).toBe(1 << 20);
});

test('the client holds back writes beyond the 64-request window while a response is missing', () => {
  const cluster = clusterWithLeader();
  const session = newSession(clientId(1), 3, replicaId(0));
  const put = { kind: 'put', key: 'x', value: 'a' } as const;
  const completedRequests: number[] = [];
  let isFirstLost = true;
  const effects: SessionEffect[] = [];
  const send = (to: ReplicaId, message: ClientMessage): void => {
    const before = cluster.replies.length;
    sendRequest(cluster, to, message);
    for (const reply of cluster.replies.slice(before)) {
      const isLost = reply.request === 1 && isFirstLost;
      if (isLost) isFirstLost = false;
      else effects.push(...stepSession(session, { kind: 'message', from: to, message: reply }));
    }
  };
  /**
   * Steps the session and delivers all resulting messages, except the first response to request 1.
   */
  const driveSession = (input: SessionInput): void => {
    effects.push(...stepSession(session, input));
    for (let next = effects.shift(); next !== undefined; next = effects.shift()) {
      if (next.kind === 'complete') completedRequests.push(next.request);
      if (next.kind === 'send') send(next.to, next.message);
    }
  };
  for (let request = 1; request <= 300; request++) {
    driveSession({ kind: 'invoke', request, operation: put, read: 'leader' });
  }
  // Requests 2 to 64 have completed. The rest are held back until request 1 completes.
  expect(completedRequests.length).toBe(63);
  // The retry goes to another replica, which redirects it to the leader.
  driveSession({ kind: 'timer', timer: 'retry', request: 1 });
  expect(completedRequests.length).toBe(300);
  expect(countReplies(cluster, 'busy')).toBe(0);
});

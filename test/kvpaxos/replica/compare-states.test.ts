import { describe, expect, it } from 'vitest';
import { clientId, replicaId, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { decodeMessage } from '../../../src/kvpaxos/protocol/codec/message.ts';
import { encodePart } from '../../../src/kvpaxos/runtime/frame-parts.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  feed,
  fireTimer,
  newWriter,
  settle,
  smallCluster,
  isolate,
  replicaOf,
  restart,
  sendRequest,
  startEmpty,
} from './small-cluster.ts';
import {
  COMPACTING,
  damageForGood,
  disputed,
  leaders,
  outOfService,
  readStray,
  runOnly,
  startCluster,
  wrong,
} from './disputes.ts';

const matches = ({ replicas }: SmallCluster) =>
  replicas.map(({ comparison }) => comparison?.matches);

it.each([
  ['a follower', 2, [undefined, true, false]],
  ['the leader', 0, [undefined, false, false]],
])('followers notice within a second that %s has other data', (_, id, expected) => {
  const { cluster, runForASecond } = startCluster();
  runForASecond();
  expect(matches(cluster)).toEqual([undefined, true, true]);
  damageForGood(replicaOf(cluster, id));
  runForASecond();
  expect(matches(cluster)).toEqual(expected);
});

function divergedCluster(
  ids: readonly number[],
  voters = 3,
  route: SmallCluster['route'] = deliverAll,
) {
  const { cluster, runForASecond } = startCluster(voters);
  cluster.route = route;
  for (const id of ids) damageForGood(replicaOf(cluster, id));
  runForASecond();
  return { cluster, runForASecond };
}

it.each([
  [[2], 3],
  [[0], 3],
  [[3, 4], 5],
  [[0, 4], 5],
])(
  'the minority %j of %i voters neither serves nor leads, and the others continue',
  (ids, voters) => {
    const { cluster } = divergedCluster(ids, voters);
    expect(outOfService(cluster)).toEqual(ids);
    for (const id of ids) {
      expect(readStray(cluster, id, 'here')?.kind).toBe('redirect');
      expect(readStray(cluster, id, 'stale')?.kind).toBe('redirect');
      fireTimer(cluster, id, 'election');
      expect(replicaOf(cluster, id).role.kind).toBe('follower');
    }
    fireTimer(cluster, 1, 'election');
    expect(readStray(cluster, 1, 'here')).toMatchObject({ kind: 'reply', result: null });
  },
);

it('a follower that only the leader contradicts serves no read and gets no transfer', () => {
  const { cluster, runForASecond } = divergedCluster([2], 3, isolate(1));
  expect(outOfService(cluster)).toEqual([]);
  expect(readStray(cluster, 2, 'here')?.kind).toBe('redirect');
  const change = { kind: 'transfer', to: replicaId(2) } as const;
  sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
  expect(cluster.replies.at(-1)?.kind).toBe('unchanged');
  cluster.route = deliverAll;
  runForASecond();
  expect(outOfService(cluster)).toEqual([2]);
});

it.each([true, false])(
  'a diverged replica gives an empty one its snapshot only if that is confirmed (%s)',
  (isConfirmed) => {
    const { cluster, runForASecond } = startCluster(3, COMPACTING);
    runForASecond();
    damageForGood(replicaOf(cluster, 2));
    runForASecond();
    if (!isConfirmed) replicaOf(cluster, 2).agreedUpTo = slotAt(0);
    cluster.route = isolate(0);
    startEmpty(cluster, 1, 5);
    for (let count = 0; count < 3; count++) fireTimer(cluster, 1, 'election');
    expect([outOfService(cluster), wrong(cluster)]).toEqual([[2], [2]]);
    expect(replicaOf(cluster, 1).configuration !== null).toBe(isConfirmed);
  },
);

it('a lagging follower compares its state when it reaches the slot of the digest', () => {
  const { cluster, runForASecond } = startCluster();
  cluster.route = (envelope) =>
    envelope.to === 2 && envelope.message.kind !== 'heartbeat' ? null : envelope;
  runForASecond();
  const { comparison } = replicaOf(cluster, 1);
  expect(replicaOf(cluster, 2).comparison).not.toEqual(comparison);
  cluster.route = deliverAll;
  fireTimer(cluster, 0, 'heartbeat');
  expect(replicaOf(cluster, 2).comparison).toEqual(comparison);
  expect(comparison?.slot).toBeLessThan(replicaOf(cluster, 2).log.nextToApply);
});

describe('a tie between the leader 0 and the follower 2, while replica 1 lags behind the log', () => {
  function tie(wrongId: number) {
    const started = startCluster(3, { snapshotEverySlots: 4, keepSlots: 2 });
    const { cluster, runForASecond } = started;
    cluster.route = isolate(1);
    runForASecond();
    damageForGood(replicaOf(cluster, wrongId));
    runForASecond();
    runForASecond();
    expect([leaders(cluster), disputed(cluster)]).toEqual([[0], [2]]);
    return started;
  }

  it.each([
    [2, []],
    [2, [0]],
    [2, [0, 2]],
    [0, []],
    [0, [2]],
    [0, [0, 2]],
  ])('ends against the wrong replica %i after a restart of %j', (wrongId, restarted) => {
    const { cluster } = tie(wrongId);
    for (const id of restarted) restart(cluster, id);
    damageForGood(replicaOf(cluster, wrongId));
    runOnly(cluster, 2, 0);
    expect(readStray(cluster, 0, 'here')?.kind).toBe('redirect');
    runOnly(cluster, 2, 0, 1);
    for (const select of [wrong, disputed, outOfService])
      expect(select(cluster)).toEqual([wrongId]);
    expect(readStray(cluster, 1, 'here')).toMatchObject({ kind: 'reply', result: null });
  });

  it.each([0, 2])('lets the others serve without the wrong replica %i', (wrongId) => {
    const { cluster } = tie(wrongId);
    runOnly(cluster, 2 - wrongId, 1);
    for (const id of [2 - wrongId, 1])
      expect(readStray(cluster, id, 'here')).toMatchObject({ kind: 'reply', result: null });
  });

  it('does not spread the state of a wrong follower', () => {
    const { cluster } = tie(2);
    runOnly(cluster, 2, 1);
    expect([wrong(cluster), disputed(cluster), leaders(cluster)]).toEqual([[2], [2], [1]]);
  });

  it('keeps the follower from leading when a transfer reaches it', () => {
    const { cluster } = tie(2);
    const message = { kind: 'transfer', ballot: replicaOf(cluster, 0).acceptor.promised } as const;
    feed(cluster, 2, { kind: 'message', from: replicaId(0), message });
    settle(cluster);
    expect(leaders(cluster)).toEqual([0]);
  });

  it('prevents the removal of the only voter that can end it', () => {
    const { cluster } = tie(2);
    const change = { kind: 'remove', replica: replicaId(1) } as const;
    sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
    expect(cluster.replies.at(-1)).toMatchObject({
      reason: expect.stringContaining('diverged') as string,
    });
  });
});

it('a replica that catches up from a wrong leader before any comparison gets the right state', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  cluster.route = isolate(1);
  runForASecond();
  damageForGood(replicaOf(cluster, 0));
  cluster.route = (envelope) => ('state' in envelope.message ? null : isolate(1)(envelope));
  runForASecond();
  runOnly(cluster, 0, 1);
  expect(wrong(cluster)).toEqual([0]);
  runOnly(cluster, 0, 1, 2);
  expect(outOfService(cluster)).toEqual([0]);
  expect(readStray(cluster, 1, 'here')).toMatchObject({ kind: 'reply', result: null });
});

it('a non-voter that always lags has its snapshots confirmed', () => {
  const cluster = smallCluster(3, { spares: 1, settings: { snapshotEverySlots: 100 } });
  fireTimer(cluster, 0, 'election');
  const { write } = newWriter(cluster, 0, true);
  fireTimer(cluster, 3, 'election');
  restart(cluster, 3, { snapshotEverySlots: 7 });
  // The network loses the digests that it sends while it catches up.
  cluster.route = (envelope) => {
    const { message } = envelope;
    return message.kind === 'nack' && (message.state?.slot ?? 1) % 7 === 0 ? null : envelope;
  };
  for (let count = 0; count < 12; count++) {
    for (const value of 'ab') write({ kind: 'put', key: 'x', value });
    fireTimer(cluster, 3, 'election');
    write({ kind: 'put', key: 'x', value: 'c' });
    fireTimer(cluster, 0, 'heartbeat');
  }
  expect(replicaOf(cluster, 3).snapshot?.header.slot).toBeGreaterThan(7);
});

it('a disputed replica that falls behind installs the snapshot of a confirmed majority', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  damageForGood(replicaOf(cluster, 2));
  cluster.route = (envelope) => (envelope.from === 2 ? null : envelope);
  runForASecond();
  cluster.route = isolate(2);
  for (let count = 0; count < 3; count++) runForASecond();
  expect(disputed(cluster)).toEqual([2]);
  runOnly(cluster, 0, 1, 2);
  expect([wrong(cluster), disputed(cluster)]).toEqual([[], []]);
});

it('a disputed replica catches up if a restart takes it back behind the last confirmed slot', () => {
  const { cluster, runForASecond } = startCluster(3, { snapshotEverySlots: 40, keepSlots: 0 });
  damageForGood(replicaOf(cluster, 2));
  cluster.route = (envelope) => (envelope.from === 2 ? null : envelope);
  runForASecond();
  cluster.route = isolate(2);
  restart(cluster, 2, {}, null);
  runForASecond();
  expect(disputed(cluster)).toEqual([2]);
  runOnly(cluster, 0, 1, 2);
  expect(disputed(cluster)).toEqual([]);
});

it('a diverged replica does not stop the leader while the third voter is away', () => {
  const { cluster } = divergedCluster([2]);
  runOnly(cluster, 0, 2);
  expect(readStray(cluster, 0, 'here')).toMatchObject({ kind: 'reply', result: null });
});

it('digests without the mark of divergence are enough to outvote a replica', () => {
  const { cluster } = divergedCluster([2], 3, (envelope) => {
    const { message } = envelope;
    if (message.kind === 'nack') expect(decodeMessage(encodePart(message, 4))).toEqual(message);
    return 'isDiverged' in message ? null : envelope;
  });
  expect(outOfService(cluster)).toEqual([2]);
});

it.each([3, 5])(
  'a bare majority of %i voters recovers after a wrong leader has disputed each',
  (voters) => {
    const { cluster } = divergedCluster([0], voters, (envelope) =>
      envelope.message.kind === 'nack' ? null : envelope,
    );
    const ids = [1, 2, 3].slice(0, (voters + 1) / 2);
    for (const id of ids) restart(cluster, id, {}, null);
    expect(disputed(cluster)).toHaveLength(voters - 1);
    runOnly(cluster, ...ids);
    for (const id of ids)
      expect(readStray(cluster, id, 'here')).toMatchObject({ kind: 'reply', result: null });
  },
);

it('a match before the disputed slot does not end a dispute', () => {
  const { cluster } = divergedCluster([2], 3, isolate(1));
  for (const id of [0, 2]) restart(cluster, id, {}, null);
  fireTimer(cluster, 0, 'election');
  expect(replicaOf(cluster, 2).comparison).toMatchObject({ slot: 0, matches: true });
  expect(disputed(cluster)).toEqual([2]);
  runOnly(cluster, 0, 2);
  expect(disputed(cluster)).toEqual([]);
});

it('a leader of five steps down when its only two followers agree against it', () => {
  const { cluster } = divergedCluster([0], 5, isolate(3, 4));
  expect(leaders(cluster)).toEqual([]);
  runOnly(cluster, 0, 1, 2, 3);
  expect([leaders(cluster), disputed(cluster)]).toEqual([[expect.any(Number)], [0]]);
});

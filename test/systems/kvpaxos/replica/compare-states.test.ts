import { describe, expect, it } from 'vitest';
import { clientId, replicaId, slotAt } from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import { decodeMessage } from '../../../../src/systems/kvpaxos/protocol/codec/message.ts';
import { encodePart } from '../../../../src/systems/kvpaxos/runtime/frame-parts.ts';
import { addStrayKey } from '../../../../src/systems/kvpaxos/testing/stray-key.ts';
import type { Replica } from '../../../../src/systems/kvpaxos/replica/replica.ts';
import type { SmallCluster } from './small-cluster.ts';
import {
  deliverAll,
  feed,
  fireTimer,
  settle,
  isolate,
  replicaOf,
  restart,
  sendRequest,
  startEmpty,
} from './small-cluster.ts';
import {
  COMPACTING,
  disputed,
  leaders,
  outOfService,
  readStray,
  runOnly,
  startCluster,
  wrong,
} from './disputes.ts';

/** Damages a state like a bug that recurs in every execution, so that recomputing does not help. */
function damageForGood({ store, exchange }: Replica) {
  addStrayKey(store);
  exchange.recomputedUpTo = slotAt(1_000_000);
}

const matches = ({ replicas }: SmallCluster) =>
  replicas.map(({ comparison }) => comparison?.matches);

it.each([
  ['a follower', 2, [undefined, true, false]],
  ['the leader', 0, [undefined, false, false]],
])('followers notice within a second that %s has other data', (_, id, expected) => {
  const { cluster, runForASecond } = startCluster();
  runForASecond();
  expect(matches(cluster)).toEqual([undefined, true, true]);
  addStrayKey(replicaOf(cluster, id).store);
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

it('a diverged replica does not give its state to an empty one', () => {
  const { cluster } = divergedCluster([2]);
  cluster.route = isolate(0);
  startEmpty(cluster, 1, 5);
  for (let count = 0; count < 3; count++) fireTimer(cluster, 1, 'election');
  expect(replicaOf(cluster, 1).configuration).toBeNull();
});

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
    [2, [2]],
    [0, []],
    [0, [0]],
    [0, [2]],
  ])('ends against the wrong replica %i after a restart of %j', (wrongId, restarted) => {
    const { cluster } = tie(wrongId);
    for (const id of restarted) restart(cluster, id);
    runOnly(cluster, 2, 0);
    expect(leaders(cluster)).toEqual([0]);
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

  it.each([0, 2])(
    'stops with both states if restarts leave no evidence against replica %i',
    (wrongId) => {
      const { cluster } = tie(wrongId);
      for (const id of [0, 2]) restart(cluster, id);
      runOnly(cluster, 0, 1, 2);
      expect([wrong(cluster), outOfService(cluster)]).toEqual([[wrongId], []]);
      expect(replicaOf(cluster, 1).log.nextToApply).toBeLessThan(replicaOf(cluster, 0).log.base);
      for (const id of [0, 2]) expect(readStray(cluster, id, 'here')?.kind).toBe('redirect');
    },
  );

  it.each([false, true])(
    'does not spread the state of a wrong follower (restarted: %s)',
    (isRestarted) => {
      const { cluster } = tie(2);
      if (isRestarted) restart(cluster, 2);
      runOnly(cluster, 2, 1);
      expect([wrong(cluster), disputed(cluster)]).toEqual([[2], [2]]);
      expect(leaders(cluster)).toEqual(isRestarted ? [] : [1]);
    },
  );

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

it('a replica keeps its baseline only while there is room', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  const follower = replicaOf(cluster, 1);
  cluster.route = (envelope) =>
    envelope.to === 1 && envelope.message.kind === 'heartbeat' ? null : envelope;
  runForASecond();
  follower.capacity = {
    ...follower.capacity,
    logUnits: 4 * (follower.baseline?.units ?? Infinity),
  };
  expect(follower.baseline).not.toBeNull();
  runForASecond();
  expect(follower.baseline).toBeNull();
});

describe('replica 1 copies the state of the leader 0 before replica 2 has compared it', () => {
  function copied(...wrongIds: number[]) {
    const started = startCluster(3, COMPACTING);
    const { cluster, runForASecond } = started;
    for (const id of wrongIds) damageForGood(replicaOf(cluster, id));
    cluster.route = (envelope) => ('state' in envelope.message ? null : isolate(1)(envelope));
    runForASecond();
    runOnly(cluster, 0, 1);
    expect(replicaOf(cluster, 1).copy?.source).toBe(0);
    return started;
  }

  it.each([0, 1])(
    'the copy outvotes no one after a restart, if replica %i campaigns first',
    (first) => {
      const { cluster } = copied(0);
      for (const id of [0, 1, 2]) restart(cluster, id);
      runOnly(cluster, first, (first + 1) % 3, (first + 2) % 3);
      expect([wrong(cluster), outOfService(cluster)]).toEqual([[0, 1], []]);
      for (const id of [0, 1, 2]) expect(readStray(cluster, id, 'here')?.kind).toBe('redirect');
    },
  );

  it('a disputed replica that falls behind keeps its state', () => {
    const { cluster, runForASecond } = copied(0);
    cluster.route = (envelope) => (envelope.from === 2 ? null : envelope);
    runForASecond();
    cluster.route = isolate(2);
    runForASecond();
    runOnly(cluster, 0, 1, 2);
    expect([wrong(cluster), disputed(cluster)]).toEqual([[0, 1], [2]]);
    expect(readStray(cluster, 0, 'here')?.kind).toBe('redirect');
  });

  it('an operator ends the tie by removing replica 2', () => {
    const { cluster } = copied(2);
    runOnly(cluster, 0, 1, 2);
    expect(readStray(cluster, 0, 'here')?.kind).toBe('redirect');
    const change = { kind: 'remove', replica: replicaId(2) } as const;
    sendRequest(cluster, 0, { kind: 'change', client: clientId(7), request: 2, change });
    runOnly(cluster, 0, 1, 2);
    expect(readStray(cluster, 0, 'here')).toMatchObject({ kind: 'reply', result: null });
  });

  it('the copy is a witness once the others have confirmed it', () => {
    const { cluster } = copied();
    runOnly(cluster, 0, 1, 2);
    for (const id of [0, 1, 2]) restart(cluster, id);
    addStrayKey(replicaOf(cluster, 2).store);
    runOnly(cluster, 0, 1, 2);
    expect(outOfService(cluster)).toEqual([2]);
  });
});

it('a disputed replica that falls behind installs the snapshot of a confirmed majority', () => {
  const { cluster, runForASecond } = startCluster(3, COMPACTING);
  addStrayKey(replicaOf(cluster, 2).store);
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
  addStrayKey(replicaOf(cluster, 2).store);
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

it('the bare digests that version 0.5.0 reads are enough to outvote a replica', () => {
  const { cluster } = divergedCluster([2], 3, (envelope) => {
    const { message } = envelope;
    if (message.kind === 'nack') expect(decodeMessage(encodePart(message, 4))).toEqual(message);
    return 'provenance' in message ? null : envelope;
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

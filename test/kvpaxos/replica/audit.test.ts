// Checks that the audits of replicas and clients detect bugs that no history shows. Each audit must accept
// a real step, and reject it once a bug has changed its state or effects.

import { describe, expect, it } from 'vitest';
import { newSession, stepSession } from '../../../src/kvpaxos/client/session.ts';
import type { SessionInput } from '../../../src/kvpaxos/client/session.ts';
import { DEFAULT_SESSION_TIMING } from '../../../src/kvpaxos/client/timing.ts';
import type { KvOperation } from '../../../src/kvpaxos/kv/operation.ts';
import { liveRecords } from '../../../src/kvpaxos/paxos/acceptor.ts';
import { newCandidate } from '../../../src/kvpaxos/paxos/proposer.ts';
import { NO_OP } from '../../../src/kvpaxos/protocol/command.ts';
import type { Change } from '../../../src/kvpaxos/protocol/configuration.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import { clientId, replicaId, sessionAt, slotAt } from '../../../src/kvpaxos/protocol/ids.ts';
import type { ClientReply, PeerMessage } from '../../../src/kvpaxos/protocol/message.ts';
import type { Snapshot } from '../../../src/kvpaxos/protocol/snapshot.ts';
import { Audit } from '../../../src/kvpaxos/replica/audit/audit.ts';
import type { Effect, Input } from '../../../src/kvpaxos/replica/io.ts';
import type { Replica } from '../../../src/kvpaxos/replica/replica.ts';
import { step } from '../../../src/kvpaxos/replica/step.ts';
import type { ClientEffect } from '../../../src/kvpaxos/testing/client-step.ts';
import { CORRECT_CODE } from '../../../src/kvpaxos/testing/protocol-rules.ts';
import { auditClientStep } from '../../../src/kvpaxos/testing/sim/client-audit.ts';
import { performAction } from '../../../src/kvpaxos/testing/sim/simulate.ts';
import { checkRun } from '../../../src/lab/run/check-run.ts';
import { client as clientOf, put, scenario } from '../contract/scenarios.ts';
import type { Bug } from '../planted-bugs.ts';
import { afterStep, simulateWith } from '../planted-bugs.ts';
import { fireTimer, newWriter, replicaOf, smallCluster } from './small-cluster.ts';

const [LEADER, FOLLOWER, THIRD] = [replicaId(0), replicaId(1), replicaId(2)];
const ballot = { round: 1, replica: LEADER };
const client = clientId(1);
const KEY_UNITS_MAX = 1 << 16;
const VALUE_UNITS_MAX = 1 << 20;

/** Returns a cluster in which every replica has applied request 1, an append to x. */
function busyCluster(settings = {}) {
  const cluster = smallCluster(3, { settings });
  fireTimer(cluster, LEADER, 'election');
  newWriter(cluster, LEADER, true).write({ kind: 'append', key: 'x', value: 'a' });
  fireTimer(cluster, LEADER, 'heartbeat');
  return cluster;
}

const fromLeader = (message: PeerMessage): Input => ({ kind: 'message', from: LEADER, message });
const heartbeat = (decidedUpTo: number): Input =>
  fromLeader({ kind: 'heartbeat', ballot, round: 9, decidedUpTo: slotAt(decidedUpTo) });
const TICK: Input = { kind: 'timer', timer: 'heartbeat' };
const CANVASS = {
  kind: 'canvass',
  ballot: { round: 2, replica: THIRD },
  configuration: 0,
} as const;

function deleteKeyOf(units: number): Input {
  const operation = { kind: 'delete', key: 'k'.repeat(units) } as const;
  const ids = { client, session: sessionAt(1), request: 2, sequence: 2, acknowledged: 1 };
  return { kind: 'client', message: { kind: 'request', ...ids, operation } };
}

const changeOf = (change: Change): Input => ({
  kind: 'client',
  message: { kind: 'change', client, request: 2, change },
});

const header = { client, request: 1 };
const replies = (message: ClientReply) => (): Effect[] => [{ kind: 'reply', message }];
const sends = (message: PeerMessage) => (): Effect[] => [{ kind: 'send', to: THIRD, message }];
const silent = (): Effect[] => [];
const unchanged = replies({ kind: 'unchanged', ...header, reason: '' });

/** Changes the replica's state, or returns other effects. */
type ReplicaBug = (replica: Replica) => unknown;

it.each<[string, string, number, Input, ReplicaBug]>([
  ['books-right', 'units of undecided commands', LEADER, TICK, (r) => r.acceptor.openUnits++],
  ['books-right', 'corrupted acceptances', LEADER, TICK, (r) => r.acceptor.lost--],
  ['books-right', 'units of keys and values', LEADER, TICK, (r) => r.store.units++],
  [
    'books-right',
    'sessions, but the limit',
    LEADER,
    TICK,
    (r) => (r.clusterSettings = { ...r.clusterSettings, sessionsMax: 0 }),
  ],
  [
    'limits-kept',
    'within the size limits',
    LEADER,
    deleteKeyOf(KEY_UNITS_MAX),
    replies({ kind: 'refused', ...header, reason: '' }),
  ],
  ['limits-kept', 'exceeds the size limits', LEADER, deleteKeyOf(KEY_UNITS_MAX + 1), silent],
  [
    'limits-kept',
    `rejects request 1 of client 1, which grows a value to ${VALUE_UNITS_MAX}`,
    LEADER,
    TICK,
    (r) => {
      r.store.values.set('x', 'a'.repeat(VALUE_UNITS_MAX - 1));
      return replies({ kind: 'reply', ...header, result: false })();
    },
  ],
  [
    'limits-kept',
    `accepts request 1 of client 1, which grows a value to ${VALUE_UNITS_MAX + 1}`,
    LEADER,
    TICK,
    (r) => {
      r.store.values.set('x', 'a'.repeat(VALUE_UNITS_MAX + 1));
      return replies({ kind: 'reply', ...header, result: null })();
    },
  ],
  ['answer-owed', 'instead of redirecting it', FOLLOWER, deleteKeyOf(1), silent],
  [
    'answer-owed',
    'instead of serving it as a follower read',
    FOLLOWER,
    { kind: 'client', message: { kind: 'read', ...header, key: 'x', mode: 'here' } },
    replies({ kind: 'redirect', ...header, leader: LEADER }),
  ],
  [
    'answer-owed',
    "has reached the leader's read index",
    FOLLOWER,
    fromLeader({ kind: 'read-at', id: 5, slot: slotAt(1) }),
    (r) => r.followerReads.set(0, { id: 5, ...header, key: 'x', slot: null, sinceMs: 0 }),
  ],
  ['gets-on', 'does not request it', FOLLOWER, heartbeat(9), silent],
  [
    'gets-on',
    'does not mark its accepted command',
    FOLLOWER,
    heartbeat(1),
    (r) => (r.log.firstUndecided = slotAt(0)),
  ],
  [
    'gets-on',
    'does not become leader',
    FOLLOWER,
    fromLeader({ kind: 'promise', ballot, life: 0, fromSlot: slotAt(0), accepted: [] }),
    (r) => {
      const role = newCandidate(
        ballot,
        firstConfiguration([LEADER, FOLLOWER, THIRD]),
        slotAt(0),
        false,
      );
      role.promises.set(LEADER, []).set(FOLLOWER, []);
      r.role = role;
    },
  ],
  [
    'gets-on',
    'without sending it that slot',
    FOLLOWER,
    fromLeader({ kind: 'prepare', ballot, configuration: 0, fromSlot: slotAt(0), revokes: null }),
    () => [{ kind: 'mark', mark: 'refused-compacted' }],
  ],
  ['reign-ends', 'still reports itself', FOLLOWER, heartbeat(0), (r) => (r.leader = r.id)],
  [
    'reign-ends',
    'after the configuration change',
    LEADER,
    TICK,
    (r) => Object.assign(r.role, { barrier: 0 }),
  ],
  [
    'reign-ends',
    'another leader has decided',
    LEADER,
    TICK,
    (r) => r.log.decided.set(r.log.firstUndecided, NO_OP),
  ],
  [
    'leader-stays',
    'grants a pre-vote',
    LEADER,
    { kind: 'message', from: THIRD, message: CANVASS },
    sends({ kind: 'support', ballot, life: 0 }),
  ],
  [
    'leader-stays',
    'starts a pre-vote',
    FOLLOWER,
    { kind: 'timer', timer: 'election' },
    sends(CANVASS),
  ],
  [
    'change-as-asked',
    'has already proposed',
    LEADER,
    changeOf({ kind: 'remove', replica: THIRD }),
    unchanged,
  ],
  [
    'change-as-asked',
    'although all voters are reachable',
    LEADER,
    changeOf({ kind: 'remove', replica: THIRD }),
    (r) => {
      Object.assign(r.role, { barrier: null, changeRequester: null });
      return unchanged();
    },
  ],
  [
    'change-as-asked',
    'with itself',
    LEADER,
    changeOf({ kind: 'replace', add: THIRD, remove: THIRD }),
    replies({ kind: 'changed', ...header }),
  ],
])('the audit of a replica reports %s: %s', (id, detail, index, input, bug) => {
  const cluster = busyCluster();
  const replica = replicaOf(cluster, index);
  const audit = new Audit(replica);
  // The counters are checked only now and then.
  const violationOf = (effects: readonly Effect[]) =>
    Array.from({ length: 100 }, () => audit.checkStep(input, effects, cluster.nowMs)).find(Boolean);
  const effects = step(replica, input, cluster.nowMs);
  expect(violationOf(effects)).toBeUndefined();
  const changed = bug(replica);
  expect(violationOf(Array.isArray(changed) ? changed : effects)).toEqual({
    id,
    detail: expect.stringContaining(detail),
  });
});

it.each<[string, boolean, (snapshot: Snapshot) => Snapshot]>([
  [
    'kvpaxos restore fails',
    true,
    (snapshot) => ({ ...snapshot, header: { ...snapshot.header, digest: 1 } }),
  ],
  [
    'first chunk is missing',
    false,
    (snapshot) => ({ ...snapshot, chunks: [...snapshot.chunks.slice(0, 1), ...snapshot.chunks] }),
  ],
])('the audit of a disk reports snapshot-whole: %s', (detail, hasRecords, damage) => {
  const cluster = busyCluster({ snapshotEverySlots: 2 });
  const replica = replicaOf(cluster, LEADER);
  const records = hasRecords ? liveRecords(replica.acceptor) : [];
  const violationOf = (snapshot: Snapshot) => {
    const disk = { records, snapshot, compactedTo: slotAt(0), isDoubtful: false };
    return new Audit(replica).checkStep({ kind: 'start', disk, freshLife: 1 }, [], 0);
  };
  if (replica.snapshot === null) throw new Error('The replica has no snapshot');
  expect(violationOf(replica.snapshot)).toBeNull();
  expect(violationOf(damage(replica.snapshot))).toEqual({
    id: 'snapshot-whole',
    detail: expect.stringContaining(detail),
  });
});

describe('the audit of a client', () => {
  const newClient = () =>
    newSession(client, 3, LEADER, DEFAULT_SESSION_TIMING, CORRECT_CODE.sessionRules);
  const invoke = (operation: KvOperation): SessionInput => ({
    kind: 'invoke',
    request: 1,
    operation,
    read: 'leader',
  });
  const answer = (message: ClientReply): SessionInput => ({
    kind: 'message',
    from: LEADER,
    message,
  });
  const text = (units: number): string => 'a'.repeat(units);
  const REJECTION: ClientEffect[] = [
    { kind: 'complete', request: 1, outcome: { kind: 'fail', reason: '' } },
  ];

  it.each<[string, (excess: number) => KvOperation]>([
    ['a key', (excess) => ({ kind: 'delete', key: text(KEY_UNITS_MAX + excess) })],
    ['a value', (excess) => ({ kind: 'put', key: 'x', value: text(VALUE_UNITS_MAX + excess) })],
    [
      'a key in a commit',
      (excess) => ({ kind: 'commit', if: {}, set: { [text(KEY_UNITS_MAX + excess)]: '' } }),
    ],
    [
      'a whole commit',
      (excess) => ({
        kind: 'commit',
        if: { x: text(KEY_UNITS_MAX - 2 + excess) },
        set: { x: text(VALUE_UNITS_MAX) },
      }),
    ],
    ['a TTL', (excess) => ({ kind: 'commit', if: {}, set: { x: '' }, ttlMs: 1 - excess })],
  ])('reports a limit on %s that is off by one', (_, operationOf) => {
    for (const [excess, effects, detail] of [
      [0, REJECTION, 'is within all limits'],
      [1, [], 'exceeds a limit'],
    ] as const) {
      const session = newClient();
      const input = invoke(operationOf(excess));
      expect(auditClientStep(session, input, stepSession(session, input))).toBeNull();
      expect(auditClientStep(session, input, effects)).toContain(detail);
    }
  });

  it.each([
    ['before receiving its response', answer({ kind: 'busy', ...header }), 1],
    ['but acknowledges 0', answer({ kind: 'reply', ...header, result: null }), 0],
    ['ignores a redirect', answer({ kind: 'redirect', ...header, leader: null }), 0],
  ])('reports a wrong reaction to a response: %s', (detail, input, acknowledged) => {
    const session = newClient();
    const [send] = stepSession(session, invoke({ kind: 'delete', key: 'x' })).filter(
      (effect) => effect.kind === 'send',
    );
    const { request = 0 } = send?.message ?? {};
    stepSession(session, answer({ kind: 'registered', client, request, session: sessionAt(1) }));
    const isIgnored = detail.startsWith('ignores');
    if (!isIgnored) expect(auditClientStep(session, input, stepSession(session, input))).toBeNull();
    session.acknowledged = acknowledged;
    expect(auditClientStep(session, input, [])).toContain(detail);
  });
});

const neverAcknowledges: Bug = (actors, plan, action) => {
  const result = performAction(actors, plan, action);
  for (const session of actors.sessions.values()) session.acknowledged = 0;
  return result;
};

it.each([
  ['a replica', 'invariant:reign-ends', afterStep((replica) => (replica.leader = replica.id))],
  ['a client', 'liveness', neverAcknowledges],
])('a run fails if the audit of %s does', (_, signature, bug) => {
  const write = scenario({ clients: [clientOf([0, put('x', 'a')])] });
  expect(checkRun(simulateWith(performAction, write)).signature).toBeNull();
  expect(checkRun(simulateWith(bug, write)).signature).toBe(signature);
});

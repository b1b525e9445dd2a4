// Tests the server's I/O-free service on the leader of a small cluster whose followers are scripted.

import { expect, test } from 'vitest';
import { CORRECT_RULES } from '../../../../src/systems/kvpaxos/paxos/rules.ts';
import { firstConfiguration } from '../../../../src/systems/kvpaxos/protocol/configuration.ts';
import {
  clientId,
  replicaId,
  slotAt,
  VIEW_CLIENT,
} from '../../../../src/systems/kvpaxos/protocol/ids.ts';
import { DEFAULT_SETTINGS } from '../../../../src/systems/kvpaxos/protocol/settings.ts';
import {
  initialRecords,
  initialSnapshot,
} from '../../../../src/systems/kvpaxos/replica/bootstrap.ts';
import type { Effect } from '../../../../src/systems/kvpaxos/replica/io.ts';
import { newReplica } from '../../../../src/systems/kvpaxos/replica/replica.ts';
import { ReplicaService } from '../../../../src/systems/kvpaxos/server/service.ts';

const [SELF, PEER] = [replicaId(0), replicaId(1)];
const { electionMs, heartbeatMs } = DEFAULT_SETTINGS;

/** Elects replica 0 of two voters. The other voter then stays silent. */
function electedLeader() {
  const replica = newReplica(SELF, [SELF, PEER], CORRECT_RULES);
  const effects: Effect[] = [];
  let nowMs = 0;
  const service = new ReplicaService(replica, 0, {
    nowMs: () => nowMs,
    perform: (effect) => effects.push(effect),
  });
  const snapshot = initialSnapshot(firstConfiguration([SELF, PEER]));
  const disk = {
    records: initialRecords(SELF),
    snapshot,
    compactedTo: slotAt(0),
    isDoubtful: false,
  };
  const ballot = { round: 1, replica: SELF };
  service.onInput({ kind: 'start', disk, freshLife: 1 });
  service.onInput({ kind: 'timer', timer: 'election' });
  service.onPeerMessage(PEER, { kind: 'support', ballot, life: 0 });
  service.onInput({ kind: 'durable', upTo: replica.written });
  service.onPeerMessage(PEER, {
    kind: 'promise',
    ballot,
    life: 0,
    fromSlot: slotAt(0),
    accepted: [],
  });
  expect(replica.role.kind).toBe('leader');
  const heartbeatAfter = (ms: number): string => {
    nowMs += ms;
    service.onInput({ kind: 'timer', timer: 'heartbeat' });
    return replica.role.kind;
  };
  return { service, effects, heartbeatAfter };
}

test('a leader whose process stalled does not step down before it could read the responses', () => {
  const { heartbeatAfter } = electedLeader();
  expect(heartbeatAfter(10 * electionMs)).toBe('leader');
  expect(heartbeatAfter(heartbeatMs)).toBe('leader');
});

test.each([heartbeatMs, 10 * electionMs])(
  'a leader that hears nothing steps down, with %i ms between its steps',
  (ms) => {
    const { heartbeatAfter } = electedLeader();
    expect(Array.from({ length: 9 }, () => heartbeatAfter(ms)).at(-1)).toBe('follower');
  },
);

test('a client cannot open a view early by using the ID of the read that the view waits for', () => {
  const { service, effects } = electedLeader();
  const answers: unknown[] = [];
  service.onQuery('view {"open":"here"}', (answer) => answers.push(answer));
  const read = { kind: 'read', request: 1, key: '', mode: 'stale' } as const;
  service.onClientMessages([
    { ...read, client: VIEW_CLIENT },
    { ...read, client: clientId(5) },
  ]);
  expect(answers).toEqual([]);
  expect(effects.at(-1)).toMatchObject({ kind: 'reply', message: { client: 5 } });
});

test.each([
  'view ',
  'view null',
  'view {"part":-1,"range":{},"view":1}',
  'view {"part":0,"view":1,"range":{"prefix":5}}',
  'changes {"from":-1,"prefix":""}',
  'changes []',
])('the malformed query %j gets a null answer', (question) => {
  const answers: unknown[] = [];
  electedLeader().service.onQuery(question, (answer) => answers.push(answer));
  expect(answers).toEqual([null]);
});

// Tests the server's I/O-free service on the leader of a small cluster whose followers are scripted.

import { expect, test } from 'vitest';
import { CORRECT_RULES } from '../../../src/kvpaxos/paxos/rules.ts';
import { firstConfiguration } from '../../../src/kvpaxos/protocol/configuration.ts';
import {
  clientId,
  replicaId,
  sessionAt,
  slotAt,
  VIEW_CLIENT,
} from '../../../src/kvpaxos/protocol/ids.ts';
import { DEFAULT_SETTINGS } from '../../../src/kvpaxos/protocol/settings.ts';
import { initialRecords, initialSnapshot } from '../../../src/kvpaxos/replica/bootstrap.ts';
import type { Effect } from '../../../src/kvpaxos/replica/io.ts';
import { newReplica } from '../../../src/kvpaxos/replica/replica.ts';
import { ReplicaService } from '../../../src/kvpaxos/server/service.ts';
import { applyOperation, newKvStore } from '../../../src/kvpaxos/kv/apply.ts';
import { beginSession } from '../../../src/kvpaxos/kv/sessions.ts';
import { OpenViews } from '../../../src/kvpaxos/server/open-views.ts';

const [SELF, PEER] = [replicaId(0), replicaId(1)];
const { electionMs, heartbeatMs } = DEFAULT_SETTINGS;

/** Elects replica 0 of two voters. The other voter then stays silent. */
function electedLeader() {
  const replica = newReplica(SELF, [SELF, PEER], CORRECT_RULES);
  replica.capacity = { ...replica.capacity, clientBytes: 1 << 20 };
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
  return { replica, service, effects, heartbeatAfter };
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
  service.onQuery('view {"open":"here","first":{"range":{}}}', (answer) => answers.push(answer));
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

const LONG = 'v'.repeat(10_000);
const HUNDRED = Array.from({ length: 100 }, (_, index) => index);
const WRITE = {
  kind: 'request',
  client: clientId(1),
  session: sessionAt(1),
  acknowledged: 0,
} as const;

test('waiting reads and early writes are limited by their total size', () => {
  const { replica, service } = electedLeader();
  beginSession(replica.sessions, 1, 0);
  const operation = { kind: 'put', key: 'k', value: LONG } as const;
  service.onClientMessages(
    HUNDRED.map((request) => ({
      kind: 'read',
      client: clientId(2),
      request,
      key: LONG,
      mode: 'leader',
    })),
  );
  service.onClientMessages(
    HUNDRED.map((request) => ({ ...WRITE, request, sequence: request + 2, operation })),
  );
  expect([replica.reads.length, replica.outOfOrder.size]).toEqual([7, 13]);
});

test('a commit with too many keys for the heap is rejected', () => {
  const { service, effects } = electedLeader();
  const set = Object.fromEntries(Array.from({ length: 513 }, (_, key) => [key, null]));
  service.onClientMessages([
    { ...WRITE, request: 1, sequence: 1, operation: { kind: 'commit', if: {}, set } },
  ]);
  expect(effects.at(-1)).toMatchObject({
    message: { reason: expect.stringContaining('more than 512 keys') },
  });
});

test('waiting queries are limited by their total size, and free their room when they end', () => {
  const { service, heartbeatAfter } = electedLeader();
  const answers: unknown[] = [];
  const open = (): void =>
    service.onQuery(`view {"open":"here","first":{"range":{}},"id":"${LONG}"}`, (answer) =>
      answers.push(answer),
    );
  HUNDRED.forEach(open);
  expect(answers).toEqual(Array(93).fill(null));
  for (let beat = 0; beat < 9; beat++) heartbeatAfter(electionMs);
  open();
  expect(answers.slice(93)).toMatchObject(Array(8).fill({ isPassing: true }));
});

function storeWithViews() {
  const { replica } = electedLeader();
  const views = new OpenViews(replica);
  const write = (keys: number, kind: 'put' | 'delete' = 'put'): void => {
    for (let key = 0; key < keys; key++)
      applyOperation(replica.store, { kind, key: String(key), value: LONG });
    views.enforceLimits(0);
  };
  write(100);
  return { replica, views, write, openIds: () => HUNDRED.filter((id) => views.use(id, 0)) };
}

test('the oldest views are closed when the views retain too much overwritten data', () => {
  const { views, write, openIds } = storeWithViews();
  for (let id = 0; id < 5; id++) {
    views.open(id, 0);
    write(20);
  }
  expect(openIds()).toEqual([3, 4]);
  write(100, 'delete');
  expect(openIds()).toEqual([]);
});

test('views of a large store stay open while a few keys change often, but not once the store is replaced', () => {
  const { replica, views, write, openIds } = storeWithViews();
  for (const id of HUNDRED) views.open(id, 0);
  for (let round = 0; round < 100; round++) write(5);
  expect(openIds()).toEqual(HUNDRED);
  replica.store = newKvStore();
  views.enforceLimits(0);
  expect(openIds()).toEqual([]);
});

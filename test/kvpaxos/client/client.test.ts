// Tests the I/O-free client library against scripted responses. Generated campaigns cover its
// behavior against real replicas.

import { expect, test } from 'vitest';
import { ClientCore } from '../../../src/kvpaxos/client/client.ts';
import type { ClientOptions, ClientTimer } from '../../../src/kvpaxos/client/host.ts';
import type { OperationOutcome } from '../../../src/kvpaxos/client/outcome.ts';
import type { KvOperation, KvResult } from '../../../src/kvpaxos/kv/operation.ts';
import { clientId, replicaId, sessionAt } from '../../../src/kvpaxos/protocol/ids.ts';
import { IN_FLIGHT_UNITS } from '../../../src/kvpaxos/protocol/limits.ts';
import type { ClientMessage } from '../../../src/kvpaxos/protocol/message.ts';

function scriptedClient(options: Partial<ClientOptions> = {}) {
  const sent: ClientMessage[] = [];
  const queries: { to: number; question: string }[] = [];
  const outcomes: OperationOutcome[] = [];
  const timers = new Map<string, { timer: ClientTimer; id: number; dueMs: number }>();
  let [nowMs, clients, requests] = [0, 0, 0];
  const core = new ClientCore(
    {
      nowMs: () => nowMs,
      newClientId: () => clientId(++clients),
      newRequestId: () => ++requests,
      send: (_, message) => sent.push(message),
      query: (to, question) => queries.push({ to, question }),
      setTimer: (timer, id, ms) => timers.set(timer + id, { timer, id, dueMs: nowMs + ms }),
      cancelTimer: (timer, id) => timers.delete(timer + id),
    },
    {
      replicas: 3,
      firstReplica: 0,
      timing: { retryMs: 400, redirectMs: 25, deadlineMs: 1000 },
      ...options,
    },
  );
  const last = () => sent.at(-1) as ClientMessage;
  const reply = (fields: object, { client, request } = last()) =>
    core.onReply(replicaId(0), { client, request, ...fields } as never);
  return {
    core,
    sent,
    queries,
    outcomes,
    last,
    reply,
    result: (result: KvResult, to = last()) => reply({ kind: 'reply', result }, to),
    register: () =>
      reply(
        { kind: 'registered', session: sessionAt(clients) },
        sent.findLast(({ kind }) => kind === 'register'),
      ),
    call: (operation: KvOperation) =>
      core.begin(operation, 'leader', (outcome) => outcomes.push(outcome)),
    answer(index: number, answer: unknown) {
      const { to = 0, question = '' } = queries.at(index) ?? {};
      core.onAnswer(replicaId(to), question, answer);
    },
    advance(ms: number) {
      nowMs += ms;
      for (const [key, { timer, id, dueMs }] of [...timers]) {
        if (dueMs <= nowMs && timers.delete(key)) core.onTimer(timer, id);
      }
    },
  };
}

const PUT: KvOperation = { kind: 'put', key: 'x', value: 'a' };
const GET: KvOperation = { kind: 'get', key: 'x' };
const COMMIT: KvOperation = { kind: 'commit', if: { x: 'old' }, set: { x: 'new' } };
const operationsIn = (sent: readonly ClientMessage[]) =>
  sent.flatMap((message) => (message.kind === 'request' ? [message.operation] : []));

test('large writes are sent only up to the in-flight limit, and a read overtakes them', () => {
  const client = scriptedClient();
  for (let key = 0; key < 16; key++)
    client.call({ kind: 'put', key: String(key), value: 'x'.repeat(1 << 20) });
  client.call(GET);
  client.register();
  expect(operationsIn(client.sent)).toHaveLength(IN_FLIGHT_UNITS / 2 ** 20);
  expect(client.sent.map(({ kind }) => kind)).toContain('read');
});

test('the deadline of a call includes the time that it spends queued', () => {
  const client = scriptedClient();
  for (let count = 0; count < 300; count++) client.call(GET);
  client.advance(1000);
  expect(client.outcomes).toHaveLength(300);
});

test('a write after half the session TTL uses a new session, and a pending read survives the change', () => {
  const client = scriptedClient({ settings: { sessionTtlMs: 60_000 } });
  client.call(PUT);
  client.register();
  client.result(null);
  client.advance(29_999);
  client.call(GET);
  client.advance(1);
  client.call(PUT);
  expect(client.sent.slice(-2)).toMatchObject([
    { kind: 'read', client: 2 },
    { kind: 'register', client: 2 },
  ]);
  client.result('a', client.sent.at(-2));
  expect(client.outcomes.at(-1)).toEqual({ kind: 'ok', output: 'a' });
});

test('a failed commit whose values were lost is submitted again if no write followed it', () => {
  const client = scriptedClient();
  client.call(COMMIT);
  client.register();
  client.result(false);
  client.result(true);
  expect(operationsIn(client.sent)).toEqual([COMMIT, COMMIT]);
  expect(client.outcomes).toEqual([{ kind: 'ok', output: true }]);
});

test.each([
  [{ x: 'a' }, 'ok'],
  [true, 'fail'],
])(
  'a failed commit whose values were lost never writes after a later write (result %j)',
  (result, kind) => {
    const client = scriptedClient();
    client.call(COMMIT);
    client.call(PUT);
    client.register();
    client.result(false, client.sent.at(-2));
    expect(operationsIn(client.sent).at(-1)).toEqual({ kind: 'commit', if: { x: 'old' }, set: {} });
    client.result(result);
    expect(client.outcomes).toMatchObject([{ kind }]);
  },
);

test.each([
  [false, { kind: 'fail', reason: 'over quota' }],
  [null, { kind: 'ok', output: null }],
])(
  'a write that exceeds the quota fails only if no earlier attempt took effect (result %j)',
  (result, outcome) => {
    const client = scriptedClient();
    client.call(PUT);
    client.register();
    client.reply({ kind: 'unchanged', reason: 'over quota' });
    expect(client.last()).toMatchObject({ sequence: 1, operation: { kind: 'cas' } });
    expect(client.outcomes).toEqual([]);
    client.result(result);
    expect(client.outcomes).toEqual([outcome]);
  },
);

test('a watch from a revision that the cluster has not reached yields the current state', () => {
  const client = scriptedClient();
  const results: unknown[] = [];
  client.core.watch('', 900).next((result) => results.push(result));
  for (let replica = 0; replica < 3; replica++) client.answer(-1, { problem: 'behind' });
  client.advance(50);
  client.answer(-1, { view: 1, replica: 0, slot: 7, page: { entries: [['x', 'a']], next: null } });
  expect(results).toEqual([
    { kind: 'ok', value: [{ kind: 'state', revision: 7, entries: new Map([['x', 'a']]) }] },
  ]);
});

test('a watch falls back to long polls if no replica answers a first poll at once', () => {
  const client = scriptedClient();
  client.core.watch('', 0).next(() => undefined);
  for (const ms of [400, 400, 400, 50]) client.advance(ms);
  client.answer(-1, { view: 1, replica: 0, slot: 7, page: { entries: [], next: null } });
  expect(client.queries.at(-1)?.question).toContain('"isProbe":false');
});

test('a write fails if the replica refuses to register a session', () => {
  const client = scriptedClient();
  client.call(PUT);
  client.reply({ kind: 'refused', reason: 'this key is read-only' });
  expect(client.outcomes).toEqual([{ kind: 'fail', reason: 'this key is read-only' }]);
});

type ScriptedClient = ReturnType<typeof scriptedClient>;

const STARTS = {
  get: (client: ScriptedClient) => client.call(GET),
  registration: (client: ScriptedClient) => client.call(PUT),
  commit(client: ScriptedClient) {
    client.call(COMMIT);
    client.register();
  },
  listing: ({ core }: ScriptedClient) =>
    core.list('here', { range: {}, withValues: true }).next(() => undefined),
  watch: ({ core }: ScriptedClient) => core.watch('', 0).next(() => undefined),
};

test.each<[keyof typeof STARTS, object | 'a lost connection']>([
  ['get', 'a lost connection'],
  ['get', { kind: 'redirect' }],
  ['get', { kind: 'busy' }],
  ['registration', 'a lost connection'],
  ['commit', 'a lost connection'],
  ['commit', { kind: 'refused', reason: 'too long' }],
  ['commit', { kind: 'unchanged', reason: 'over quota' }],
  ['commit', { kind: 'reply', result: false }],
  ['listing', 'a lost connection'],
  ['listing', { problem: 'no leader' }],
  ['watch', 'a lost connection'],
  ['watch', { problem: 'behind' }],
  ['watch', { problem: 'forgotten' }],
  ['watch', { changes: [], next: 0 }],
  ['watch', { changes: [], next: 0, isCurrent: true }],
])('a %s makes few attempts if each one immediately meets %j', (start, event) => {
  const client = scriptedClient();
  STARTS[start](client);
  for (let turn = 0; turn < 300; turn++) {
    const [from, leader] = [replicaId(turn % 3), (turn + 1) % 3];
    if (event === 'a lost connection')
      for (const isUp of [false, true]) client.core.onLink(from, isUp);
    else if ('kind' in event)
      client.core.onReply(from, { ...client.last(), leader, ...event } as never);
    else client.answer(-1, event);
  }
  expect(client.sent.length + client.queries.length).toBeLessThanOrEqual(10);
});

test('a registration is not retried after the last write has timed out', () => {
  const client = scriptedClient();
  client.call(PUT);
  for (let second = 0; second < 5; second++) client.advance(1000);
  expect(client.sent).toHaveLength(1);
});

test('a read continues in the next session when a write ends its session', () => {
  const client = scriptedClient();
  client.call(GET);
  client.call(PUT);
  client.register();
  client.reply({ kind: 'expired' });
  client.result('a');
  expect(client.outcomes).toMatchObject([{ kind: 'info' }, { kind: 'ok', output: 'a' }]);
});

test('a running client adopts the lowest limit that a replica reports', () => {
  const client = scriptedClient();
  for (const [replica, pipelineMax] of [2, 5].entries())
    client.core.onHello({ replica, replicas: [], settings: { sessionTtlMs: 60_000, pipelineMax } });
  for (let count = 0; count < 9; count++) client.call(GET);
  expect(client.sent).toHaveLength(2);
});

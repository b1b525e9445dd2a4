/** Tests the estimates of rows and locks on the messages of each protocol, and the runs that flows choose. */

import { expect, it } from 'vitest';
import type { Call } from '../../src/race/engine/plan.ts';
import { createRng } from '../../src/race/engine/rng.ts';
import { Arguments } from '../../src/race/search/directed/arguments.ts';
import { Candidates } from '../../src/race/search/flows/candidates.ts';
import { excludes, feeds, rowAccess } from '../../src/race/search/flows/rows.ts';
import type { Trace, Use } from '../../src/race/search/flows/traces.ts';
import { Siblings } from '../../src/race/search/flows/siblings.ts';
import { Walks } from '../../src/race/search/flows/walks.ts';
import type { Document } from '../../src/wire/bson.ts';
import { encodeMessage as encodeMongo } from '../../src/wire/mongodb-messages.ts';
import { mongodb } from '../../src/wire/mongodb.ts';
import { encodePacket, encodeQuery } from '../../src/wire/mysql-inspector.ts';
import { mysql } from '../../src/wire/mysql.ts';
import { encodeMessage as encodePostgres } from '../../src/wire/postgres-inspector.ts';
import { postgres } from '../../src/wire/postgres.ts';
import type { Cell, Content, Protocol, Summary } from '../../src/wire/protocol.ts';
import { Reader } from '../../src/wire/reader.ts';
import { encodeCommand } from '../../src/wire/redis-commands.ts';
import { redis } from '../../src/wire/redis.ts';
import { sqlRequest } from '../../src/wire/sql.ts';

const SERVER = new URL('db://localhost');

function decode(protocol: Protocol, bytes: Buffer) {
  const reader = new Reader();
  reader.push(bytes);
  const request = reader.next(() => protocol.createCodec(SERVER).readRequest(reader));
  if (request === null) throw new Error('The request is incomplete.');
  return request;
}

/** A statement, its parameters and the summary of its response, or a Redis or MongoDB command. */
type Exchange = string | readonly [string, Cell[], Partial<Summary>?] | Document;

function contentOf(exchange: Exchange): Content | undefined {
  if (Array.isArray(exchange)) return sqlRequest(exchange[0], () => exchange[1]).content;
  if (typeof exchange !== 'string')
    return decode(mongodb, encodeMongo(exchange as Document)).content;
  if (/^[A-Z]/.test(exchange)) return decode(redis, encodeCommand(...exchange.split(' '))).content;
  return sqlRequest(exchange, () => []).content;
}

function accessOf(exchange: Exchange) {
  const text = JSON.stringify(exchange);
  const writes = /^\W+(insert|update|SET)|for (update|share)/.test(text) ? ['t'] : [];
  const inserts = /^\W+insert/.test(text) ? writes : [];
  const response = { count: 0, isUnchanged: false, ...(Array.isArray(exchange) && exchange[2]) };
  return rowAccess({ reads: ['t'], writes, inserts }, contentOf(exchange), response);
}

const select = (id: number): Exchange => ['select * from "t" where "t"."id" = $1', [`${id}`]];
const find = (id: number): Exchange => ({ find: 't', filter: { _id: id }, limit: 1 });
const match = (id: number): Exchange => ({ aggregate: 't', pipeline: [{ $match: { _id: id } }] });

it.each<[Exchange, typeof select]>([
  [['update t set n = $1\n  where id = $2', ['2', '1']], select],
  [['update `t` set n = ? where `id` = ?', ['2', '1']], select],
  [['update t set n = 2 where id = any($1)', ['{"1"}']], select],
  ['update t set n = 2 where id in (1)', select],
  ["insert into t (name, id) values ('a, b', 1)", select],
  [['insert into t (n) values ($1)', ['2'], { row: new Map([['id', '1']]) }], select],
  [{ update: 't', updates: [{ q: { _id: 1 }, u: { $set: { n: 2 } } }] }, find],
  [{ insert: 't', documents: [{ n: 2, _id: 1 }] }, match],
])('only a reader of row 1 sees %j', (write, read) => {
  expect([1, 2].map((id) => feeds(accessOf(write), accessOf(read(id))))).toEqual([true, false]);
});

it.each<[Exchange, boolean]>([
  [['update t set n = 1', [], { isUnchanged: true }], false],
  ['SET t 1', true],
  [['update t set n = 1 where id = any($1)', ['{2,1}']], true],
  ['update t set n = 1 where id in (2, 1)', true],
  ['update t set id = 1 where id = 2', true],
  ['update t set n = 1 where id = 2 or n = 0', true],
  [{ update: 't', updates: [{ q: { id: 2 }, u: { $set: { id: 1 } } }] }, true],
  [{ insert: 't', documents: [{ id: 2 }, { id: 1 }] }, true],
])('%j may change row 1: %s', (write, expected) => {
  expect(feeds(accessOf(write), accessOf(select(1)))).toBe(expected);
});

it.each<[Exchange, Exchange, boolean]>([
  ['select n from t where id = 1 for update', 'update t set n = 1 where id = 1', true],
  ['select n from t where id = 1 for update', 'update t set n = 1 where id = 2', false],
  ['select n from t for update', 'insert into t (id) values (1)', false],
  ['select pg_advisory_xact_lock(1)', 'select pg_advisory_xact_lock(1)', true],
  [['select get_lock(?)', ['a']], ['select get_lock(?)', ['b']], false],
  ['WATCH t', 'SET t 1', true],
])('%j excludes %j: %s', (held, other, expected) => {
  expect(excludes(accessOf(held), accessOf(other))).toBe(expected);
});

const completion = (tag: string) =>
  Buffer.concat([encodePostgres('C', `${tag}\0`), encodePostgres('Z', 'I')]);
const mysqlOk = (changed: number, id = 0) => encodePacket(1, Buffer.of(0, changed, id, 0, 0, 0, 0));
const batch = (...firstBatch: Document[]) => encodeMongo({ cursor: { firstBatch } });
const UPDATE = 'update t set n = 1';
const [POSTGRES, MYSQL] = [encodePostgres('Q', `${UPDATE}\0`), encodeQuery(UPDATE)];
const [MONGO, REDIS] = [encodeMongo({ update: 't' }), encodeCommand('exec')];

it.each<[string, Protocol, Buffer, Buffer, Partial<Summary>]>([
  ['a PostgreSQL update', postgres, POSTGRES, completion('UPDATE 1'), { isUnchanged: false }],
  ['a PostgreSQL miss', postgres, POSTGRES, completion('UPDATE 0'), { isUnchanged: true }],
  ['a MySQL miss', mysql, MYSQL, mysqlOk(0), { isUnchanged: true }],
  ['a MySQL procedure', mysql, encodeQuery('call p()'), mysqlOk(0), { isUnchanged: false }],
  ['a MySQL ID', mysql, MYSQL, mysqlOk(1, 7), { isUnchanged: false, row: new Map([['id', '7']]) }],
  ['a MongoDB miss', mongodb, MONGO, encodeMongo({ n: 0 }), { isUnchanged: true }],
  ['a MongoDB batch', mongodb, MONGO, batch({}, {}), { count: 2, isUnchanged: false }],
  ['a Redis list', redis, REDIS, encodeCommand('a,b', 'c'), { count: 2, isUnchanged: false }],
  ['a Redis error', redis, REDIS, Buffer.from('-ERR\r\n'), { isUnchanged: true }],
])('the protocol summarizes %s', (_, protocol, request, bytes, expected) => {
  const reader = new Reader();
  reader.push(bytes);
  const codec = protocol.createCodec(SERVER);
  const response = reader.next(() => codec.readResponse(reader, decode(protocol, request)));
  expect(response?.summarize?.()).toMatchObject(expected);
});

/** Several statements form a transaction. */
function traceOf(call: Call, statements: readonly Exchange[], causes: Trace[] = []): Trace {
  const accesses = statements.map(accessOf);
  const uses = accesses.map((access, at): Use => {
    const held = statements.length > 1 ? accesses.slice(0, at + 1) : [];
    return { ...access, name: `${access.kind}?`, held, size: 1 };
  });
  const changes = uses.filter(({ changed }) => changed.length > 0);
  return {
    id: call[0],
    client: 's',
    call,
    uses,
    changes,
    path: call[0],
    causes,
    isSnapshot: false,
  };
}

it('a walk varies each argument of a method that has never written', () => {
  const [items, users] = [
    ['lamp', 'vase'],
    ['ann', 'bob'],
  ];
  const args = new Arguments(
    new Map([
      ['list', [items, users]],
      ['buy', [items, users]],
    ]),
  );
  const walks = new Walks(args, createRng(1), []);
  walks.add(traceOf(['list', 'lamp', 'ann'], ['insert into t (id) values (1)']), []);
  expect(
    walks
      .next()
      .filter(([method]) => method === 'buy')
      .map(String),
  ).toEqual(['buy,lamp,ann', 'buy,vase,ann', 'buy,lamp,bob']);
});

it.each<[string, Exchange]>([
  ['a read', select(1)],
  [
    'an update that waits for the lock',
    ['update t set n = 0 where id = 1', [], { isUnchanged: true }],
  ],
])('a transaction pauses before its commit for %s', (_, statement) => {
  const bid = traceOf(
    ['bid', 'lamp'],
    ['select n from t where id = 1 for update', 'insert into t (id) values (1)'],
  );
  const candidates = new Candidates();
  candidates.add(bid, []);
  candidates.add(traceOf(['other', 'lamp'], [statement], [bid]), [bid]);
  const races = [candidates.take(), candidates.take()].map(
    (each) => `${each?.paused.id} ${each?.request} ${each?.rivals[0]?.id}`,
  );
  expect(races).toContain('bid insert? other');
});

/** Returns the sequences for the last of `steps`, each of which needs all earlier ones. */
async function siblingsOf(
  values: Record<string, unknown[][]>,
  steps: readonly (readonly [Call, ...Exchange[]])[],
  isShared = false,
): Promise<string[]> {
  const traces: Trace[] = [];
  for (const [call, ...statements] of steps)
    traces.push(traceOf(call, ['insert into t (id) values (0)', ...statements], [...traces]));
  const siblings = new Siblings(new Arguments(new Map(Object.entries(values))), []);
  for (const step of traces.slice(-1)) siblings.add(step, traces.slice(0, -1));
  const sequences: string[] = [];
  const format = (call: Call) => call.map((arg) => Object(arg).nth ?? arg).join(':');
  async function walk(calls: readonly Call[]) {
    sequences.push(calls.map(format).join(' '));
    return isShared ? traces : [];
  }
  while (await siblings.step(walk));
  return sequences;
}

const [ORDERS, TEAMS, AMOUNTS] = [['a', 'b'], ['red'], [20, 30, 10]];

it.each([
  [
    'varies the amounts of siblings whose steps share data',
    true,
    [
      [20, 20],
      [10, 30],
      [30, 30],
    ],
  ],
  ['runs siblings once if their steps share no data', false, [[20, 20]]],
])('the search %s', async (_, isShared, amounts) => {
  const sequences = await siblingsOf(
    { fund: [TEAMS, AMOUNTS], order: [TEAMS, ORDERS, AMOUNTS], pay: [TEAMS, ORDERS] },
    [[['fund', 'red', 30]], [['order', 'red', 'a', 20]], [['pay', 'red', 'a']]],
    isShared,
  );
  expect(sequences).toEqual(
    amounts.map(([a, b]) => `fund:red:30 order:red:a:${a} order:red:b:${b} pay:red:a pay:red:b`),
  );
});

it('a sibling omits the earlier calls on its name', async () => {
  const sequences = await siblingsOf({ order: [ORDERS], cancel: [ORDERS], pay: [ORDERS] }, [
    [['order', 'a']],
    [['cancel', 'b']],
    [['pay', 'a']],
  ]);
  expect(sequences).toEqual(['order:a order:b pay:a pay:b']);
});

it('a sibling gets its own generated ID', async () => {
  const id = { $result: 'order', path: '', call: 'order' };
  const sequences = await siblingsOf({}, [[['order']], [['approve', id]], [['pay', id]]]);
  expect(sequences).toEqual(['order order approve:0 approve:1 pay:0 pay:1']);
});

it('two parties whose rows a step locks change roles in its sibling', async () => {
  const lock = (name: string) => `select n from t where name = '${name}' for update`;
  const [first] = await siblingsOf(
    {
      bid: [
        ['lamp', 'vase'],
        ['ann', 'bob'],
      ],
    },
    [[['bid', 'lamp', 'ann']], [['bid', 'lamp', 'bob'], lock('bob'), lock('ann')]],
  );
  expect(first).toBe('bid:lamp:ann bid:vase:bob bid:lamp:bob bid:vase:ann');
});

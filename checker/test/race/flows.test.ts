/** Tests the estimates of rows and locks on the texts of each protocol, and the runs that flows choose. */

import { expect, it } from 'vitest';
import type { Call } from '../../src/race/engine/plan.ts';
import { createRng } from '../../src/race/engine/rng.ts';
import { Arguments } from '../../src/race/search/directed/arguments.ts';
import { Candidates } from '../../src/race/search/flows/candidates.ts';
import { excludes, feeds, rowAccess } from '../../src/race/search/flows/rows.ts';
import type { Trace, Use } from '../../src/race/search/flows/traces.ts';
import { Walks } from '../../src/race/search/flows/walks.ts';

function accessOf(exchange: string) {
  const [request = '', response = '', id] = exchange.split(' => ');
  const writes = /^(insert|update|SET)|for (update|share)/.test(request) ? ['t'] : [];
  const inserts = request.startsWith('insert') ? writes : [];
  return rowAccess(request, response, { reads: ['t'], writes, inserts }, id);
}

const select = (id: number) => `select * from "t" where "t"."id" = $1 [${id}]`;
const find = (id: number) => `find t filter: {_id: ${id}}, limit: 1`;

it.each([
  ['update t set n = $1 where id = $2 [2, 1] => UPDATE 1', select],
  ['update `t` set n = ? where `id` = ? [2, 1] => OK, 1 affected', select],
  ["insert into t (name, id) values ('a, b', 1) => INSERT 0 1", select],
  ['insert into t (n) values ($1) returning id [2] => {id: 1}', select],
  ['insert into t (n) values (2) => OK, 1 affected => 1', select],
  ['update t updates: [{q: {_id: 1}, u: {$set: {n: 2}}}] => n: 1, nModified: 1', find],
  ['insert t documents: [{n: 2, _id: 1}] => n: 1', find],
])('only a reader of row 1 sees %s', (write, read) => {
  expect([1, 2].map((id) => feeds(accessOf(write), accessOf(read(id))))).toEqual([true, false]);
});

it.each([
  ['update t set n = 1 => UPDATE 0', false],
  ['update t set n = 1 => OK', false],
  ['update t updates: [{q: {}, u: {n: 2}}] => n: 0, nModified: 0', false],
  ['SET t 1 => "OK"', true],
  ['update t set id = 1 where id = 2 => UPDATE 1', true],
  ['update t set n = 1 where id = 2 or n = 0 => UPDATE 1', true],
])('%s may change row 1: %s', (write, expected) => {
  expect(feeds(accessOf(write), accessOf(select(1)))).toBe(expected);
});

it.each([
  ['select n from t where id = 1 for update', 'update t set n = 1 where id = 1', true],
  ['select n from t where id = 1 for update', 'update t set n = 1 where id = 2', false],
  ['select n from t for update', 'insert into t (id) values (1)', false],
  ['select pg_advisory_xact_lock(1)', 'select pg_advisory_xact_lock(1)', true],
  ['select pg_advisory_xact_lock(1)', 'select pg_advisory_xact_lock(2)', false],
  ['WATCH t', 'SET t 1', true],
])('%s excludes %s: %s', (held, other, expected) => {
  expect(excludes(accessOf(held), accessOf(other))).toBe(expected);
});

/** Several statements form a transaction. */
function traceOf(call: Call, statements: readonly string[], causes: Trace[] = []): Trace {
  const accesses = statements.map(accessOf);
  const uses = accesses.map((access, at): Use => {
    const held = statements.length > 1 ? accesses.slice(0, at + 1) : [];
    return { ...access, name: `${access.kind}?`, held, size: '1' };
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

it.each([
  ['a read', select(1)],
  ['an update that waits for the lock', 'update t set n = 0 where id = 1 => UPDATE 0'],
])('a transaction pauses before its commit for %s', (_, statement) => {
  const bid = traceOf(
    ['bid', 'lamp'],
    ['select n from t where id = 1 for update', 'insert into t (id) values (1) => INSERT 0 1'],
  );
  const candidates = new Candidates();
  candidates.add(bid, []);
  candidates.add(traceOf(['other', 'lamp'], [statement], [bid]), [bid]);
  const races = [candidates.take(), candidates.take()].map(
    (each) => `${each?.paused.id} ${each?.request} ${each?.rivals[0]?.id}`,
  );
  expect(races).toContain('bid insert? other');
});

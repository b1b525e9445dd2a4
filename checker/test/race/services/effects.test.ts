/** Tests the classification of requests by their text. */

import { expect, it } from 'vitest';
import { EffectReader } from '../../../src/race/services/effects.ts';
import type { Message } from '../../../src/race/services/host.ts';

const effectsOf = (content: Message['content']) => new EffectReader().of({ content } as Message);

it.each([
  ['select from jobs where due <= now()', true],
  ['select from jobs where CURRENT_TIMESTAMP > due', true],
  ["update jobs set due = now() + interval '1 s'", true],
  ['select id, now(), 1', true],
  ['update jobs set at = now(), n = 1', false],
  ['update jobs set at = CURRENT_TIMESTAMP(3) where id = 1', false],
  ['insert into jobs values (now(), lower($1), now())', false],
  ["select 'now()' -- now()", false],
])('finds whether %j depends on the clock', (sql, usesClock) => {
  expect(effectsOf({ sql }).usesClock).toBe(usesClock);
});

it.each([
  ['select from a for update skip locked', []],
  [
    'INSERT INTO "public"."A b" values (1) on conflict (id) do update set n = 1',
    ['"public"."A b"'],
  ],
  ['insert ignore into `a` values (1) on duplicate key update n = 1', ['`a`']],
  ['with gone as (delete from a returning *) update only b set n = 1', ['a', 'b']],
])('finds the tables that %j writes', (sql, written) => {
  expect(effectsOf({ sql }).written).toEqual(written);
});

it('finds the keys that Redis commands write, and their times to live', () => {
  const commands = [
    'MULTI',
    'GET a',
    'SET b 1 NX EX 2',
    'MSET c 1 d 2',
    'EVALSHA 0f 1 e f',
    'EXEC',
  ];
  expect(
    effectsOf({ commands: commands.map((each) => each.split(' ')), database: () => '0' }),
  ).toMatchObject({
    written: ['b', 'c', 'd', 'e'],
    expiries: [['b', 2_000]],
  });
});

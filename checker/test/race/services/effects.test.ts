/** Tests the classification of requests by their text. */

import { expect, it } from 'vitest';
import { sqlEffects } from '../../../src/race/services/effects.ts';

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
  expect(sqlEffects(sql).usesClock).toBe(usesClock);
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
  expect(sqlEffects(sql).written).toEqual(written);
});

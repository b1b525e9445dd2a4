import { expect, it } from 'vitest';
import { encodeMessage } from '#wire';
import { rewriteKeywords, rewriteRequest } from '../../../src/systems/server/database/sql-clock.ts';

it.each([
  "'it''s current_date'",
  "e'\\' current_date'",
  '"current_date"',
  '$a$ $$ current_date $a$',
  '-- current_date\n',
  '/* current_date */',
  '1 as current_date',
  't.current_date',
  'current_dates',
])('only the keyword after %j becomes a call', (text) => {
  expect(rewriteKeywords(`select ${text}, CURRENT_DATE`)).toBe(`select ${text}, "current_date"()`);
});

it('a prepared statement is rewritten, but its name and parameters are not', () => {
  const request = (sql: string) =>
    Buffer.concat([
      encodeMessage('P', `localtime\0select 'é', $1, ${sql}\0\0\0`),
      encodeMessage('B', 'localtime'),
      encodeMessage('S'),
    ]);
  expect(rewriteRequest(request('localtime(3)'))).toEqual(request('"localtime"(3)'));
});

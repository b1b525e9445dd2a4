// Tests the two small languages of `race`: `ignore` patterns and replay strings.

import { expect, it } from 'vitest';
import { parsePlan, serializePlan } from '../../src/race/engine/replay-string.ts';
import { Ignored } from '../../src/race/oracle/ignored.ts';

it.each([
  ['user.id', 'user.id', true],
  ['user.id', 'user.id.high', true],
  ['user.id', 'user.idle', false],
  ['user.id', 'other.user.id', false],
  ['user.id', 'user-id', false],
  ['*.updated*', 'user.updatedAt', true],
  ['list[].id', 'list.id', true],
])('the pattern %s matches %s: %s', (pattern, path, matches) => {
  expect(new Ignored([pattern]).has(path)).toBe(matches);
});

it.each(['refused', 'lost', 'twice', 'crash'])('a replay string keeps the fault %s', (mishap) => {
  const text = `[["add"]] @ A1.put/${mishap}+5~2`;
  const plan = parsePlan(text);
  expect(plan.order).toEqual([{ name: 'A1.put', mishap, lateMs: 5, ticks: 2 }]);
  expect(serializePlan(plan)).toBe(text);
});

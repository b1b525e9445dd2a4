/** Replays the race that examples.test.ts finds in each example. */

import { describe, expect, it } from 'vitest';
import { SUBJECTS } from './subjects.ts';

const SAVED_RACES: Record<string, readonly [replay: string, failure: string]> = {
  bank: [
    '[["transfer","Bo","Ann",7]] [["transfer","Bo","Ann",7]] @ A1:db.write?',
    'transfer("Bo", "Ann", 7) returns true',
  ],
  buffer: [
    '[["get","y"]] [["put","x","1"],["put","y","1"]] @ B1:timeout B2 B1:db.putAll? A1',
    'get("y") returns null',
  ],
  cache: ['[["get","x"],["get","x"]] [["put","x","1"]] @ A1:db.get=', 'get("x") returns null'],
  jobs: ['setup [["add","mail"]] [["take"]] [["take"]] @ A1:db.update?', 'take() returns "mail"'],
  limiter: [
    'setup [["allow","Ann"]] [["allow","Ann"]] [["allow","Ann"]] @ A1:redis.increment?',
    'allow("Ann") returns true',
  ],
  lock: [
    '[["add","visits"]] [["add","visits"]] @ A1 B1:locks.acquire?+3000 A1:locks.acquire= B1:table.read? A1:table.write?+1 B1:table.write?',
    'add("visits") returns 1',
  ],
  payments: [
    '[["pay","order-1",5]] [["pay","order-1",5]] @ A1:card.charge?',
    'pay("order-1", 5) returns 10',
  ],
  pool: [
    '[["query","users"]] [["query","users"]] [["query","users"]] @ A1 B1 C1:server.connect? A1:server.connect?',
    'query("users") throws Error: too many connections',
  ],
  loader: ['[["put","x","1"],["get","x"]] [["get","x"]] @ A1 B1:db.get=', 'get("x") returns null'],
  locks: [
    '[["transfer","Bo","Ann",5]] [["transfer","Ann","Bo",5]] @ A1 B1:db.add=',
    'transfer("Ann", "Bo", 5) should return but never does',
  ],
  memory: ['[["view","/"]] [["view","/"]] @ B1 A1~0', 'view("/") returns 1'],
  page: [
    '[["choose","tea"],["choose","milk"]] then [["shown"]] @ A1:api.load=',
    'shown() returns "all about tea"',
  ],
  wait: [
    '[["waitFor","a"]] [["register","a"]] @ A1:db.get=',
    'waitFor("a") should return but never does',
  ],
};

describe.each(Object.entries(SUBJECTS))('the saved race of %s', (name, [raceBuggy, raceFixed]) => {
  const saved = SAVED_RACES[name];
  if (saved === undefined) throw new Error(`Add the replay string of ${name} to SAVED_RACES`);
  const [replay, failure] = saved;

  it('fails on the buggy version', async () => {
    await expect(raceBuggy({ replay, keep: false })).rejects.toThrow(failure);
  });

  it('passes on the fixed version', async () => {
    await expect(raceFixed({ replay, keep: false })).resolves.toMatchObject({ runs: 1 });
  });
});

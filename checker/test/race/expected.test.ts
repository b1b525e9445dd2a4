/** Tests the expected results that a race failure reports. */

import { expect, it } from 'vitest';
import { ILLEGAL, UNKNOWN } from '../../src/index.ts';
import type { Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement } from './counter.ts';
import { messageOf } from './message-of.ts';

/** Resolves to the failure message for a racy counter whose results pass through `convert`. */
function raceCounter(convert: (count: number) => unknown, options = {}): Promise<string> {
  const object = (slow: Slow) => {
    const store = slow(new Counter());
    return { op: async () => convert(await racyIncrement(store)) };
  };
  return messageOf(race({ ...SHORT_SEARCH, object, ...options }));
}

/** Replays calls on a counter whose `get` always returns -1, with a correct reference. */
function replayBrokenGet(replay: string): Promise<string> {
  const object = (slow: Slow) => slow(Object.assign(new Counter(), { get: async () => -1 }));
  const calls = { get: [], increment: [] } as const;
  return messageOf(race<Counter>({ object, reference: () => new Counter(), calls, replay }));
}

it.each<[string, (count: number) => unknown, string]>([
  ['a number', Number, 'Expected 2, but got 1.'],
  [
    'an exception',
    (count) => (count > 1 ? Promise.reject(new Error('taken')) : undefined),
    'Expected an exception (Error: taken), but got undefined.',
  ],
  [
    'a class instance',
    (value) => Object.assign(new Counter(), { value }),
    'Expected value to be 2, but got 1.',
  ],
])('reports the expected result when it is %s', async (_, convert, message) => {
  expect(await raceCounter(convert)).toContain(message);
});

it('lists every result that the reference allows for overlapping calls', async () => {
  expect(await replayBrokenGet('[["get"]] [["increment"]] @ A1:db.get=')).toContain(
    'Expected 0 or 1, but got -1.',
  );
});

it('excludes results that contradict the order of non-overlapping calls', async () => {
  expect(await replayBrokenGet('[["increment"],["get"]]')).toContain('Expected 1, but got -1.');
});

it('reports the first mismatch when several results are wrong', async () => {
  expect(await replayBrokenGet('[["get"],["get"]]')).toContain(
    "the first mismatch is client A's get(): expected 0, but got -1.",
  );
});

it('reports no expected result for a `model`', async () => {
  const step = (count: number, _: unknown, output: unknown) =>
    output === UNKNOWN || output === count + 1 ? count + 1 : ILLEGAL;
  const message = await raceCounter(Number, { model: { name: 'counter', init: () => 0, step } });
  expect(message).toContain('not linearizable');
  expect(message).not.toContain('Expected');
});

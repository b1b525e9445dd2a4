/** Tests the deprecated names of `race()` options and of `RaceError.replay`. */

import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Slow } from '../../src/race/index.ts';
import { race, RaceError } from '../../src/race/index.ts';
import { Counter } from './counter.ts';

/** Resolves to the result or the error of a search on an atomic counter. */
const outcomeWith = (options: object): Promise<unknown> =>
  race({
    object: (slow) => {
      const counter = slow(new Counter());
      return { op: () => counter.increment() };
    },
    calls: { op: [] },
    keep: false,
    ...options,
  }).catch((error: unknown) => error);

afterEach(() => vi.restoreAllMocks());

describe.each([
  { alias: 'again', name: 'replay', value: '[["op"]]', expected: { runs: 1 } },
  { alias: 'every', name: 'exhaustive', value: [[['op']], [['op']]], expected: { complete: true } },
  {
    alias: 'like',
    name: 'reference',
    value: () => ({ op: () => 0 }),
    others: { seed: 1, runs: 1000 },
    expected: { name: 'RaceError' },
  },
])('the deprecated option $alias', ({ alias, name, value, others, expected }) => {
  it(`behaves like \`${name}\` and causes no warning`, async () => {
    const warn = vi.spyOn(console, 'warn');
    const outcome = await outcomeWith({ ...others, [name]: value, [alias]: undefined });
    expect(outcome).toMatchObject(expected);
    expect(await outcomeWith({ ...others, [alias]: value })).toEqual(outcome);
    expect(warn).not.toHaveBeenCalled();
  });

  it(`is rejected together with \`${name}\``, async () => {
    expect(String(await outcomeWith({ [name]: value, [alias]: value }))).toContain(
      `TypeError: race: \`${name}\` and its deprecated alias \`${alias}\` are both set`,
    );
  });
});

it('`object` can take `{ slow }`, as in linlab', async () => {
  const object = ({ slow }: { slow: Slow }) => {
    const counter = slow(new Counter());
    return { op: () => counter.increment() };
  };
  const exhaustive = [[['op']], [['op']]];
  expect(await outcomeWith({ object, exhaustive })).toEqual(await outcomeWith({ exhaustive }));
});

it('RaceError exposes the replay string as both `replay` and `again`', () => {
  const replay = '[["op"]]';
  expect(new RaceError('failed', replay)).toMatchObject({ replay, again: replay });
});

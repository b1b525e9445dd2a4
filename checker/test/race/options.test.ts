import { expect, it } from 'vitest';
import type { Slow } from '../../src/race/index.ts';
import { race } from '../../src/race/index.ts';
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

const reset = (): void => undefined;

it.each([
  [{ compareDate: true }, 'race: unknown option `compareDate`. Did you mean `compareData`?'],
  [{ again: '[["op"]]' }, /race: unknown option `again`. Valid options: .*\breplay\b/],
  [
    { object: (slow: Slow) => slow(new Counter(), { fail: true } as object) },
    'slow: unknown option `fail`. Did you mean `fails`?',
  ],
  [
    { services: [{ url: import.meta.dirname, timeoutMS: 1 }], reset },
    'race: services[0]: unknown option `timeoutMS`. Did you mean `timeoutMs`?',
  ],
  [
    { services: [{ uri: import.meta.dirname }], reset },
    'race: services[0]: unknown option `uri`. Did you mean `url`?',
  ],
])('race rejects the unknown option in %o', async (options, message) => {
  const outcome = await outcomeWith(options);
  expect(outcome).toBeInstanceOf(TypeError);
  expect(String(outcome)).toMatch(message);
});

it('`object` can take `{ slow }`, as in linlab', async () => {
  const object = ({ slow }: { slow: Slow }) => {
    const counter = slow(new Counter());
    return { op: () => counter.increment() };
  };
  const exhaustive = [[['op']], [['op']]];
  expect(await outcomeWith({ object, exhaustive })).toEqual(await outcomeWith({ exhaustive }));
});

/**
 * Tests the fields of errors, and generated parts of results, without services.
 *
 * @module-tag slow
 */

import { randomUUID } from 'node:crypto';
import { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { race } from '../../../src/race/index.ts';
import { Counter, SHORT_SEARCH, racyIncrement } from '../counter.ts';
import { messageOf } from '../message-of.ts';
import { sampleOf } from '../../../../test/support/runs.ts';

type Deliver = (count: number, startMs: number) => unknown;

const reject = (fields: object) => Promise.reject(Object.assign(new Error('no'), fields));

class LimitError extends Error {
  readonly #count: number;
  constructor(count: number) {
    super('no');
    this.#count = count;
  }
  get count(): number {
    return this.#count;
  }
}

const search = (deliver: Deliver, isRacy: boolean, options = {}) =>
  messageOf(
    race({
      ...SHORT_SEARCH,
      runs: 10,
      allowInconclusive: true,
      object: (slow) => {
        const store = slow(new Counter());
        const op = async (startMs: number) =>
          deliver(await (isRacy ? racyIncrement(store) : store.increment()), startMs);
        return { op: () => op(Date.now()) };
      },
      ...options,
    }),
  );

let requests = 0;

it.each<[string, Deliver]>(
  sampleOf([
    ['a field of an error', (count) => reject({ count })],
    ['a getter of an error', (count) => Promise.reject(new LimitError(count))],
    ['a URL in an error', (count) => reject({ url: new URL(`file:///${count}`) })],
    ['an aggregated error', (count) => Promise.any([reject({ count })])],
    ['a thrown object', (count) => Promise.reject({ __proto__: null, count })],
    ['an error with a socket', (count) => reject({ response: { count, socket: new Socket() } })],
    [
      'an error with generated fields',
      (count, at) => reject({ count, at, ms: Date.now() - at, key: randomUUID(), nth: ++requests }),
    ],
    ['a result with generated fields', (count, at) => ({ at, [randomUUID()]: count })],
    [
      'generated results and errors together',
      (count) => (count === 1 ? { key: randomUUID() } : reject({ count, nth: ++requests })),
    ],
  ]),
)('finds a lost update in %s, and passes the fix', { tags: 'sampled' }, async (_, deliver) => {
  expect(await search(deliver, true)).toMatch(/not linearizable/);
  expect(await search(deliver, false)).toBe('nothing was found');
});

it('expects only the fields that the error of a reference has', async () => {
  const against = (fields: object) =>
    search((count) => reject({ count, code: 'A' }), false, {
      reference: () => ({ op: () => reject(fields) }),
    });
  expect(await against({ code: 'A' })).toBe('nothing was found');
  expect(await against({ code: 'B' })).toMatch(/not linearizable/);
});

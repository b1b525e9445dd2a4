/** Races a counter with and without a lock. */

import { randomUUID } from 'node:crypto';
import { expect, onTestFinished } from 'vitest';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { deepOnly } from '../../../../test/support/runs.ts';
import { sleep } from './search.ts';

export interface Counter {
  readonly url: string;
  reset(): unknown;
  read(): Promise<unknown>;
  write(n: number): Promise<unknown>;
  /** Turns the new count into the outcome of the call. Without it, only the data shows a lost update. */
  readonly finish?: (n: number) => unknown;
}

type Options = Partial<RaceOptions<{ add(): unknown }>>;

export function raceCounter(
  { url, reset, read, write, finish }: Counter,
  hasLock: boolean,
  options: Options = {},
) {
  const add = async () => {
    const n = Number(await read()) + 1;
    // The other call reads meanwhile.
    if (options.replay !== undefined) await sleep(1);
    await write(n);
    return finish?.(n);
  };
  const object = () => {
    let last: Promise<unknown> = Promise.resolve();
    return { add: hasLock ? () => (last = last.then(add, add)) : add };
  };
  return race({
    services: [url],
    reset,
    object,
    calls: { add: [] },
    ...(options.replay === undefined && { clients: 2, runs: 20, keep: false }),
    ...(!finish && { compareData: true }),
    ...options,
  });
}

/** Only the search tier searches for each rewrite. The others replay two calls that overlap. */
export const [MODE = { replay: '[["add"]] [["add"]] @ A1 B1' }] = deepOnly<Options>({});

export async function expectVerdicts(counter: Counter, options: Options = MODE) {
  await expect(raceCounter(counter, false, options)).rejects.toMatchObject({ name: 'RaceError' });
  return raceCounter(counter, true, options);
}

/** Repeats `write` outside the race until the test ends. */
export function startBystander(write: () => Promise<unknown>, pauseMs: number) {
  const state = { isOver: false };
  const loop = (async () => {
    while (!state.isOver) await write().then(() => sleep(pauseMs));
  })();
  onTestFinished(() => ((state.isOver = true), loop));
}

const recentSeconds = Math.floor(Date.now() / 1e7) * 1e4;

/** Ways to make a count look like a generated value. */
export const DISGUISES: [string, (n: number) => unknown][] = [
  ['a number that looks like a Unix time', (n: number) => recentSeconds + n],
  ['dates that are a second apart', (n: number) => new Date((recentSeconds + n) * 1000)],
  ['text around a UUID', (n: number) => `invoice ${n}-${randomUUID()}`],
  [
    'the claims of a token',
    (n: number) =>
      `eyJhbGci.${Buffer.from(JSON.stringify({ n, jti: randomUUID() })).toString('base64url')}.x`,
  ],
];

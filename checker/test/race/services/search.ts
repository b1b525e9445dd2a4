/** Options that the tests of services share. */

import * as fc from 'fast-check';
import { deepOnly, runs } from '../../../../test/support/runs.ts';

export const key = fc.constantFrom('a', 'b');

/** `RACE_RUNS` raises the number of runs, to look for false alarms. */
export const SEARCH = {
  runs: Number(process.env['RACE_RUNS'] ?? runs(30, 20)),
  keep: false,
} as const;

/** Small cases for a search that should fail. They shrink well within the time limit on a slow machine. */
export const SMALL = { clients: 2, calls: { op: [fc.constant('a')] } } as const;

/** Replays one case. The search tier searches with the options `deep` instead. */
export const directed = (replay: string, deep: object = {}): object =>
  deepOnly(deep)[0] ?? { replay };

/** Returns the options for two equal calls, one of which pauses before `request`. */
export const pausedAt = (request: string, deep: object = SMALL): object =>
  directed(`[["op","a"]] [["op","a"]] @ A1 B1 A1:${request}?`, deep);

/** Returns the options for two equal calls that both read from Redis before either writes. */
export const bothRead = (deep: object = {}): object =>
  directed('[["op","a"]] [["op","a"]] @ A1 B1 A1:redis.get= B1:redis.get=', deep);

/** Returns the options for two calls in turn, the first with a fault such as `pg.commit?/lost`. */
export const faultAt = (request: string): object =>
  directed(`[["op","a"],["op","a"]] @ A1:${request}`);

export const PASSED = 'nothing was found';

export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Joins the lines of one column of a failure message, whose statements are wrapped. */
export const unwrapped = (message: string) => message.replaceAll(/[│\s]+/g, ' ');

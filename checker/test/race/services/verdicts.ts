/** Runs small races of one method against the service that a test file has selected. */

import { AsyncResource } from 'node:async_hooks';
import * as fc from 'fast-check';
import type { RaceOptions } from '../../../src/race/index.ts';
import { race } from '../../../src/race/index.ts';
import { messageOf } from '../message-of.ts';

export type Service = { op(n: number): unknown; read(): unknown };
export type Options = Partial<RaceOptions<Service>> & Partial<Pick<Service, 'read'>>;

export const ONE_CALL = '[["op",1]]';
export const TWO_CALLS = '[["op",1]] [["op",2]]';
export const WRONG_DATA = /^not linearizable: .* writes this data/;

let service: Options;
export const useService = (options: Options) => void (service = options);

export const raceOn = (op: Service['op'], { read, ...options }: Options = {}) =>
  race({
    ...(options.replay === undefined && { runs: 20, clients: 2, keep: false }),
    ...service,
    object: () => ({ op, read: () => read?.() }),
    calls: { op: [fc.constantFrom(1, 2)] },
    ...(read && { then: { read: [] } }),
    ...options,
  });
export const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));

/** Like a pool or a batch, `send` starts a request in the context of the first of the overlapping calls. */
export function withSharedContext(op: (send: <T>(request: () => T) => T) => Promise<unknown>) {
  let context: AsyncResource;
  let active = 0;
  return () => {
    if (active++ === 0) context = new AsyncResource('batch');
    return op((request) => context.runInAsyncScope(request)).finally(() => active--);
  };
}

export const allTrue: Options = {
  invariant: (_, calls) => calls.every(({ result }) => result === true),
};

/** Runs small races of one method against the service that a test file has selected. */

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
    ...(options.replay === undefined && { seed: 1, runs: 20, clients: 2, keep: false }),
    ...service,
    object: () => ({ op, read: () => read?.() }),
    calls: { op: [fc.constantFrom(1, 2)] },
    ...(read && { then: { read: [] } }),
    ...options,
  });
export const search = (...args: Parameters<typeof raceOn>) => messageOf(raceOn(...args));
export const allTrue: Options = {
  invariant: (_, calls) => calls.every(({ result }) => result === true),
};

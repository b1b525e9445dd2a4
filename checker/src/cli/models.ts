/** Implements `porcupine-ts models`. */

import { MODEL_NAMES } from '../internal/formats.ts';
import type { ModelName } from '../internal/formats.ts';
import type { Io } from './io.ts';
import { print } from './io.ts';

/** A summary of each model's operations and their results. */
export const MODEL_DESCRIPTIONS: Readonly<Record<ModelName, string>> = {
  register: 'read -> value, write',
  'cas-register': 'read -> value, write, cas from to -> whether it succeeded (alias: cas)',
  kv: 'get key -> value, put, append, delete, cas from to -> whether it succeeded',
  counter: 'add amount (-> value), read -> value',
  set: 'add -> whether the element was new, remove and contains -> whether it was present',
  setall: 'add, read -> all elements',
  queue: 'enq, deq -> value, first in first out',
  stack: 'push, pop -> value, last in first out',
  pqueue: 'insert, poll and peek -> smallest number',
  mutex: 'acquire, release, with an optional owner',
  'multi-register': 'atomic reads and writes of several registers',
  bank: 'transfer from to amount, balance account, read -> all balances',
  'reentrant-mutex': 'acquire, release; the owner may acquire the lock repeatedly',
  semaphore: 'acquire and release one or more permits',
  'swap-register': 'read -> value, swap -> the old value',
  job: 'workers claim and finish jobs',
  lease: 'acquire, renew and release a timed lease, with request and response times',
};

export function printModels(io: Io, isJson: boolean): void {
  if (isJson) {
    print(io, JSON.stringify({ format: 'porcupine-ts/models@1', models: MODEL_DESCRIPTIONS }));
    return;
  }
  for (const name of MODEL_NAMES) print(io, `${name.padEnd(15)} ${MODEL_DESCRIPTIONS[name]}`);
}

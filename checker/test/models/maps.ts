/**
 * A reference implementation of a key-value map with multi-key commits, and a generator of inputs
 * for it.
 */

import { isDeepStrictEqual } from 'node:util';
import type { KvCommitsOutput } from '../../src/models/kv-commits.ts';
import type { KvExpiringInput, KvInput } from '../../src/index.ts';
import type { InputGenerator } from '../inputs.ts';
import type { Sequential } from '../oracle.ts';
import { sequentialKv } from '../oracle.ts';

type Store = Readonly<Record<string, string>>;

/** The reference implementation. It ignores `ttlMs`, so keys never expire. */
export const sequentialCommits: Sequential<Store, KvExpiringInput, KvCommitsOutput> = {
  ...sequentialKv,
  apply(store, input) {
    if (input.kind !== 'commit') return sequentialKv.apply(store, input);
    const currentValues = Object.fromEntries(
      Object.keys(input.if).map((key) => [key, store[key] ?? null]),
    );
    if (!isDeepStrictEqual(currentValues, input.if)) return [store, currentValues];
    const after = Object.entries({ ...store, ...input.set }).filter(([, value]) => value !== null);
    return [Object.fromEntries(after) as Store, true];
  },
  accepts: (expected, actual) => isDeepStrictEqual(expected, actual),
};

export interface OperationMix {
  /** The average number of appends per ten operations. */
  readonly appends: number;
  readonly keys: 1 | 2;
  readonly commits: 'none' | 'lasting' | 'ending';
  /** The values to write. By default, every written value is unique. */
  readonly texts?: readonly string[];
}

export function mapInputs({
  appends,
  keys,
  commits,
  texts,
}: OperationMix): InputGenerator<Store, KvExpiringInput> {
  return (randomInt, serial, store) => {
    const [key, otherKey] = randomInt(keys) === 0 ? ['x', 'y'] : ['y', 'x'];
    const value = texts?.[randomInt(texts.length)] ?? `${serial}.`;
    if (randomInt(10) < appends) return { kind: 'append', key, value };
    const from = [store[key], null, texts?.[randomInt(texts.length)] ?? '?'][randomInt(3)] ?? null;
    if (commits === 'none' || randomInt(2) === 0) {
      const choices: KvInput[] = [
        { kind: 'get', key },
        { kind: 'get', key },
        { kind: 'put', key, value },
        { kind: 'delete', key },
        { kind: 'cas', key, from, to: value },
      ];
      return choices[randomInt(choices.length)] as KvInput;
    }
    return {
      kind: 'commit',
      if: [{}, { [key]: from }, { [key]: from, [otherKey]: null }][randomInt(3)] ?? {},
      set: { [key]: value, ...[{}, { [otherKey]: value }, { [otherKey]: null }][randomInt(3)] },
      ...(commits === 'ending' && randomInt(2) === 0 ? { ttlMs: 5 } : {}),
    };
  };
}

/**
 * Checks that no search optimization changes a verdict. The search is compared with the brute-force
 * oracle in every search mode and with random subsets of each model's optional hooks.
 */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  kvCommits,
  kvModel,
  nondeterministic,
  transaction,
  UNKNOWN,
  verifyWitness,
} from '../../src/index.ts';
import type { KvInput, Model, Operation } from '../../src/index.ts';
import { history, kvInput } from '../arbitrary.ts';
import { pick } from '../inputs.ts';
import type { InputGenerator } from '../inputs.ts';
import { mapInputs, sequentialCommits } from '../models/maps.ts';
import { isLinearizable, sequentialKv } from '../oracle.ts';
import type { Sequential } from '../oracle.ts';
import { subjects } from '../trust/subjects.ts';
import { searchHistory, SEARCH_MODES } from '../../../test/support/run-search.ts';
import { unpartitionedKv } from './unpartitioned-kv.ts';

const HOOKS = ['isReadOnly', 'observes', 'overwrites', 'enables', 'excludes', 'commutes'] as const;

type Hook = (typeof HOOKS)[number];

/** Returns a copy of the model that has only the given optional hooks. */
function withHooks<S, I, O>(model: Model<S, I, O>, enabledHooks: readonly Hook[]): Model<S, I, O> {
  const { name, init, step, partition, equal, hash, ...rest } = model;
  const state = { ...(equal && { equal }), ...(hash && { hash }) };
  const hooks = Object.fromEntries(
    enabledHooks.map((hook) => [hook, rest[hook]]).filter(([, implementation]) => implementation),
  );
  return { name, init, step, ...(partition && { partition }), ...state, ...hooks };
}

interface Tally {
  linearizable: number;
  violation: number;
  pending: number;
}

function compareVerdicts<S, I, O>(
  model: Model<S, I, O>,
  isValid: (operations: Operation<I, O>[]) => boolean,
  histories: fc.Arbitrary<Operation<I, O>[]>,
  runs: number,
): void {
  const tally: Tally = { linearizable: 0, violation: 0, pending: 0 };
  const fullModel = withHooks(model, HOOKS);
  const property = fc.property(histories, fc.subarray([...HOOKS]), (operations, enabledHooks) => {
    const expected = isValid(operations) ? 'linearizable' : 'violation';
    tally[expected]++;
    if (operations.some((operation) => operation.return === null)) tally.pending++;
    for (const variant of [fullModel, withHooks(model, enabledHooks)]) {
      for (const mode of SEARCH_MODES) {
        const result = searchHistory(variant, operations, mode);
        expect(`${mode}: ${result.verdict}`).toBe(`${mode}: ${expected}`);
        if (result.verdict === 'violation') continue;
        expect(verifyWitness(model, operations, result.witness)).toBeUndefined();
      }
    }
  });
  fc.assert(property, { numRuns: runs, seed: 20261122 });
  expect(tally.linearizable).toBeGreaterThan(runs * 0.2);
  expect(tally.violation).toBeGreaterThan(runs * 0.1);
  expect(tally.pending).toBeGreaterThan(runs * 0.2);
}

function compareWithOracle<S, T, I extends { readonly kind: string }, O>(
  model: Model<S, I, O>,
  spec: Sequential<T, I, O>,
  histories: fc.Arbitrary<Operation<I, O>[]>,
  runs: number,
): void {
  compareVerdicts(model, (operations) => isLinearizable(spec, operations), histories, runs);
}

const DEGENERATE_KV_INPUTS: readonly KvInput[] = [
  { kind: 'put', key: 'x', value: '' },
  { kind: 'append', key: 'x', value: '' },
  { kind: 'cas', key: 'x', from: '', to: '' },
  { kind: 'cas', key: 'x', from: '1', to: '1' },
];

/** Operations that are empty or change nothing, by model name. The usual generators lack them. */
const DEGENERATE_INPUTS: Readonly<Record<string, readonly object[]>> = {
  kv: DEGENERATE_KV_INPUTS,
  'versioned-kv': DEGENERATE_KV_INPUTS,
  'kv-commits': [
    ...DEGENERATE_KV_INPUTS,
    { kind: 'commit', if: {}, set: {} },
    { kind: 'commit', if: { x: null }, set: {} },
    { kind: 'commit', if: { x: '1' }, set: { x: '1' } },
  ],
  'multi-register': [{ kind: 'read', keys: [] }, { kind: 'write', values: {} }, transaction([])],
  bank: [
    { kind: 'transfer', from: 'a', to: 'b', amount: 0 },
    { kind: 'transfer', from: null, to: null, amount: 1 },
    { kind: 'transfer', from: 'a', to: 'b', amount: -2 },
    { kind: 'transfer', from: 'b', to: null, amount: -3 },
  ],
  semaphore: [
    { kind: 'acquire', permits: -1 },
    { kind: 'release', permits: -1 },
  ],
};

/** Replaces one in five inputs with a degenerate one, if the model has any. */
function withDegenerateInputs<T, I>(
  modelName: string,
  input: InputGenerator<T, I>,
): InputGenerator<T, I> {
  const [first, ...others] = (DEGENERATE_INPUTS[modelName] ?? []) as readonly I[];
  if (first === undefined) return input;
  return (randomInt, serial, state) =>
    randomInt(5) === 4 ? pick(randomInt, first, ...others) : input(randomInt, serial, state);
}

interface CoinInput {
  readonly kind: 'toss' | 'look';
}

/** A toss has a hidden result, so the next look rules out a possible state. */
const coin = nondeterministic<number, CoinInput, number | null>({
  name: 'coin',
  init: () => [0],
  step(side, { kind }, output) {
    if (kind === 'toss') return [0, 1];
    return output === UNKNOWN || output === side ? [side] : [];
  },
  isReadOnly: ({ kind }) => kind === 'look',
});

/** One possible behavior of the coin, which generates histories but cannot judge them. */
const alternatingCoin: Sequential<number, CoinInput, number | null> = {
  initial: 0,
  apply: (side, { kind }) => (kind === 'toss' ? [1 - side, null] : [side, side]),
};

/** Declares one test per model, each of which checks `runs` histories. */
export function describePruning(runs: number): void {
  describe('search pruning', () => {
    it.each(subjects)('preserves the verdicts of $name histories', (subject) => {
      subject.visit(({ model, spec, inputs }) => {
        const histories = history(spec, withDegenerateInputs(model.name, inputs.few), 11);
        compareWithOracle(model, spec, histories, runs);
      });
    });

    it('preserves the verdicts of unpartitioned key-value histories', () => {
      const model = unpartitionedKv(kvModel, 'all');
      compareWithOracle(model, sequentialKv, history(sequentialKv, kvInput, 11), runs);
    });

    it('preserves the verdicts of histories with commits', () => {
      const inputs = mapInputs({ appends: 1, keys: 2, commits: 'lasting', texts: ['1', '2'] });
      const histories = history(sequentialCommits, withDegenerateInputs('kv-commits', inputs), 11);
      compareWithOracle(kvCommits, sequentialCommits, histories, runs);
    });

    it('preserves the verdicts of a nondeterministic model whose reads rule out states', () => {
      const inputs = fc.constantFrom<CoinInput['kind']>('look', 'look', 'look', 'toss');
      const histories = history(alternatingCoin, fc.record({ kind: inputs }), 11);
      const isValid = (operations: Operation<CoinInput, number | null>[]): boolean =>
        searchHistory(withHooks(coin, []), operations, 'plain').verdict === 'linearizable';
      compareVerdicts(coin, isValid, histories, runs);
    });
  });
}

/**
 * The search merges values that no operation in the history can distinguish. These tests check that
 * merging shortens the search without changing a verdict.
 */

// @module-tag sampled

import { describe, expect, it } from 'vitest';
import {
  checkOperations,
  checkSequential,
  ILLEGAL,
  kvCommits,
  kvExpiring,
  kvModel,
  versionedKv,
} from '../../src/index.ts';
import type { KvCommitsOutput } from '../../src/models/kv-commits.ts';
import type { KvExpiringInput, Model, Operation } from '../../src/index.ts';
import { isLinearizable, sequentialVersions } from '../oracle.ts';
import { generateHistory, simulateClients } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { runs } from '../../../test/support/runs.ts';
import { mapInputs, sequentialCommits } from './maps.ts';

type MapModel = Model<unknown, KvExpiringInput, KvCommitsOutput>;
type MapOperation = Operation<KvExpiringInput, KvCommitsOutput>;

/**
 * Removes the model's fast paths but keeps `standIn`, which replaces values that no operation
 * observes with one placeholder.
 */
function searchOnly(model: object): MapModel {
  const { standIn, rules, madeFor } = (model as MapModel).monitor ?? {};
  return { ...model, monitor: { standIn, rules, madeFor } } as MapModel;
}

const MAP_MODELS = [
  { model: searchOnly(kvModel), commits: 'none' },
  { model: searchOnly(kvCommits), commits: 'lasting' },
  { model: searchOnly(kvExpiring), commits: 'ending' },
] as const;
const versioned = searchOnly(versionedKv({ initial: null }));

/** These values are prefixes of each other and of the placeholder for unobserved values. */
const TEXTS = ['', 'a', 'b', 'ab', '\uffff', '\uffff.'];

const CONCURRENT_APPENDS = Array.from({ length: 12 }, (_, process): MapOperation => {
  const input = { kind: 'append', key: 'x', value: `${process}.` } as const;
  return { process, input, output: null, call: 0, return: 1 };
});
const REVERSE_ORDER_VALUE = '11.10.9.8.7.6.5.4.3.2.1.0.';
const read = (output: unknown) =>
  ({ process: 12, input: { kind: 'get', key: 'x' }, output, call: 2, return: 3 }) as MapOperation;
const LIMITS = { maxStates: 20_000 };

/** Checks random histories against an oracle, and requires both verdicts to be common. */
function expectAgreement(
  model: MapModel,
  nextHistory: () => MapOperation[],
  oracle: (operations: MapOperation[]) => boolean,
): void {
  const count = runs(4000);
  let linearizableCount = 0;
  for (let index = 0; index < count; index++) {
    const operations = nextHistory();
    const expected = oracle(operations) ? 'linearizable' : 'violation';
    expect(checkOperations(model, operations).verdict, JSON.stringify(operations)).toBe(expected);
    if (expected === 'linearizable') linearizableCount++;
  }
  expect(Math.min(linearizableCount, count - linearizableCount)).toBeGreaterThan(count / 10);
}

describe.each(MAP_MODELS)('$model.name', ({ model, commits }) => {
  it(
    'treating all unobserved values as equal does not change any verdict',
    { tags: 'slow' },
    () => {
      const randomInt = seededRandom(47);
      const inputs = mapInputs({ appends: 3, keys: 2, commits, texts: TEXTS });
      // Omitting a delete from the history makes its key appear to expire.
      const isRecorded = ({ input }: MapOperation) =>
        commits !== 'ending' || input.kind !== 'delete';
      // The brute-force oracle does not model expiry. For expiring keys, the expected verdict comes
      // from the general search without the optimization under test.
      const { monitor: _, ...exactModel } = model;
      expectAgreement(
        model,
        () => generateHistory(sequentialCommits, inputs, randomInt, 10).filter(isRecorded),
        (operations) =>
          commits === 'ending'
            ? checkOperations(exactModel, operations).verdict === 'linearizable'
            : isLinearizable(sequentialCommits, operations),
      );
    },
  );

  it.each([
    ['linearizable', REVERSE_ORDER_VALUE],
    ['violation', `0.${REVERSE_ORDER_VALUE}`],
  ])(
    'returns %s for twelve concurrent appends within 20,000 states',
    { tags: 'slow' },
    (verdict, readValue) => {
      // This pending put could still overwrite the key, so the search cannot use the final read to
      // rule out wrong append orders early.
      const input = { kind: 'put', key: 'x', value: '0.0.' } as const;
      const operations = [
        ...CONCURRENT_APPENDS,
        { process: 13, input, call: 0, return: null },
        read(readValue),
      ];
      expect(checkOperations(model, operations, LIMITS).verdict).toBe(verdict);
    },
  );

  it('decides histories of eight clients that mostly append and often time out', () => {
    const randomInt = seededRandom(48);
    const inputs = mapInputs({ appends: 8, keys: 1, commits });
    for (let index = 0; index < runs(30); index++) {
      const shape = { length: 40, clients: 8, unanswered: 4 };
      const operations = simulateClients(sequentialCommits, inputs, randomInt, shape);
      expect(checkOperations(model, operations, LIMITS).verdict).toBe('linearizable');
    }
  });
});

describe('versioned-kv', () => {
  it(
    'agrees with the brute-force oracle when all unobserved values are treated as equal',
    { tags: 'slow' },
    () => {
      const randomInt = seededRandom(49);
      const spec = sequentialVersions as unknown as typeof sequentialCommits;
      const inputs = mapInputs({ appends: 3, keys: 1, commits: 'none', texts: TEXTS });
      expectAgreement(
        versioned,
        () => generateHistory(spec, (_, serial) => inputs(randomInt, serial, {}), randomInt, 10),
        (operations) => isLinearizable(spec, operations),
      );
    },
  );

  it('finds the order of twelve appends that timed out', () => {
    const pending = CONCURRENT_APPENDS.map((operation) => ({ ...operation, return: null }));
    const operations = [...pending, read({ value: REVERSE_ORDER_VALUE, version: 12 })];
    expect(checkOperations(versioned, operations, LIMITS).verdict).toBe('linearizable');
  });
});

it('timed-out reads of expiring keys add no search states', () => {
  const keys = [...'abcdefgh'];
  const set = Object.fromEntries(keys.map((key) => [key, key]));
  const input = { kind: 'commit', if: {}, set, ttlMs: 5 } as const;
  const timedOutReads = keys.map((key, index): MapOperation => {
    return { process: 1 + index, input: { kind: 'get', key }, call: 0, return: null };
  });
  const operations = [
    { process: 0, input, output: true, call: 0, return: 1 },
    ...timedOutReads,
    read('a'),
  ];
  expect(checkOperations(kvExpiring, operations, { maxStates: 10 }).verdict).toBe('violation');
});

it(
  'the sequential consistency check finds the order of twelve concurrent appends',
  { tags: 'slow' },
  () => {
    const earlyRead = { ...read(REVERSE_ORDER_VALUE), call: -2, return: -1 } as MapOperation;
    expect(
      checkSequential(MAP_MODELS[0].model, [earlyRead, ...CONCURRENT_APPENDS], LIMITS).verdict,
    ).toBe('holds');
  },
);

it('a model that overrides step receives the real values instead of placeholders', () => {
  const [{ model }] = MAP_MODELS;
  const { name, init, partition, monitor } = model;
  const step: MapModel['step'] = (state, input, output) => {
    if (input.kind !== 'get') return model.step(state, input, output);
    return output === `<${String(state)}>` ? state : ILLEGAL;
  };
  const customModel = { name, init, partition, monitor, step } as MapModel;
  expect(
    checkOperations(customModel, [...CONCURRENT_APPENDS.slice(0, 2), read('<1.0.>')]).verdict,
  ).toBe('linearizable');
});

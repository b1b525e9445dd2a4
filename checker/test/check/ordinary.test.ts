/** Tests the record states, the windowed search, the stall limit and the invariants. */

// @module-tag sampled

import { afterEach, describe, expect, it, vi } from 'vitest';
import { searchLimits } from '../../src/cli/check-report.ts';
import { checkInvariants } from '../../src/formats/verdict/invariants.ts';
import { startSpecializedSearch } from '../../src/check/running-search.ts';
import { newBudget } from '../../src/check/budget.ts';
import type { HistoryFile } from '../../src/formats/index.ts';
import { checkOperations, models, transaction, verifyWitness } from '../../src/index.ts';
import type {
  CounterInput,
  Model,
  MultiRegisterInput,
  Operation,
  TransactionStep,
} from '../../src/index.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { isLinearizable, sequentialCounter, sequentialMultiRegister } from '../oracle.ts';
import type { RandomInt } from '../inputs.ts';
import { corruptHistory, generateHistory, simulateClients } from '../trust/random.ts';
import { seededRandom } from '../../../test/support/seeded-random.ts';
import { subjects } from '../trust/subjects.ts';
import { runs } from '../../../test/support/runs.ts';

afterEach(() => vi.restoreAllMocks());

function randomTransaction(
  randomInt: RandomInt,
  key: () => number,
  value: () => number | null,
): MultiRegisterInput {
  const step = (): TransactionStep =>
    randomInt(2)
      ? { kind: 'read', key: `k${key()}` }
      : { kind: 'write', key: `k${key()}`, value: value() };
  return transaction(Array.from({ length: 1 + randomInt(4) }, step));
}

const counterInput = (randomInt: RandomInt): CounterInput =>
  randomInt(2) ? { kind: 'read' } : { kind: 'add', amount: 1 + randomInt(4) };

describe('multi-register states', { tags: 'slow' }, () => {
  it('give the same verdict as the oracle', () => {
    const randomInt = seededRandom(1);
    const verdicts = new Set<string>();
    for (let run = 0; run < 1500; run++) {
      const input = (): MultiRegisterInput =>
        randomTransaction(
          randomInt,
          () => randomInt(2 + (run % 7)),
          () => randomInt(4) || null,
        );
      const operations = generateHistory(sequentialMultiRegister, input, randomInt, 10);
      const { verdict } = checkOperations(models['multi-register'], operations);
      expect(verdict).toBe(
        isLinearizable(sequentialMultiRegister, operations) ? 'linearizable' : 'violation',
      );
      verdicts.add(verdict);
    }
    expect(verdicts.size).toBe(2);
  });

  it('prove a late violation in a number of states that is linear in the history', () => {
    const randomInt = seededRandom(2);
    let serial = 0;
    const input = (): MultiRegisterInput =>
      randomTransaction(
        randomInt,
        () => (serial >> 4) + randomInt(5),
        () => ++serial,
      );
    const shape = { length: runs(10_000), clients: 5, unanswered: 0 };
    const operations = simulateClients(sequentialMultiRegister, input, randomInt, shape);
    const limits = { maxStates: 8 * operations.length };
    const model = models['multi-register'];
    expect(checkOperations(model, operations, limits).verdict).toBe('linearizable');
    const read = {
      process: 9,
      input: { kind: 'read', keys: ['k9'] },
      output: { k9: -1 },
      call: 1e6,
      return: 1e6,
    } as const;
    expect(checkOperations(model, [...operations, read], limits).verdict).toBe('violation');
  });
});

describe('the windowed search', () => {
  it(
    'gives the same verdict as the oracle when pending adds take effect late',
    { tags: 'slow' },
    () => {
      const randomInt = seededRandom(3);
      const verdicts = new Set<string>();
      for (let run = 0; run < 60; run++) {
        const operations: Operation<CounterInput, number | null>[] = [];
        for (let process = 0; process < 8; process++)
          operations.push({
            process,
            input: { kind: 'add', amount: 2 + 2 * randomInt(3) },
            call: 0,
            return: null,
          });
        for (let time = 1, count = 0; time <= 14; time++) {
          count += time < 11 ? 0 : 2 * randomInt(7);
          operations.push({
            process: 8,
            input: { kind: 'read' },
            output: count,
            call: time,
            return: time,
          });
        }
        const model = models.counter;
        const timeline = buildTimeline(model, operations);
        const context = { model, operations, timeline, budget: newBudget({}, 1) };
        const search =
          timeline.partitions[0] && startSpecializedSearch(context, timeline.partitions[0]);
        let status = search?.run(Infinity);
        while (status === 'paused') status = search?.run(Infinity);
        expect(status).toBe(
          isLinearizable(sequentialCounter, operations) ? 'linearizable' : 'violation',
        );
        if (status === 'linearizable')
          expect(verifyWitness(model, operations, [...(search?.order() ?? [])])).toBeUndefined();
        verdicts.add(String(status));
      }
      expect(verdicts.size).toBe(2);
    },
  );

  it('finds the order of a long counter history with timeouts', { tags: 'slow' }, () => {
    const shape = { length: 5000, clients: 5, unanswered: 20 };
    const spec = {
      ...sequentialCounter,
      apply: (count: number, input: CounterInput) =>
        input.kind === 'add' ? ([count + input.amount, null] as const) : ([count, count] as const),
    };
    const operations = simulateClients<number, CounterInput, number | null>(
      spec,
      counterInput,
      seededRandom(4),
      shape,
    );
    expect(checkOperations(models.counter, operations, { maxStates: 100_000 }).verdict).toBe(
      'linearizable',
    );
  });
});

describe('the limit on a stalled search', () => {
  /** Checks sequential adds on a fake clock that each step advances by one millisecond. */
  function checkSlowly(maxStalledMs: number): unknown {
    let now = 0;
    vi.spyOn(performance, 'now').mockImplementation(() => now);
    const model: Model<number, null, null> = {
      name: 'slow',
      init: () => 0,
      step: (count) => (now++, count + 1),
    };
    const operations = Array.from({ length: 10_000 }, (_, call) => ({
      process: 0,
      input: null,
      output: null,
      call,
      return: call,
    }));
    return checkOperations(model, operations, { maxStalledMs });
  }

  it('lets a search run past the limit while it advances', () => {
    expect(checkSlowly(2000)).toMatchObject({ verdict: 'linearizable' });
  });

  it('stops a search that advances too slowly', () => {
    expect(checkSlowly(500)).toMatchObject({ verdict: 'unknown', cause: 'time' });
  });

  it('is the default of the CLI unless the time or the states are limited', () => {
    expect(searchLimits({}, 1000)).toEqual({ maxStalledMs: 21_000 });
    expect(searchLimits({ maxMs: Infinity }, 1000)).toEqual({ maxMs: Infinity });
    expect(searchLimits({ maxStates: 5 }, 1000)).toEqual({ maxStates: 5 });
  });
});

describe('invariants', { tags: 'slow' }, () => {
  it.each(subjects.filter(({ name }) => name === 'counter' || name === 'bank'))(
    'of the $name fail only if the oracle finds a violation',
    ({ name, visit }) => {
      visit(({ model, spec, inputs }) => {
        const randomInt = seededRandom(5);
        const start = model.init();
        const initial: unknown = start instanceof Map ? Object.fromEntries(start) : start;
        let failures = 0;
        for (let run = 0; run < 1500; run++) {
          const generated = generateHistory(spec, inputs.few, randomInt);
          const operations = run % 2 ? generated : corruptHistory(generated, randomInt, 4);
          const history = { model: name, initial, operations } as unknown as HistoryFile;
          if (checkInvariants(history).failure === undefined) continue;
          failures++;
          expect(isLinearizable(spec, operations)).toBe(false);
        }
        expect(failures).toBeGreaterThan(10);
      });
    },
  );
});

/** Tests the search for an order of register writes, and the code that verifies its results. */

// @module-tag sampled

import { expect, it } from 'vitest';
import type { IsolationLevel, TransactionEvent } from '../../src/index.ts';
import type { Transaction } from '../../src/transactions/types.ts';
import { checkTransactions } from '../../src/index.ts';
import { createRng } from '../../src/race/engine/rng.ts';
import { ORDER } from '../../src/transactions/graph.ts';
import { hasExecution, isExecution } from '../../src/transactions/orders/replay.ts';
import { readEvents } from '../../src/transactions/read-events.ts';
import { runs } from '../../../test/support/runs.ts';
import { satisfies } from './oracle.ts';
import { recordStore } from './snapshot-store.ts';

const LEVELS: readonly IsolationLevel[] = [
  'snapshot-isolation',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
];

/** Parses committed transactions such as `wx1 ry2`. A read without a digit returns nil. */
const history = (...transactions: string[]): TransactionEvent[] =>
  transactions.map((text) => ({
    type: 'ok',
    value: text
      .split(' ')
      .map(([action, key = '', value = null]) => [action === 'r' ? 'r' : 'w', key, value]),
  }));

const LONG_FORK = history('wx1 wy1', 'wx2', 'wy2', 'rx2 ry1', 'ry2 rx1');

function eventsOf(transactions: readonly Transaction[]): TransactionEvent[] {
  const events: TransactionEvent[] = [];
  for (const { process, steps, invokeIndex, completeIndex } of transactions) {
    events[Number(invokeIndex)] = { process: Number(process), type: 'invoke', value: steps };
    events[Number(completeIndex)] = { process: Number(process), type: 'ok', value: steps };
  }
  return events.filter(Boolean);
}

it(
  'agrees with the oracle in both directions, and each example violates its level alone',
  { tags: 'slow' },
  () => {
    const names = new Set<string>();
    for (let seed = 0; seed < Math.max(runs(5000), 1500); seed++) {
      const events = recordStore({
        seed,
        count: 5,
        clients: 3,
        keys: 3,
        steps: 3,
        mode: 'unchecked',
      });
      const { levels, anomalies } = checkTransactions(events, { isolation: 'strict-serializable' });
      const examples = anomalies.filter(({ name }) => name.startsWith('no-'));
      for (const { name, transactions, level } of examples) {
        names.add(name);
        expect(satisfies(eventsOf(transactions), level), `seed ${seed}`).toBe(false);
      }
      for (const level of examples.length > 0 || seed < runs(1000) ? LEVELS : [])
        expect(levels[level], `${level}, seed ${seed}`).toBe(
          satisfies(events, level) ? 'valid' : 'violation',
        );
    }
    expect(names.size).toBeGreaterThanOrEqual(5);
  },
);

it.each([
  ['serial', 'serializable'],
  ['snapshot', 'snapshot-isolation'],
] as const)(
  'recovers a %s execution from shuffled transactions without processes',
  { tags: 'slow' },
  (mode, isolation) => {
    for (let seed = 0; seed < runs(400); seed++) {
      const random = createRng(seed);
      const events = recordStore({ seed, count: 60, clients: 4, keys: 8, steps: 4, mode })
        .flatMap(({ type, value }) => (type === 'ok' ? { type, value, rank: random() } : []))
        .sort((a, b) => a.rank - b.rank);
      expect(checkTransactions(events, { isolation }).verdict, `seed ${seed}`).toBe('valid');
    }
  },
);

it('reduces a violation in a long history to its own transactions', { tags: 'slow' }, () => {
  const events = recordStore({
    seed: 1,
    count: 1000,
    clients: 10,
    keys: 30,
    steps: 4,
    mode: 'serial',
  });
  const { anomalies } = checkTransactions(events.toSpliced(900, 0, ...LONG_FORK));
  expect(anomalies).toMatchObject([
    {
      name: 'no-snapshot-order',
      level: 'snapshot-isolation',
      transactions: LONG_FORK.map(({ value }) => ({ steps: value })),
    },
  ]);
  expect(anomalies[0]?.summary).toContain(
    'If T2 wrote key x before T1, the dependencies form the cycle T1 commits -> T4 reads -> T1 commits.',
  );
});

it('names the limit that stopped the search, and rejects an invalid limit', () => {
  expect(checkTransactions(LONG_FORK, { maxStates: 1 })).toMatchObject({
    verdict: 'unknown',
    cause: 'states',
    levels: { 'repeatable-read': 'unknown' },
  });
  expect(checkTransactions(LONG_FORK, { maxMs: 0 })).toMatchObject({
    verdict: 'unknown',
    cause: 'time',
  });
  expect(() => checkTransactions([], { maxStates: NaN })).toThrow('maxStates must be a number');
});

it('verifies only schedules that obey the rules', () => {
  const accepts = (
    events: TransactionEvent[],
    schedule: string,
    hasSnapshots = true,
    order: number = ORDER.none,
  ): boolean =>
    isExecution(readEvents(events, null), { hasSnapshots, order }, Array.from(schedule, Number));
  const stale = history('wx1', 'rx');
  expect(
    ['1100', '0101', '0011', '11', '110', '111100'].filter((each) => accepts(stale, each)),
  ).toEqual(['1100', '0101']);
  expect(accepts(stale, '0101', false)).toBe(false);
  expect(accepts(history('wx1', 'wx2'), '0101')).toBe(false);
  expect(
    accepts(
      stale.map((event) => ({ ...event, process: 0 })),
      '0101',
      true,
      ORDER.process,
    ),
  ).toBe(false);
  const timed = stale.flatMap((event) => [{ ...event, type: 'invoke' } as const, event]);
  expect(
    [ORDER.process, ORDER.realtime].map((order) => accepts(timed, '0101', true, order)),
  ).toEqual([true, false]);
  const skew = readEvents(history('rx wy1', 'ry wx1'), null);
  expect(
    [true, false].map((hasSnapshots) => hasExecution(skew, { hasSnapshots, order: ORDER.none })),
  ).toEqual([true, false]);
});

// Tests the checking of predicate reads, inserts and deletes.

import fc from 'fast-check';
import type { IsolationLevel } from 'linlab/porcupine';
import { expect, it } from 'vitest';
import type { ClientEvent } from '../../../src/systems/shared/clients.ts';
import { findAnomalies } from '../../../src/systems/transactions/check.ts';
import type { RecordedStep } from '../../../src/systems/transactions/steps.ts';
import { resultsOf, stepsOf } from '../../../src/systems/transactions/steps.ts';

type Txn = readonly [type: 'ok' | 'fail' | 'info', ...steps: RecordedStep[]];

const select = (...ids: number[]): RecordedStep => ['select', 0, ids];
const insert = (id: number): RecordedStep => ['insert', 0, id];
const remove = (count: number): RecordedStep => ['delete', 0, count];

function check(isolation: IsolationLevel, txns: readonly Txn[]) {
  const history = txns.flatMap(([type, ...output], process): ClientEvent[] => {
    const steps = output.map((step) => (step[0] === 'insert' ? step : step.with(2, null)));
    return [
      { process, type: 'invoke', time: 0, input: { kind: 'txn', steps } },
      { process, type, time: 0, ...(type === 'ok' && { output }) },
    ];
  });
  const found = findAnomalies(history, {
    isolation,
    requestedSteps: stepsOf,
    completedSteps: resultsOf,
  });
  return typeof found === 'string' ? found : found.map(({ name }) => name);
}

it.each<[string, IsolationLevel, IsolationLevel, ...Txn[]]>([
  [
    'G2',
    'serializable',
    'repeatable-read',
    ['ok', select(0), insert(1)],
    ['ok', select(0), insert(2)],
  ],
  [
    'PMP',
    'snapshot-isolation',
    'monotonic-atomic-view',
    ['ok', select(0), select(0, 1)],
    ['ok', insert(1)],
  ],
  [
    'PMP',
    'repeatable-read',
    'monotonic-atomic-view',
    ['ok', select(0), remove(0)],
    ['ok', remove(1)],
  ],
  [
    'OTV',
    'monotonic-atomic-view',
    'read-committed',
    ['ok', select(0, 1), select(0)],
    ['ok', insert(1)],
  ],
  ['G1a', 'read-committed', 'read-uncommitted', ['ok', select(0), select()], ['fail', remove(1)]],
])('%s violates %s but not %s', (name, strong, weak, ...txns) => {
  expect(check(strong, txns)).toContain(name);
  expect(check(weak, txns)).toEqual([]);
});

it('names the remedy if the initial rows are missing', () => {
  expect(check('serializable', [['ok', select()]])).toMatch(/Create those rows/);
});

function hasSerialOrder(txns: readonly Txn[], before = new Set<unknown>([0])): boolean {
  if (txns.every(([type]) => type !== 'ok')) return true;
  return txns.some(([type, ...steps], index) => {
    const rows = new Set(before);
    const matches = steps.map(([action, , value]) => {
      if (action === 'insert') return rows.add(value).size > 0;
      if (action === 'delete') return Number(rows.delete(0)) === value;
      return (
        (value as number[]).length === rows.size && (value as number[]).every((id) => rows.has(id))
      );
    });
    return (
      (type === 'info' || (type === 'ok' && matches.every(Boolean))) &&
      hasSerialOrder(txns.toSpliced(index, 1), rows)
    );
  });
}

it('agrees with a search through all serial orders', { tags: 'slow' }, () => {
  const step = fc.oneof(
    fc.subarray([0, 1, 2]).map((ids) => select(...ids)),
    fc.constant(insert(0)),
    fc.nat(1).map(remove),
  );
  const txn = fc.tuple(
    fc.constantFrom('ok', 'ok', 'ok', 'fail', 'info'),
    fc.array(step, { minLength: 1, maxLength: 2 }),
  );
  let passes = 0;
  for (const sample of fc.sample(fc.array(txn, { minLength: 2, maxLength: 4 }), {
    seed: 1,
    numRuns: 1000,
  })) {
    let id = 0;
    const txns = sample.map(([type, steps]): Txn => [
      type,
      ...steps.map((each) => (each[0] === 'insert' ? insert(++id) : each)),
    ]);
    const isSerial = hasSerialOrder(txns);
    passes += Number(isSerial);
    // A read cannot tell which of several indeterminate transactions deleted a row.
    if (isSerial || txns.every(([type]) => type !== 'info'))
      expect(check('serializable', txns).length === 0, JSON.stringify(txns)).toBe(isSerial);
  }
  expect(passes).toBeGreaterThan(100);
});

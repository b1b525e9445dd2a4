import { defineSystem, fc, fresh, resultOf } from 'linlab';
import { models } from 'linlab/porcupine';
import { expect, test } from 'vitest';
import { withExpectedValues } from '../../../src/lab/generate/expected-values.ts';
import { OperationSequences } from '../../../src/lab/plan/sequences.ts';
import type { Operations } from '../../../src/lab/run/operations.ts';
import { referencesIn } from '../../../src/lab/run/references.ts';
import { operationsIn } from '../../../src/systems/shared/probes.ts';
import { scenarioWith } from '../simulated/systems.ts';

const define = (options: object) =>
  defineSystem({
    name: 'shop',
    command: 'shop {port}',
    operations: { place: { cart: fresh() }, cancel: { id: resultOf('place', 'id') } },
    perform: () => null,
    rules: { holds: () => true },
    ...options,
  });

const generatorOf = (operations: object) => define({ operations }).operations as Operations;
const samplesOf = (operations: Operations, kind: string) =>
  Array.from({ length: 30 }, (_, seed) => operations.draw(kind, seed, 0));
const OBJECT = { command: undefined, open: () => ({}), model: models.setall };

test.each<[string, object]>([
  ['there is nothing to check', { rules: {} }],
  ['`rules` must be an object', { rules: () => true }],
  ['rules["paid"] must be a function', { rules: { paid: true } }],
  ['remove `guarantees`', { guarantees: ['exactly-once'] }],
  ['`rules` needs a system with `node` or `command`', OBJECT],
  ['`resultOf` needs a system with `node` or `command`', { ...OBJECT, rules: undefined }],
  ["pay uses resultOf('order')", { operations: { pay: { id: resultOf('order') } } }],
  [
    'a, b can never run',
    { operations: { a: { b: resultOf('b') }, b: { a: resultOf('a') }, c: {} } },
  ],
  ['`retries` names pay', { retries: { pay: 1 } }],
  ['`retries` must be a non-negative integer', { retries: { place: Infinity } }],
  ['roles.bank: `faults` must be a list', { roles: { bank: { command: 'x', faults: ['fire'] } } }],
  [
    'needs reads that do not use `resultOf`',
    {
      model: models.setall,
      guarantees: ['eventual'],
      operations: { add: { element: fresh() }, read: { id: resultOf('add') } },
    },
  ],
])('defineSystem reports: %s', (message, options) => {
  expect(() => define(options)).toThrow(message);
});

test('a definition with only invariants needs no model', () => {
  const system = define({ rules: undefined, state: () => 0, invariants: { holds: () => true } });
  expect(system.property).toBe('its invariants');
});

test('nested records equal their saved form, and shrink next to a reference', () => {
  const items = fc.array(
    fc.record({ count: fc.nat(9), tags: fc.dictionary(fc.string(), fc.nat()) }),
  );
  const operations = generatorOf({ open: {}, add: { cart: resultOf('open'), items } });
  const samples = samplesOf(operations, 'add');
  expect(samples).toStrictEqual(JSON.parse(JSON.stringify(samples)));
  const cart = { $result: 'open', path: '', nth: -2 };
  const add = { kind: 'add', cart, items: [{ count: 3, tags: {} }] };
  expect([...operations.simpler(add)].slice(0, 2)).toEqual([
    { ...add, cart: { ...cart, nth: -1 } },
    { ...add, items: [] },
  ]);
});

test('different fields come from one result, and a repeated field may come from another', () => {
  const [id, pin] = [resultOf('open', 'id'), resultOf('open', 'pin')];
  const operations = generatorOf({ open: {}, transfer: { from: id, pin, to: id } });
  const positions = samplesOf(operations, 'transfer').map((transfer) =>
    referencesIn(transfer).map(({ nth }) => nth),
  );
  expect(positions.every(([from, ofPin]) => from === ofPin)).toBe(true);
  expect(positions.some(([from, , to]) => from !== to)).toBe(true);
});

test('a generated case gets the missing steps of a workflow once', () => {
  const operations = generatorOf({
    refund: { payment: resultOf('pay') },
    pay: { body: fc.record({ order: resultOf('place', 'id') }) },
    place: { cart: fresh(), replaces: fc.option(resultOf('place', 'id')) },
  });
  const drawn = scenarioWith(samplesOf(operations, 'refund').slice(0, 2));
  const completed = withExpectedValues(drawn, operations);
  const steps = operationsIn(completed);
  expect(steps.map(({ kind }) => kind)).toEqual(['place', 'pay', 'refund', 'refund']);
  expect(steps[0]?.['replaces']).toBeNull();
  expect(withExpectedValues(completed, operations)).toEqual(completed);
});

test('a saved step is refused if the definition now uses another field', () => {
  const problemWith = (path: string) =>
    define({}).operations?.problemWith({ kind: 'cancel', id: { $result: 'place', path } });
  expect(problemWith('id')).toBeNull();
  expect(problemWith('orderId')).toContain(
    "resultOf('place', 'orderId'), but its definition does not",
  );
});

test('a planned case reuses a key only in writes that can generate it', () => {
  const [pay, put] = [{ key: fresh() }, { key: fc.constantFrom('x', 'y') }];
  const workload = new OperationSequences(generatorOf({ pay, put }), 1);
  const reusers = (key: string) =>
    workload
      .followUp(
        [{ afterMs: 0, operation: { kind: key === '0.' ? 'pay' : 'put', key } as never }],
        0,
      )
      .flatMap(({ operation }) => (operation.key === key ? operation.kind : []));
  expect(['0.', 'x', 'y'].map(reusers)).toEqual([[], ['put'], ['put']]);
});

/**
 * Tests models derived from built-in models. A derived model may use the original monitor (fast
 * path) only if its behavior is unchanged.
 */

import { expect, it } from 'vitest';
import {
  casRegister,
  checkOperations,
  explain,
  ILLEGAL,
  keyed,
  kvModel,
  models,
  register,
} from '../../src/index.ts';
import type { CasRegisterInput, Model, RegisterInput, SetInput } from '../../src/index.ts';
import type { RegisterValue } from '../../src/models/register.ts';

const read = (output: number | null) =>
  [{ process: 0, input: { kind: 'read' as const }, output, call: 0, return: 1 }] as const;

it('a model that overrides init is checked against its own initial value', () => {
  const fromZero = { ...models.register, init: () => 0 };
  expect(checkOperations(fromZero, read(0)).verdict).toBe('linearizable');
  expect(checkOperations(fromZero, read(null)).verdict).toBe('violation');
  expect(checkOperations(models.register, read(0)).verdict).toBe('violation');
});

it('a model that overrides step is checked with its own step function', () => {
  const rejectingModel = { ...models.register, step: () => ILLEGAL } as typeof models.register;
  expect(checkOperations(rejectingModel, read(null)).verdict).toBe('violation');
});

it('a kv model without its partition function treats all keys as one', () => {
  const { partition, ...unpartitioned } = kvModel;
  expect(partition).toBeDefined();
  const put = (key: string, call: number) => ({
    process: call,
    input: { kind: 'put' as const, key, value: key },
    output: null,
    call,
    return: call + 1,
  });
  const get = {
    process: 9,
    input: { kind: 'get' as const, key: 'x' },
    output: 'y',
    call: 8,
    return: 9,
  };
  // The step function models a single key, so the last put wins regardless of its key.
  expect(checkOperations(unpartitioned, [put('x', 0), put('y', 2), get]).verdict).toBe(
    'linearizable',
  );
  expect(checkOperations(kvModel, [put('x', 0), put('y', 2), get]).verdict).toBe('violation');
});

it.each([
  ['register', register, models.register],
  ['cas-register', casRegister, models['cas-register']],
] as const)(
  'a %s created with an initial value still uses its monitor',
  (_, createModel, fromNull) => {
    const fromZero = createModel({ initial: 0 }) as Model<
      RegisterValue,
      CasRegisterInput,
      RegisterValue
    >;
    for (const [output, verdict] of [
      [0, 'linearizable'],
      [null, 'violation'],
    ] as const) {
      const result = checkOperations(fromZero, read(output));
      expect(result).toMatchObject({ verdict, states: 0 });
      if (result.verdict === 'violation') expect(result.certificate).not.toBeNull();
    }
    expect(checkOperations(fromNull as typeof fromZero, read(0)).verdict).toBe('violation');
    expect(explain(fromZero, read(null))).toMatchObject({ anomaly: 'value-never-written' });
  },
);

const keyedOperation = (
  key: string,
  input: RegisterInput,
  output: RegisterValue,
  call: number,
) => ({
  process: call,
  input: { ...input, key },
  output,
  call,
  return: call + 1,
});

it('keyed registers use the register monitor and are checked independently', () => {
  const keyedModel = keyed(
    models.register as Model<
      RegisterValue,
      RegisterInput & { readonly key: string },
      RegisterValue
    >,
    ({ key }) => key,
  );
  const write = keyedOperation('x', { kind: 'write', value: 1 }, null, 0);
  const validHistory = [
    write,
    keyedOperation('y', { kind: 'read' }, null, 2),
    keyedOperation('x', { kind: 'read' }, 1, 4),
  ];
  expect(checkOperations(keyedModel, validHistory)).toMatchObject({
    verdict: 'linearizable',
    states: 0,
  });
  const invalidHistory = [...validHistory, keyedOperation('y', { kind: 'read' }, 1, 6)];
  expect(checkOperations(keyedModel, invalidHistory)).toMatchObject({
    verdict: 'violation',
    partition: 'y',
    states: 0,
  });
});

it('keyed sets are partitioned by key and element', () => {
  const keyedModel = keyed(
    models.set as Model<boolean, SetInput & { readonly key: string }, boolean>,
    ({ key }) => key,
  );
  const contains = (key: string, element: number, output: boolean, call: number) => ({
    process: call,
    input: { kind: 'contains' as const, key, element },
    output,
    call,
    return: call + 1,
  });
  expect(
    checkOperations(keyedModel, [contains('x', 1, false, 0), contains('y', 1, true, 2)]),
  ).toMatchObject({
    verdict: 'violation',
    partition: '["y",1]',
    states: 0,
  });
  // JSON encodes both NaN and Infinity as null, but they must get different partition keys.
  const add = {
    ...contains('x', NaN, true, 0),
    input: { kind: 'add' as const, key: 'x', element: NaN },
  };
  expect(checkOperations(keyedModel, [add, contains('x', Infinity, true, 2)])).toMatchObject({
    verdict: 'violation',
    partition: '["x",["Infinity"]]',
  });
});

/**
 * Random input generators for every data type. `few` uses a handful of values, so that operations
 * conflict. `unique` never writes a value twice, as the fast paths require.
 */

import { transaction } from '../src/index.ts';
import type {
  CasRegisterInput,
  CounterInput,
  KvInput,
  MultiRegisterInput,
  MutexInput,
  PqueueInput,
  QueueInput,
  RegisterInput,
  SetAllInput,
  SetInput,
  StackInput,
} from '../src/index.ts';
import type { RegisterValue } from '../src/models/register.ts';
import type { Scalar } from '../src/models/scalar.ts';

/** Returns a random integer from 0 (inclusive) to `end` (exclusive). */
export type RandomInt = (end: number) => number;

/**
 * Generates an input. `serial` is unique within the history, and `state` is the oracle's current
 * state.
 */
export type InputGenerator<S, I> = (randomInt: RandomInt, serial: number, state: S) => I;

export interface InputGenerators<S, I> {
  readonly few: InputGenerator<unknown, I>;
  readonly unique: InputGenerator<S, I>;
}

export function pick<T>(randomInt: RandomInt, first: T, ...others: readonly T[]): T {
  const index = randomInt(others.length + 1);
  return index === 0 ? first : (others[index - 1] as T);
}

/**
 * Picks the expected value of a cas: the current value half of the time, otherwise null or an
 * arbitrary value.
 */
function pickExpectedValue<S, V>(
  randomInt: RandomInt,
  state: S,
  valueOf: (serial: number) => V,
): S | V | null {
  const kind = randomInt(8);
  if (kind < 4) return state;
  return kind === 4 ? null : valueOf(randomInt(10));
}

const pickValue = (randomInt: RandomInt): RegisterValue =>
  pick(randomInt, '1', '2', '3', '1', '2', '3', '3', null);

export const registerInputs: InputGenerators<RegisterValue, RegisterInput> = {
  few: (randomInt) =>
    randomInt(2) === 0 ? { kind: 'read' } : { kind: 'write', value: pickValue(randomInt) },
  unique: (randomInt, serial) =>
    randomInt(3) > 0 ? { kind: 'read' } : { kind: 'write', value: serial + 1 },
};

export const casInputs: InputGenerators<RegisterValue, CasRegisterInput> = {
  few(randomInt) {
    const kind = pick(randomInt, 'read', 'write', 'cas');
    if (kind === 'read') return { kind };
    if (kind === 'write') return { kind, value: pickValue(randomInt) };
    return { kind, from: pickValue(randomInt), to: pickValue(randomInt) };
  },
  unique(randomInt, serial, state) {
    const kind = pick(randomInt, 'read', 'write', 'cas', 'read', 'cas');
    if (kind === 'read') return { kind };
    if (kind === 'write') return { kind, value: serial + 1 };
    return {
      kind,
      from: pickExpectedValue(randomInt, state, (other) => other + 1),
      to: serial + 1,
    };
  },
};

const pickKvKind = (randomInt: RandomInt): KvInput['kind'] =>
  pick(randomInt, 'get', 'put', 'append', 'delete', 'cas', 'get', 'get', 'append', 'cas');

/**
 * Returns a unique string. Its terminator makes every concatenation of such strings unambiguous.
 */
const uniqueString = (serial: number): string => `${serial};`;

export const kvInputs: InputGenerators<Readonly<Record<string, string>>, KvInput> = {
  few(randomInt) {
    const kind = pickKvKind(randomInt);
    const key = pick(randomInt, 'x', 'x', 'y');
    if (kind === 'get' || kind === 'delete') return { kind, key };
    const value = pick(randomInt, '1', '2', '3');
    if (kind !== 'cas') return { kind, key, value };
    return { kind, key, from: pick(randomInt, '1', '2', '3', '12', null), to: value };
  },
  unique(randomInt, serial, store) {
    const kind = pickKvKind(randomInt);
    const key = pick(randomInt, 'x', 'x', 'y');
    if (kind === 'get' || kind === 'delete') return { kind, key };
    if (kind !== 'cas') return { kind, key, value: uniqueString(serial) };
    return {
      kind,
      key,
      from: pickExpectedValue(randomInt, store[key] ?? null, uniqueString),
      to: uniqueString(serial),
    };
  },
};

export const counterInputs: InputGenerators<number, CounterInput> = {
  few: (randomInt) =>
    randomInt(2) === 0
      ? { kind: 'read' }
      : { kind: 'add', amount: pick(randomInt, 1, 2, -1, 1, 0) },
  unique: (randomInt, serial) =>
    randomInt(2) === 0 ? { kind: 'read' } : { kind: 'add', amount: 2 ** (serial % 40) },
};

const pickSetKind = (randomInt: RandomInt): SetInput['kind'] =>
  pick(randomInt, 'add', 'remove', 'contains');

export const setInputs: InputGenerators<readonly Scalar[], SetInput> = {
  few: (randomInt) => ({
    kind: pickSetKind(randomInt),
    element: pick<Scalar>(randomInt, 1, 1, '1'),
  }),
  unique(randomInt, serial, elements) {
    const kind = pickSetKind(randomInt);
    if (kind === 'add') return { kind, element: serial };
    return { kind, element: elements[randomInt(elements.length + 1)] ?? randomInt(10) };
  },
};

export const setAllInputs: InputGenerators<readonly Scalar[], SetAllInput> = {
  few: (randomInt) =>
    randomInt(2) === 0
      ? { kind: 'read' }
      : { kind: 'add', element: pick<Scalar>(randomInt, 1, 2, '2') },
  unique: (randomInt, serial) =>
    randomInt(2) === 0 ? { kind: 'read' } : { kind: 'add', element: serial },
};

export const queueInputs: InputGenerators<readonly Scalar[], QueueInput> = {
  few: (randomInt) =>
    randomInt(2) === 0 ? { kind: 'deq' } : { kind: 'enq', value: 1 + randomInt(3) },
  unique: (randomInt, serial) =>
    randomInt(2) === 0 ? { kind: 'deq' } : { kind: 'enq', value: serial },
};

export const stackInputs: InputGenerators<readonly Scalar[], StackInput> = {
  few: (randomInt) =>
    randomInt(2) === 0 ? { kind: 'pop' } : { kind: 'push', value: 1 + randomInt(3) },
  unique: (randomInt, serial) =>
    randomInt(2) === 0 ? { kind: 'pop' } : { kind: 'push', value: serial },
};

/** Multiplying by 37 modulo 101 shuffles the unique values without repeating any. */
export const pqueueInputs: InputGenerators<readonly number[], PqueueInput> = {
  few(randomInt) {
    const kind = pick(randomInt, 'insert', 'poll', 'insert', 'poll', 'peek');
    return kind === 'insert' ? { kind, value: randomInt(3) - 1 } : { kind };
  },
  unique(randomInt, serial) {
    const kind = pick(randomInt, 'insert', 'poll', 'insert', 'poll', 'peek');
    const value = 101 * Math.floor(serial / 101) + ((serial * 37) % 101);
    return kind === 'insert' ? { kind, value } : { kind };
  },
};

export const mutexInputs: InputGenerators<{ readonly by: Scalar | null } | null, MutexInput> = {
  few: (randomInt) => ({
    kind: pick(randomInt, 'acquire', 'release'),
    owner: pick<Scalar | null>(randomInt, 'a', 'b', 'a', 'b', null),
  }),
  unique(randomInt, serial, holder) {
    if (randomInt(2) === 0) return { kind: 'acquire', owner: serial };
    return { kind: 'release', owner: randomInt(4) === 0 ? randomInt(10) : (holder?.by ?? serial) };
  },
};

const pickRegister = (randomInt: RandomInt): string => pick(randomInt, 'x', 'y', 'z');

export const multiRegisterInputs: InputGenerators<unknown, MultiRegisterInput> = {
  few: (randomInt) => multiInput(randomInt, () => pick<Scalar | null>(randomInt, 1, 2, 1, 2, null)),
  unique: (randomInt, serial) => multiInput(randomInt, () => serial + 1),
};

function multiInput(randomInt: RandomInt, value: () => Scalar | null): MultiRegisterInput {
  if (randomInt(2) === 0)
    return { kind: 'read', keys: [...new Set([pickRegister(randomInt), pickRegister(randomInt)])] };
  return {
    kind: 'write',
    values: { [pickRegister(randomInt)]: value(), [pickRegister(randomInt)]: value() },
  };
}

/** Generates transactions that may read a register twice or read their own writes. */
export const transactionInputs: InputGenerators<unknown, MultiRegisterInput> = {
  few: (randomInt) => stepsInput(randomInt, () => pick<Scalar | null>(randomInt, 1, 2, 1, 2, null)),
  unique: (randomInt, serial) => stepsInput(randomInt, () => serial + 1),
};

function stepsInput(randomInt: RandomInt, value: () => Scalar | null): MultiRegisterInput {
  if (randomInt(3) === 0) return { kind: 'read', keys: [pickRegister(randomInt)] };
  if (randomInt(3) === 0) {
    return {
      kind: 'write',
      keys: [pickRegister(randomInt)],
      values: { [pickRegister(randomInt)]: value() },
    };
  }
  return transaction(
    Array.from({ length: 1 + randomInt(4) }, () => {
      const key = pickRegister(randomInt);
      return randomInt(2) === 0 ? { kind: 'read', key } : { kind: 'write', key, value: value() };
    }),
  );
}

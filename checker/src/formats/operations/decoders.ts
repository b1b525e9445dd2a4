/**
 * Decoders that convert a parsed operation name, argument and result to each model's input and
 * output types. They also define the operation names that history files may use.
 */

import { transaction } from '../../index.ts';
import type { Scalar } from '../../internal/index.ts';
import type { TransactionStep } from '../../index.ts';
import { bank, job, lease } from './record-decoders.ts';
import type { PlainValue } from '../syntax/edn.ts';
import type { ModelName, ModelOperationTypes } from '../history-file.ts';
import {
  expectNonNegative,
  expectBoolean,
  describeValue,
  expectNumber,
  expectPair,
  PhraseError,
  expectScalar,
  expectScalarOrNull,
  unknownOperationError,
  decodeSuccess,
} from './payload.ts';
import type { OperationDecoder, OperationPayload } from './payload.ts';

export type Decoders = {
  readonly [M in ModelName]: OperationDecoder<ModelOperationTypes[M][0], ModelOperationTypes[M][1]>;
};

const READS = ['read', 'r', 'get'];
const WRITES = ['write', 'w', 'put'];

const register: Decoders['register'] = {
  operationNames: [...READS, ...WRITES],
  input(payload) {
    if (READS.includes(payload.f)) return { kind: 'read' };
    if (!WRITES.includes(payload.f)) throw unknownOperationError(payload, register.operationNames);
    return { kind: 'write', value: expectScalarOrNull(payload.argument, 'the value to write') };
  },
  output: ({ result }, { kind }) =>
    kind === 'read' ? expectScalarOrNull(result, 'the value that was read') : null,
};

const casRegister: Decoders['cas-register'] = {
  operationNames: [...register.operationNames, 'cas'],
  input(payload) {
    if (register.operationNames.includes(payload.f)) return register.input(payload);
    if (payload.f !== 'cas') throw unknownOperationError(payload, casRegister.operationNames);
    const [from, to] = expectPair(
      payload.argument,
      'a pair of the expected value and the new value',
    );
    const description = 'a value';
    return {
      kind: 'cas',
      from: expectScalarOrNull(from, description),
      to: expectScalarOrNull(to, description),
    };
  },
  output(payload, input) {
    if (input.kind === 'cas') return expectBoolean(payload.result, 'whether the cas succeeded');
    return register.output(payload, input);
  },
};

function expectString(value: PlainValue, description: string): string {
  if (typeof value === 'string') return value;
  throw new PhraseError(describeValue(value), `${description}, a string`);
}

function expectStringOrNull(value: PlainValue, description: string): string | null {
  return value === null ? null : expectString(value, description);
}

const kv: Decoders['kv'] = {
  operationNames: ['get', 'put', 'append', 'delete', 'cas', 'read', 'write'],
  input(payload) {
    const { f, argument } = payload;
    const key = expectString(payload.key, 'the key');
    switch (f) {
      case 'get':
      case 'read':
        return { kind: 'get', key };
      case 'delete':
        return { kind: 'delete', key };
      case 'put':
      case 'write':
        return { kind: 'put', key, value: expectString(argument, 'the value to put') };
      case 'append':
        return { kind: 'append', key, value: expectString(argument, 'the value to append') };
      case 'cas': {
        const [from, to] = expectPair(argument, 'a pair of the expected value and the new value');
        const expected = expectStringOrNull(from, 'the value to compare with');
        return { kind: 'cas', key, from: expected, to: expectString(to, 'the new value') };
      }
      default:
        throw unknownOperationError(payload, kv.operationNames);
    }
  },
  output({ result }, { kind }) {
    if (kind === 'get') return expectStringOrNull(result, 'the value of the key');
    return kind === 'cas' ? expectBoolean(result, 'whether the cas succeeded') : null;
  },
};

/**
 * The sign of each counter operation. The amount defaults to 1, except that `add` requires an
 * explicit amount.
 */
const COUNTER_SIGNS: ReadonlyMap<string, number> = new Map([
  ['add', 1],
  ['inc', 1],
  ['increment', 1],
  ['dec', -1],
  ['decrement', -1],
]);

const counter: Decoders['counter'] = {
  operationNames: [...COUNTER_SIGNS.keys(), 'read', 'r'],
  input(payload) {
    if (READS.includes(payload.f)) return { kind: 'read' };
    const sign = COUNTER_SIGNS.get(payload.f);
    if (sign === undefined) throw unknownOperationError(payload, counter.operationNames);
    const argument = payload.f === 'add' ? payload.argument : (payload.argument ?? 1);
    return { kind: 'add', amount: sign * expectNumber(argument, 'the amount to add, a number') };
  },
  output({ result }, { kind }) {
    if (kind === 'add' && result === null) return null;
    return expectNumber(result, 'the value of the counter, a number');
  },
};

const SET_OPERATIONS = ['add', 'remove', 'contains'] as const;

const set: Decoders['set'] = {
  operationNames: SET_OPERATIONS,
  input(payload) {
    const kind = SET_OPERATIONS.find((name) => name === payload.f);
    if (kind === undefined) throw unknownOperationError(payload, SET_OPERATIONS);
    return { kind, element: expectScalar(payload.argument ?? payload.key, 'the element') };
  },
  output: ({ result }, { kind }) =>
    expectBoolean(
      result,
      kind === 'add' ? 'whether the element was new' : 'whether the element was present',
    ),
};

const setall: Decoders['setall'] = {
  operationNames: ['add', 'broadcast', 'read', 'r'],
  input(payload) {
    if (READS.includes(payload.f)) return { kind: 'read' };
    if (payload.f !== 'add' && payload.f !== 'broadcast')
      throw unknownOperationError(payload, setall.operationNames);
    return { kind: 'add', element: expectScalar(payload.argument, 'the element to add') };
  },
  output({ result }, { kind }) {
    if (kind === 'add') return null;
    // Go and Clojure clients often send an empty collection as nil.
    if (result === null) return [];
    const description = 'the elements that were read, a list';
    if (!Array.isArray(result)) throw new PhraseError(describeValue(result), description);
    return result.map((element: PlainValue) => expectScalar(element, 'an element'));
  },
};

const queue: Decoders['queue'] = {
  operationNames: ['enq', 'deq', 'enqueue', 'dequeue'],
  input(payload) {
    if (payload.f === 'deq' || payload.f === 'dequeue') return { kind: 'deq' };
    if (payload.f !== 'enq' && payload.f !== 'enqueue')
      throw unknownOperationError(payload, queue.operationNames);
    return { kind: 'enq', value: expectScalar(payload.argument, 'the value to enqueue') };
  },
  output: ({ result }, { kind }) =>
    kind === 'deq' ? expectScalarOrNull(result, 'the value that was dequeued') : null,
};

const stack: Decoders['stack'] = {
  operationNames: ['push', 'pop'],
  input(payload) {
    if (payload.f === 'pop') return { kind: 'pop' };
    if (payload.f !== 'push') throw unknownOperationError(payload, stack.operationNames);
    return { kind: 'push', value: expectScalar(payload.argument, 'the value to push') };
  },
  output: ({ result }, { kind }) =>
    kind === 'pop' ? expectScalarOrNull(result, 'the value that was popped') : null,
};

const PQUEUE_NAMES: Readonly<Record<string, 'insert' | 'poll' | 'peek'>> = {
  insert: 'insert',
  enqueue: 'insert',
  poll: 'poll',
  dequeue: 'poll',
  peek: 'peek',
};

const pqueue: Decoders['pqueue'] = {
  operationNames: Object.keys(PQUEUE_NAMES),
  input(payload) {
    const kind = Object.hasOwn(PQUEUE_NAMES, payload.f) ? PQUEUE_NAMES[payload.f] : undefined;
    if (kind === undefined) throw unknownOperationError(payload, pqueue.operationNames);
    if (kind !== 'insert') return { kind };
    return { kind, value: expectNumber(payload.argument, 'the value to insert, a number') };
  },
  output({ result }, { kind }) {
    if (kind === 'insert' || result === null) return null;
    return expectNumber(result, 'the returned number, or null for an empty queue');
  },
};

const LOCK_OPERATIONS = ['acquire', 'release', 'lock', 'unlock'];

function lockKind(payload: OperationPayload): 'acquire' | 'release' {
  if (!LOCK_OPERATIONS.includes(payload.f)) throw unknownOperationError(payload, LOCK_OPERATIONS);
  return payload.f === 'acquire' || payload.f === 'lock' ? 'acquire' : 'release';
}

const mutex: Decoders['mutex'] = {
  operationNames: LOCK_OPERATIONS,
  input: (payload) => ({
    kind: lockKind(payload),
    owner: expectScalarOrNull(payload.argument, 'the owner'),
  }),
  output: decodeSuccess,
};

const reentrantMutex: Decoders['reentrant-mutex'] = {
  operationNames: LOCK_OPERATIONS,
  input: (payload) => ({
    kind: lockKind(payload),
    owner: expectScalar(payload.argument, 'the owner'),
  }),
  output: decodeSuccess,
};

const semaphore: Decoders['semaphore'] = {
  operationNames: LOCK_OPERATIONS,
  input(payload) {
    const kind = lockKind(payload);
    if (payload.argument === null) return { kind };
    return { kind, permits: expectNonNegative(payload.argument, 'the permit count') };
  },
  output: decodeSuccess,
};

const swapRegister: Decoders['swap-register'] = {
  operationNames: [...READS, 'swap'],
  input(payload) {
    if (READS.includes(payload.f)) return { kind: 'read' };
    if (payload.f !== 'swap') throw unknownOperationError(payload, swapRegister.operationNames);
    return { kind: 'swap', value: expectScalarOrNull(payload.argument, 'the new value') };
  },
  output: ({ result }) => expectScalarOrNull(result, 'the previous value of the register'),
};

function parseRegisters(
  value: PlainValue,
  description: string,
): Readonly<Record<string, Scalar | null>> {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) {
    throw new PhraseError(describeValue(value), description);
  }
  const entries = Object.entries(value).map(([key, registerValue]) => [
    key,
    expectScalarOrNull(registerValue ?? null, 'the value of a register'),
  ]);
  return Object.fromEntries(entries) as Record<string, Scalar | null>;
}

function parseRegisterNames(value: PlainValue): readonly string[] {
  if (!Array.isArray(value))
    throw new PhraseError(describeValue(value), 'the registers to read, a list');
  return value.map((key: PlainValue) => expectString(key, 'the name of a register'));
}

/**
 * Parses a list of `['r', key]` and `['w', key, value]` steps, the form used when a transaction
 * accesses a register more than once. Returns undefined for other values.
 */
function parseSteps(value: PlainValue): readonly TransactionStep[] | undefined {
  if (!Array.isArray(value) || !value.every((step: PlainValue) => isStep(step))) return undefined;
  return value.map((step: readonly PlainValue[]) => {
    const key = expectString(step[1] ?? null, 'the name of a register');
    if (step[0] === 'r') return { kind: 'read', key };
    return { kind: 'write', key, value: expectScalarOrNull(step[2] ?? null, 'the value to write') };
  });
}

function isStep(step: PlainValue): boolean {
  if (!Array.isArray(step)) return false;
  return (step[0] === 'r' && step.length === 2) || (step[0] === 'w' && step.length === 3);
}

const multiRegister: Decoders['multi-register'] = {
  operationNames: ['read', 'write', 'txn'],
  input(payload) {
    const { f, argument } = payload;
    if (f === 'write')
      return { kind: 'write', values: parseRegisters(argument, 'registers to write') };
    if (f === 'read') return { kind: 'read', keys: parseRegisterNames(argument) };
    if (f !== 'txn') throw unknownOperationError(payload, multiRegister.operationNames);
    const orderedSteps = parseSteps(argument);
    if (orderedSteps !== undefined) return transaction(orderedSteps);
    const [keys, values] = expectPair(
      argument,
      'a pair of registers to read and registers to write',
    );
    const writes = parseRegisters(values, 'registers to write');
    return { kind: 'write', keys: parseRegisterNames(keys), values: writes };
  },
  output({ result }, input) {
    const isWriteOnly = input.kind === 'write' && (input.keys ?? input.steps ?? []).length === 0;
    if (isWriteOnly) return null;
    return parseRegisters(result, 'the registers that were read');
  },
};

export const decoders: Decoders = {
  register,
  'cas-register': casRegister,
  kv,
  counter,
  set,
  setall,
  queue,
  stack,
  pqueue,
  mutex,
  'multi-register': multiRegister,
  bank,
  'reentrant-mutex': reentrantMutex,
  semaphore,
  'swap-register': swapRegister,
  job,
  lease,
};

/**
 * Builds the model for a parsed history, applying the history's initial value and partitioning by
 * key where needed.
 */

import {
  bank,
  casRegister,
  keyed,
  kv,
  models,
  multiRegister,
  register,
  semaphore,
  swapRegister,
} from '../../index.ts';
import type { Balances, Registers } from '../../internal/index.ts';
import type { Model, Operation } from '../../index.ts';
import { isScalar } from '../operations/payload.ts';
import { withCheckedResults } from '../operations/result-model.ts';
import type { HistoryFile, HistoryOf, ModelName } from '../history-file.ts';

/**
 * A model and its operations, with their types erased so that histories of any model can be handled
 * alike.
 */
export interface Checkable {
  readonly model: Model<unknown, unknown, unknown>;
  readonly operations: readonly Operation<unknown, unknown>[];
}

/** Thrown when the initial value is not valid for the model. */
export class InitialValueError extends Error {
  readonly code = 'format';

  constructor(model: ModelName, expected: string) {
    super(`invalid initial value for the ${model} model; expected ${expected}`);
    this.name = 'InitialError';
  }
}

/** Throws `InitialValueError` if the initial value of the history is not valid for its model. */
export function checkable(history: HistoryFile): Checkable {
  const base = baseModel(history) as Model<unknown, unknown, unknown>;
  const model: typeof base = withCheckedResults(base, history);
  const createKeyedModel = (): Checkable['model'] => ({
    ...keyed(model, keyOf),
    describeOperation: describeWithKey(model),
  });
  // The operations always match the named model, but TypeScript cannot correlate the two union
  // types.
  const operations = history.operations as readonly Operation<unknown, unknown>[];
  return { model: history.isKeyed ? createKeyedModel() : model, operations };
}

function baseModel({ model, initial, operations }: HistoryFile): unknown {
  switch (model) {
    case 'kv':
      if (initial === undefined) return models.kv;
      if (initial === null || typeof initial === 'string') return kv({ initial });
      throw new InitialValueError(model, 'a string, or null for absent');
    case 'multi-register':
      if (initial === undefined) return models[model];
      if (isRegisters(initial))
        return multiRegister({ initial: matchRegisterNames(initial, operations) });
      throw new InitialValueError(model, 'an object with the value of every register');
    case 'register':
    case 'cas-register':
    case 'swap-register':
      if (initial === undefined) return models[model];
      if (initial === null || isScalar(initial)) return REGISTERS[model]({ initial });
      throw new InitialValueError(model, 'a string, a number, true, false or null');
    case 'counter':
      if (initial === undefined) return models[model];
      if (typeof initial === 'number') return { ...models[model], init: () => initial };
      throw new InitialValueError(model, 'a number');
    case 'bank':
      if (initial === undefined) return models[model];
      if (isBalances(initial)) return bank({ initial });
      throw new InitialValueError(model, 'an object with the balance of every account');
    case 'semaphore':
      if (initial === undefined) return models[model];
      if (typeof initial === 'number') return semaphore({ permits: initial });
      throw new InitialValueError(model, 'the number of permits');
    case 'set':
    case 'setall':
    case 'queue':
    case 'stack':
    case 'pqueue':
    case 'mutex':
    case 'reentrant-mutex':
    case 'job':
    case 'lease':
      if (initial === undefined) return models[model];
      throw new InitialValueError(
        model,
        'no initial value, because this model always starts empty or unlocked',
      );
  }
}

const REGISTERS = { register, 'cas-register': casRegister, 'swap-register': swapRegister };

/**
 * Renames the keys of `initial` to match the history. The parser keeps the quotes on the string key
 * "x" to distinguish it from :x, but users may omit those quotes in `initial`.
 */
function matchRegisterNames(
  initial: Registers,
  operations: HistoryOf<'multi-register'>['operations'],
): Registers {
  const usedNames = new Set(
    operations.flatMap(({ input }) => {
      const steps = 'steps' in input ? (input.steps ?? []) : [];
      return [...(input.keys ?? []), ...steps.map(({ key }) => key)];
    }),
  );
  const entries = Object.entries(initial).map(([name, value]) => {
    const quoted = JSON.stringify(name);
    return [
      usedNames.has(quoted) && !usedNames.has(name) && !(quoted in initial) ? quoted : name,
      value,
    ];
  });
  return Object.fromEntries(entries) as Registers;
}

function isBalances(value: unknown): value is Balances {
  return isRegisters(value) && Object.values(value).every((entry) => typeof entry === 'number');
}

function isRegisters(value: unknown): value is Registers {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.values(value).every((entry) => entry === null || isScalar(entry));
}

function keyOf(input: unknown): string {
  return (input as { readonly key: string }).key;
}

type Describe = NonNullable<Model<unknown, unknown, unknown>['describeOperation']>;

function describeWithKey({ describeOperation }: Model<unknown, unknown, unknown>): Describe {
  return (input, output) => {
    const text = describeOperation?.(input, output) ?? JSON.stringify(input);
    return `${keyOf(input)}: ${text}`;
  };
}

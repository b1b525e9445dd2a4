/** Models a group of registers that a transaction can read and write atomically. */

import { assertKnownOptions } from '../base/option-names.ts';
import { hashData } from '../base/hash-data.ts';
import { sameData } from '../base/same-data.ts';
import { classifyMultiRegister } from '../explain/classify/multi-register.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { observedRegisters, valueOf, analyzeTransaction } from './multi-register-operations.ts';
import type {
  MultiRegisterInput,
  MultiRegisterOutput,
  Registers,
  TransactionStep,
} from './multi-register-operations.ts';
import { formatModelValue } from './scalar.ts';

export { transaction } from './multi-register-operations.ts';
export type {
  MultiRegisterInput,
  MultiRegisterOutput,
  Registers,
  TransactionStep,
} from './multi-register-operations.ts';

/**
 * The type of the model that `multiRegister` creates. Its state holds the non-null registers,
 * sorted by key.
 */
export type MultiRegisterModel = Model<Registers, MultiRegisterInput, MultiRegisterOutput>;

/**
 * Creates a model of registers with atomic multi-key reads and writes. `initial` sets the starting
 * values, and unlisted registers start as null. Default: `{}`.
 */
export function multiRegister(options: { readonly initial?: Registers } = {}): MultiRegisterModel {
  assertKnownOptions('multiRegister', options, ['initial']);
  const initial = options.initial ?? {};
  const model: MultiRegisterModel = {
    name: 'multi-register',
    init: () => normalize(initial),
    step(state, input, output) {
      switch (input.kind) {
        case 'read': {
          const result = output === UNKNOWN || output === null ? undefined : output;
          if (result === undefined) return output === null ? ILLEGAL : state;
          return input.keys.every((key) => valueOf(state, key) === valueOf(result, key))
            ? state
            : ILLEGAL;
        }
        case 'write':
          if (!areReadsValid(state, input, output)) return ILLEGAL;
          return normalize({ ...state, ...input.values });
      }
    },
    equal: sameData,
    hash: hashData,
    isReadOnly: (input) => input.kind === 'read',
    enables: enablesRead,
    commutes: (input, _output, other) =>
      (input.kind === 'read' && other.kind === 'read') || !haveCommonKey(input, other),
    classify: classifyMultiRegister,
    describeOperation(input, output) {
      if (input.kind === 'write') {
        const { keys = [], values, steps } = input;
        if (steps !== undefined) return describeSteps(steps, output);
        const result = output === UNKNOWN ? '?' : formatModelValue(output);
        return keys.length === 0
          ? `write ${formatModelValue(values)}`
          : `read ${keys.join(' ')} and write ${formatModelValue(values)} -> ${result}`;
      }
      return `read ${input.keys.join(' ')} -> ${output === UNKNOWN ? '?' : formatModelValue(output)}`;
    },
    describeState: formatModelValue,
  };
  return withMonitor(model, {
    record: { keys: keysOf, observed: observedRegisters },
    rules: () => () => 'the multi-register model has no proof rules',
  });
}

/** Returns whether the transaction's reads can return `output` in `state`. */
function areReadsValid(
  state: Registers,
  { keys = [], steps }: MultiRegisterInput & { readonly kind: 'write' },
  output: MultiRegisterOutput | typeof UNKNOWN,
): boolean {
  if (output === UNKNOWN) return true;
  if (steps !== undefined) {
    const { externalReads, contradiction } = analyzeTransaction(steps, output);
    const matchesState = (key: string): boolean =>
      valueOf(state, key) === valueOf(externalReads, key);
    return contradiction === undefined && Object.keys(externalReads).every(matchesState);
  }
  if (keys.length === 0) return true;
  return output !== null && keys.every((key) => valueOf(state, key) === valueOf(output, key));
}

/**
 * Returns whether `input` writes at least one register that `other` read, and the values match for
 * all such registers.
 */
function enablesRead(
  input: MultiRegisterInput,
  _output: unknown,
  other: MultiRegisterInput,
  otherOutput: MultiRegisterOutput,
): boolean {
  if (input.kind === 'read' || otherOutput === null) return false;
  const hasSteps = other.kind === 'write' && other.steps !== undefined;
  const readValues = hasSteps ? observedRegisters(other, otherOutput) : otherOutput;
  const keys = hasSteps ? Object.keys(readValues) : (other.keys ?? []);
  const shared = keys.filter((key) => Object.hasOwn(input.values, key));
  return (
    shared.length > 0 &&
    shared.every((key) => valueOf(input.values, key) === valueOf(readValues, key))
  );
}

function haveCommonKey(a: MultiRegisterInput, b: MultiRegisterInput): boolean {
  const keys = new Set(keysOf(a));
  return keysOf(b).some((key) => keys.has(key));
}

/** Returns all keys that the operation reads or writes. */
function keysOf(input: MultiRegisterInput): readonly string[] {
  if (input.kind === 'read') return input.keys;
  const { keys = [], steps = [], values } = input;
  return [...keys, ...steps.map(({ key }) => key), ...Object.keys(values)];
}

function describeSteps(
  steps: readonly TransactionStep[],
  output: MultiRegisterOutput | typeof UNKNOWN,
): string {
  const texts = steps.map((step, index) => {
    if (step.kind === 'write') return `write ${step.key} ${formatModelValue(step.value)}`;
    const value = output === UNKNOWN ? undefined : output?.[index];
    return `read ${step.key} -> ${value === undefined ? '?' : formatModelValue(value)}`;
  });
  return `txn ${texts.join(', ')}`;
}

function normalize(registers: Registers): Registers {
  const keys = Object.keys(registers).filter((key) => registers[key] !== null);
  return Object.fromEntries(keys.toSorted().map((key) => [key, valueOf(registers, key)]));
}

/**
 * Models a map from string keys to string values. Each key is a separate partition, so the state is
 * the value of one key. An absent key is null, which is different from the empty string.
 */

import { assertKnownOptions } from '../base/option-names.ts';
import { classifyKey } from '../explain/classify/kv.ts';
import { exploreKey } from '../frontiers/kv.ts';
import { ILLEGAL, UNKNOWN } from '../model.ts';
import type { Model } from '../model.ts';
import { withMonitor } from '../monitors/attach-monitor.ts';
import { kvMonitor } from '../monitors/kv.ts';
import type { KvInput, KvOutput, KvState } from './kv-operations.ts';
import { createValueCanonicalizer } from './kv-unobserved.ts';

export type { KvInput, KvOutput, KvState } from './kv-operations.ts';

type KvStep = KvState | typeof ILLEGAL;

/** The type of the model that `kv` creates. */
export type KvModel = Model<KvState, KvInput, KvOutput>;

/**
 * Creates a model of a key-value store in which every key starts with the value `initial`. Pass
 * null if keys are initially absent.
 *
 * @example
 * ```ts
 * // A store that returns '' for a key that was never written.
 * const result = checkOperations(kv({ initial: '' }), operations);
 * ```
 */
export function kv(options: { readonly initial: string | null }): KvModel {
  assertKnownOptions('kv', options, ['initial']);
  return withMonitor<KvState, KvInput, KvOutput>(
    {
      name: 'kv',
      init: () => options.initial,
      step,
      partition: (input) => input.key,
      isReadOnly: (input, output) =>
        input.kind === 'get' || (input.kind === 'cas' && output === false),
      observes,
      overwrites: (input) => input.kind !== 'append',
      enables,
      classify: classifyKey,
      describeOperation,
      describeState: formatValue,
    },
    {
      ...kvMonitor(options.initial),
      explore: (part) => exploreKey(part, options.initial),
      // Merging states only helps with appends. Without them, each operation adds at most one
      // possible value.
      standIn: (operations) =>
        operations.some(({ input }) => input.kind === 'append')
          ? createValueCanonicalizer(operations)
          : undefined,
      headStart: 32,
    },
  );
}

/** A model of a key-value store in which all keys are initially absent. */
export const kvModel: KvModel = kv({ initial: null });

function step(state: KvState, input: KvInput, output: KvOutput | typeof UNKNOWN): KvStep {
  switch (input.kind) {
    case 'get':
      return output === UNKNOWN || output === state ? state : ILLEGAL;
    case 'put':
      return input.value;
    case 'append':
      return (state ?? '') + input.value;
    case 'delete':
      return null;
    case 'cas': {
      const succeeds = state === input.from;
      if (output !== UNKNOWN && output !== succeeds) return ILLEGAL;
      return succeeds ? input.to : state;
    }
  }
}

/**
 * Returns whether the operation could observe the value `state`, possibly after further appends. A
 * prefix test suffices, because only `append` builds on the previous value.
 */
function observes(state: KvState, input: KvInput, output: KvOutput | typeof UNKNOWN): boolean {
  switch (input.kind) {
    case 'get':
      return output === UNKNOWN || output === state || hasPrefix(output, state);
    case 'cas':
      return output === false || input.from === state || hasPrefix(input.from, state);
    case 'put':
    case 'append':
    case 'delete':
      return false;
  }
}

/** Returns whether `input` can produce a value that is consistent with the output of `other`. */
function enables(
  input: KvInput,
  output: KvOutput | typeof UNKNOWN,
  other: KvInput,
  otherOutput: KvOutput,
): boolean {
  if (other.kind === 'get') return canProduce(input, output, otherOutput);
  if (other.kind !== 'cas') return false;
  if (otherOutput !== false) return canProduce(input, output, other.from);
  return input.kind !== 'put' || input.value !== other.from;
}

function canProduce(input: KvInput, output: KvOutput | typeof UNKNOWN, value: KvOutput): boolean {
  switch (input.kind) {
    case 'get':
      return false;
    case 'put':
      return input.value === value;
    case 'append':
      return typeof value === 'string' && value.endsWith(input.value);
    case 'delete':
      return value === null;
    case 'cas':
      return output !== false && input.to === value;
  }
}

function hasPrefix(value: KvOutput, state: KvState): boolean {
  return typeof value === 'string' && value.startsWith(state ?? '');
}

function describeOperation(input: KvInput, output: KvOutput | typeof UNKNOWN): string {
  const result = output === UNKNOWN ? '?' : String(output);
  switch (input.kind) {
    case 'get':
      return `get ${input.key} -> ${output === UNKNOWN ? '?' : formatValue(output)}`;
    case 'put':
    case 'append':
      return `${input.kind} ${input.key} ${formatValue(input.value)}`;
    case 'delete':
      return `delete ${input.key}`;
    case 'cas':
      return `cas ${input.key} ${formatValue(input.from)} ${formatValue(input.to)} -> ${result}`;
  }
}

function formatValue(value: KvOutput): string {
  return value === null ? 'absent' : JSON.stringify(value);
}

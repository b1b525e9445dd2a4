// Chooses the sequential model for checking a kvpaxos history. The checker's models cover map
// operations and commits. Any other kind of operation is modeled by its descriptor.

import type { KvInput, Model } from 'linlab/porcupine';
import type { KvState, KvValues } from 'linlab/porcupine/internal';
import { ILLEGAL, kvCommits, kvModel, UNKNOWN } from 'linlab/porcupine';
import type { KvOperation, KvResult, SingleKeyOperation } from './operation.ts';
import type { KvAccessor, ApplyOptions } from './operation-descriptor.ts';
import { argumentsOf } from './operation-arguments.ts';
import { operationDescriptor, matchesExpected, OPERATIONS } from './operations.ts';

type StoreModel<State> = Model<State, KvOperation, KvResult>;

const MAP_KINDS: ReadonlySet<string> = new Set<KvInput['kind']>([
  ...(['get', 'put', 'append', 'delete', 'cas'] as const),
]);

/**
 * Returns whether kvpaxos defines this operation kind but the checker's built-in models do not
 * support it.
 */
const isCustom = ({ kind }: { readonly kind: string }): boolean =>
  Object.hasOwn(OPERATIONS, kind) && !MAP_KINDS.has(kind);

const APPLY_OPTIONS: ApplyOptions = { casHolds: matchesExpected, grownUnitsMax: Infinity };

/**
 * Applies an operation to its key's value using the operation's descriptor. Returns the new value,
 * or `ILLEGAL` if `output` does not match.
 */
export function stepByDescriptor(
  before: KvState,
  operation: SingleKeyOperation,
  output: KvResult | typeof UNKNOWN,
): KvState | typeof ILLEGAL {
  let value = before;
  const store: KvAccessor = { get: () => value, set: (_key, after) => void (value = after) };
  const { resultType } = operationDescriptor(operation);
  const result = operationDescriptor(operation).apply(store, operation, APPLY_OPTIONS);
  const isOutputChecked = output !== UNKNOWN && resultType !== 'nothing';
  return isOutputChecked && output !== result ? ILLEGAL : value;
}

/** Reads and updates the value of a key within a model state. */
interface StateAccessor<State> {
  valueOf(state: State, key: string): KvState;
  withValue(state: State, key: string, value: KvState): State;
}

const SINGLE_KEY: StateAccessor<KvState> = {
  valueOf: (value) => value,
  withValue: (_before, _key, value) => value,
};

const MULTI_KEY: StateAccessor<KvValues> = {
  valueOf: (values, key) => (Object.hasOwn(values, key) ? (values[key] ?? null) : null),
  withValue: (values, key, value) => {
    const all = Object.entries({ ...values, [key]: value });
    return Object.fromEntries(all.filter(([, entryValue]) => entryValue !== null));
  },
};

/**
 * Extends a model with the custom operation kinds. The base model's optimization hints apply only
 * to its own operations.
 */
function withCustomOperations<State>(
  base: StoreModel<State>,
  accessor: StateAccessor<State>,
): StoreModel<State> {
  return {
    ...base,
    step(state, operation, output) {
      if (operation.kind === 'commit' || !isCustom(operation))
        return base.step(state, operation, output);
      const { key } = operation;
      const value = stepByDescriptor(accessor.valueOf(state, key), operation, output);
      return value === ILLEGAL ? ILLEGAL : accessor.withValue(state, key, value);
    },
    isReadOnly: (operation, output) =>
      !isCustom(operation) && base.isReadOnly?.(operation, output) === true,
    observes: (state, operation, output) =>
      isCustom(operation) || base.observes?.(state, operation, output) !== false,
    overwrites: (operation, output) =>
      isCustom(operation) || base.overwrites?.(operation, output) !== false,
    enables: (operation, output, other, otherOutput) =>
      isCustom(operation) ||
      isCustom(other) ||
      base.enables?.(operation, output, other, otherOutput) !== false,
    commutes: (operation, output, other, otherOutput) =>
      !isCustom(operation) &&
      !isCustom(other) &&
      base.commutes?.(operation, output, other, otherOutput) === true,
    classify: (view) =>
      view.recorded.some(({ input }) => isCustom(input)) ? undefined : base.classify?.(view),
    describeOperation(operation, output) {
      if (operation.kind === 'commit' || !isCustom(operation))
        return base.describeOperation?.(operation, output) ?? operation.kind;
      const texts = argumentsOf(operation).map((text) => JSON.stringify(text));
      const result = output === UNKNOWN ? '?' : JSON.stringify(output);
      return `${[operation.kind, operation.key, ...texts].join(' ')} -> ${result}`;
    },
  };
}

type AnyStoreModel = StoreModel<unknown>;

const commitModel: StoreModel<KvValues> = kvCommits;
// `modelFor` selects this model only for histories without commits.
const extendedKvModel = withCustomOperations(
  kvModel as unknown as StoreModel<KvState>,
  SINGLE_KEY,
) as AnyStoreModel;
const extendedCommitModel = withCustomOperations(commitModel, MULTI_KEY) as AnyStoreModel;

/**
 * Returns the model for a history, or undefined if the checker's standard key-value model covers
 * every operation. That model is the fastest and gives the most detailed explanations.
 */
export function modelFor(
  history: readonly { readonly input?: { readonly kind: string } }[],
): AnyStoreModel | undefined {
  const inputs = history.map(({ input }) => input).filter((input) => input !== undefined);
  const hasCustom = inputs.some(isCustom);
  if (inputs.some(({ kind }) => kind === 'commit')) {
    return hasCustom ? extendedCommitModel : (commitModel as AnyStoreModel);
  }
  return hasCustom ? extendedKvModel : undefined;
}

/**
 * Infers the model of a Jepsen history and whether the history uses independent keys. An uncertain
 * inference produces a note or an error.
 */

import { decoders } from '../operations/decoders.ts';
import { formatEdn, isList, ednToPlain } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { MODEL_NAMES } from '../history-file.ts';
import type { ModelName, Tally } from '../history-file.ts';
import type { RawOperation } from './pairing.ts';
import { isTransaction } from '../operations/transaction.ts';

export const READ_OPERATIONS = ['read', 'r', 'get'];
export const TAKE_OPERATIONS = ['deq', 'dequeue', 'pop', 'poll', 'peek'];

/** Operations that take no argument, so their invocation has the value nil. */
const NO_ARGUMENT_OPERATIONS = [
  ...READ_OPERATIONS,
  ...TAKE_OPERATIONS,
  'acquire',
  'release',
  'drain',
];

/**
 * Detects the `[key value]` pairs of `jepsen.independent`. Only such histories invoke a read with a
 * pair or nest the arguments of a cas inside another pair.
 */
export function looksIndependent(operations: readonly RawOperation[]): boolean {
  let matchCount = 0;
  for (const { invocation } of operations) {
    const { f, value, key } = invocation;
    if (key !== undefined || !isList(value) || value.length !== 2 || isTransaction(value)) {
      return false;
    }
    const [objectKey = null, argument = null] = value;
    if (argument === null && NO_ARGUMENT_OPERATIONS.includes(f)) matchCount++;
    if (f === 'txn' && isTransaction(argument)) matchCount++;
    if (f === 'cas' && !isList(objectKey) && isList(argument) && argument.length === 2)
      matchCount++;
  }
  return matchCount > 0;
}

/**
 * Throws `FormatError` unless a response has the same key as its invocation. Operations that return
 * no data may respond with nil.
 */
export function validateResponseKey(
  source: Source,
  { invocation, completion }: RawOperation,
): void {
  if (completion?.type !== 'ok' || !isList(invocation.value)) return;
  const { value, at } = completion;
  const key = invocation.value[0] ?? null;
  if (value === null && ![...READ_OPERATIONS, ...TAKE_OPERATIONS].includes(invocation.f)) return;
  if (isList(value) && value.length === 2 && ednEquals(value[0] ?? null, key)) return;
  const keyText = formatEdn(key).slice(0, 40);
  const found = `${formatEdn(value).slice(0, 40)} as the response for the independent key ${keyText}`;
  throw errorAt(source, at, found, `a pair of the same key and the value, [${keyText} ...]`);
}

export function ednEquals(a: Edn, b: Edn): boolean {
  return (
    a === b || (typeof a === 'object' && typeof b === 'object' && formatEdn(a) === formatEdn(b))
  );
}

/** Infers the model from the operations. Throws `FormatError` unless exactly one model fits. */
export function inferModel(
  source: Source,
  operations: readonly RawOperation[],
  isIndependent: boolean,
  tally: Tally,
): ModelName {
  const areTransactions = operations.every(({ invocation }) =>
    isTransaction(unwrapValue(invocation.value, isIndependent)),
  );
  if (areTransactions && operations.length > 0) return 'multi-register';
  const model = inferModelFromNames(source, operations, isIndependent);
  if (model === 'queue') {
    tally.count('assumption: the queue is first-in, first-out; to override, use --model');
  }
  return model;
}

/** Models that would mistake a list of transaction steps for an ordinary value. */
const SINGLE_VALUE_MODELS: readonly ModelName[] = ['register', 'cas-register', 'kv'];

/**
 * Throws `FormatError` if the history contains a transaction and the model is in
 * `SINGLE_VALUE_MODELS`.
 */
export function rejectTransactions(
  source: Source,
  model: ModelName,
  operations: readonly RawOperation[],
  isIndependent: boolean,
): void {
  if (!SINGLE_VALUE_MODELS.includes(model)) return;
  const { invocation } =
    operations.find((operation) =>
      isTransaction(unwrapValue(operation.invocation.value, isIndependent)),
    ) ?? {};
  if (invocation === undefined) return;
  const found = `a transaction under :f :${invocation.f.slice(0, 40)}`;
  const expected = 'either plain values or only transactions (:f :txn, model multi-register)';
  throw errorAt(source, invocation.at, found, expected);
}

/**
 * Returns the only model that supports all operation names in the history. Otherwise throws an
 * error that lists the candidates.
 */
function inferModelFromNames(
  source: Source,
  operations: readonly RawOperation[],
  isIndependent: boolean,
): ModelName {
  const first = operations[0];
  if (first === undefined) return 'register';
  const operationNames = new Set(operations.map(({ invocation }) => invocation.f));
  const hasKey = first.invocation.key !== undefined;
  const candidates = MODEL_NAMES.filter(
    (name) =>
      (name === 'kv') === hasKey &&
      [...operationNames].every((operationName) =>
        decoders[name].operationNames.includes(operationName),
      ),
  );
  const bestCandidates = narrowCandidates(candidates, operations, isIndependent);
  const model = bestCandidates[0];
  if (model !== undefined && bestCandidates.length === 1) return model;
  const quotedNames = [...operationNames]
    .slice(0, 8)
    .map((operationName) => JSON.stringify(operationName.slice(0, 40)));
  const unsupportedName = [...operationNames].find((operationName) =>
    UNSUPPORTED_WORKLOADS.has(operationName),
  );
  const found =
    unsupportedName === undefined
      ? `operations ${quotedNames.join(', ')}`
      : `the operation "${unsupportedName}" of ${UNSUPPORTED_WORKLOADS.get(unsupportedName) ?? ''}`;
  const expected =
    bestCandidates.length === 0
      ? `the operations of a single model (${MODEL_NAMES.join(', ')}). ${suggestRename([...operationNames])}`
      : `an explicit --model, because ${bestCandidates.join(' and ')} fit`;
  throw errorAt(source, first.invocation.at, found, expected);
}

/** These are only suggested, because a `set` may also be conditional or have an expiry. */
const LIKELY_NAMES: ReadonlyMap<string, string> = new Map([
  ['set', 'put'],
  ['del', 'delete'],
]);

/** Names the operations that the closest model lacks. */
function suggestRename(names: readonly string[]): string {
  const lacking = (model: ModelName): string[] =>
    names.filter((name) => !decoders[model].operationNames.includes(name));
  const closest = MODEL_NAMES.reduce((a, b) => (lacking(b).length < lacking(a).length ? b : a));
  const others = lacking(closest);
  if (others.length === 0) return `Choose one with --model, such as ${closest}.`;
  const flag = others
    .slice(0, 8)
    .map((name) => `${name.slice(0, 40)}=${LIKELY_NAMES.get(name) ?? 'NEW'}`)
    .join(',');
  const needsModel = others.length < names.length && others.some((name) => !LIKELY_NAMES.has(name));
  const purpose = needsModel ? `, for example to fit the ${closest} model` : '';
  return `Map other names with --rename ${flag}${purpose}. "porcupine-ts models" lists the operations.`;
}

/** Operations from Jepsen workloads that need their own specialized checkers. */
const UNSUPPORTED_WORKLOADS: ReadonlyMap<string, string> = new Map([
  ['generate', 'a unique-ids test'],
  ['send', 'a log test'],
  ['echo', 'an echo test'],
]);

/** Models that are inferred only when no simpler model supports the same operation names. */
const SPECIALIZED_MODELS: readonly ModelName[] = [
  'bank',
  'reentrant-mutex',
  'semaphore',
  'swap-register',
  'job',
  'lease',
];

/**
 * Breaks ties between models. `register` is preferred to the other register models, and `queue` to
 * `pqueue`. The results of reads distinguish `counter` from `setall`.
 */
function narrowCandidates(
  candidates: readonly ModelName[],
  operations: readonly RawOperation[],
  isIndependent: boolean,
): readonly ModelName[] {
  const reads = operations.flatMap(({ completion }) =>
    completion?.type === 'ok' && READ_OPERATIONS.includes(completion.f)
      ? [unwrapValue(completion.value, isIndependent)]
      : [],
  );
  const readsCollection = reads.some((value) => Array.isArray(ednToPlain(value)));
  const readsNumber = reads.some((value) => typeof value === 'number');
  const hasSimpleModel = candidates.some((name) => !SPECIALIZED_MODELS.includes(name));
  return candidates.filter((name) => {
    if (SPECIALIZED_MODELS.includes(name)) return !hasSimpleModel;
    if (name === 'cas-register') return !candidates.includes('register');
    if (name === 'multi-register') return !candidates.includes('register');
    if (name === 'pqueue') return !candidates.includes('queue');
    if (name === 'setall') return readsCollection || !readsNumber;
    return name !== 'counter' || !readsCollection;
  });
}

/** Returns an event's value, without the key if the history uses `[key value]` pairs. */
export function unwrapValue(value: Edn, isIndependent: boolean): Edn {
  return isIndependent && isList(value) ? (value[1] ?? null) : value;
}

/**
 * Interprets paired Jepsen events from EDN, JSON or text. It determines each operation's outcome
 * and extracts the argument and result for the model's decoder.
 */

import { buildHistory, withLocation } from '../operations/build.ts';
import type { ParsedOperation } from '../operations/build.ts';
import { PhraseError } from '../operations/payload.ts';
import type { OperationPayload } from '../operations/payload.ts';
import { expandDrains } from './drain.ts';
import { formatEdn, isList, nameOf, ednToScalar } from '../syntax/edn.ts';
import type { Edn, EdnMap, PlainValue } from '../syntax/edn.ts';
import type { Source } from '../format-error.ts';
import {
  validateResponseKey,
  ednEquals,
  looksIndependent,
  inferModel,
  READ_OPERATIONS,
  rejectTransactions,
  unwrapValue,
} from './infer.ts';
import { NIL_MODELS, NAMED_ARGUMENT_MODELS } from '../history-file.ts';
import type { FormatName, HistoryFile, ModelName, ReadOptions, Tally } from '../history-file.ts';
import { NilReads } from './nil-reads.ts';
import { resolveOutcomes } from './outcomes.ts';
import { meaningOf } from '../outcomes/spellings.ts';
import { CONDITIONAL_OPERATIONS } from '../outcomes/rule.ts';
import { missingResult, OutcomeReader } from '../outcomes/outcomes.ts';
import type { RawEvent, RawOperation } from './pairing.ts';
import type { IgnoredFields } from '../operations/keys.ts';
import { isTransaction, encodeKeyName, parseTransaction } from '../operations/transaction.ts';
import { resolveWriteValues, WRITE_OPERATIONS } from '../operations/written-values.ts';

/** Jepsen checks these histories with Knossos, whose registers let a read of nil match any value. */
const KNOSSOS_FORMATS: readonly FormatName[] = ['jepsen-edn', 'jepsen-text', 'maelstrom'];
const KNOSSOS_MODELS: readonly ModelName[] = ['register', 'cas-register'];

/**
 * Models in which an `:ok` response means that the operation succeeded, unless the response value
 * is false.
 */
const OK_MEANS_SUCCESS_MODELS: readonly ModelName[] = [
  'mutex',
  'reentrant-mutex',
  'semaphore',
  'job',
  'lease',
];

/**
 * Builds a history from paired invocations and completions. Throws `FormatError` for invalid input.
 */
export function buildJepsenHistory(
  source: Source,
  format: FormatName,
  rawOperations: readonly RawOperation[],
  options: ReadOptions,
  tally: Tally,
): HistoryFile {
  const isIndependent = options.independent ?? looksIndependent(rawOperations);
  const outcomes = new OutcomeReader(options);
  const isJepsenFormat = KNOSSOS_FORMATS.includes(format);
  const decided = resolveOutcomes(rawOperations, isIndependent, outcomes, options, isJepsenFormat);
  if (isIndependent) for (const operation of decided) validateResponseKey(source, operation);
  const resolvedOperations = resolveWriteValues(source, decided, isIndependent, tally);
  const operations = expandDrains(source, resolvedOperations, isIndependent, outcomes, tally);
  outcomes.ask(source, tally);
  const model = options.model ?? inferModel(source, operations, isIndependent, tally);
  rejectTransactions(source, model, operations, isIndependent);
  const isKeyed = isIndependent && model !== 'kv';
  if (isIndependent)
    tally.count('history of independent keys: every value is a pair of key and value');
  const isKnossos = isJepsenFormat && KNOSSOS_MODELS.includes(model);
  const { nil = isKnossos ? 'anything' : 'absent' } = options;
  const context: ParseContext = {
    source,
    model,
    isPairs: isIndependent,
    isKeyed,
    options,
    tally,
    nil,
    nonKeys: options.key ? new Set() : findNonKeys(rawOperations),
    nilReads: isKnossos && options.nil === undefined ? new NilReads(options, tally) : null,
    valueKind: '',
    keyKind: '',
  };
  const metadata = {
    source,
    format,
    initial: options.initial,
    isKeyed,
    options,
    tally,
  };
  const history = buildHistory(model, convertOperations(context, operations), metadata);
  const finalCalls = operations
    .filter(({ invocation, completion }) => invocation.isFinal || completion?.isFinal)
    .map(({ call }) => call);
  return finalCalls.length > 0 ? { ...history, finalCalls } : history;
}

/** Returns the unrecognized fields that change during an operation, which a key does not. */
function findNonKeys(operations: readonly RawOperation[]): ReadonlySet<string> {
  const names = new Set<string>();
  for (const { invocation, completion } of operations) {
    if (completion?.type !== 'ok') continue;
    invocation.ignored?.forEach((value, name) => {
      if (!ednEquals(completion.ignored?.get(name) ?? value, value)) names.add(name);
    });
  }
  return names;
}

/** Returns the fields of an invocation that could be the key. Only the kv model reads `:key`. */
function ignoredFields(
  { nonKeys, model, isPairs }: ParseContext,
  { key = null, ignored }: RawEvent,
): IgnoredFields | undefined {
  const hasUnusedKey = key !== null && model !== 'kv' && !isPairs;
  if (!hasUnusedKey && (ignored === undefined || nonKeys.size === 0)) return ignored;
  const fields = new Map([...(ignored ?? [])].filter(([name]) => !nonKeys.has(name)));
  return hasUnusedKey ? fields.set('key', key) : fields;
}

interface ParseContext {
  readonly source: Source;
  readonly model: ModelName;
  /** Whether values are `[key value]` pairs, as written by `jepsen.independent`. */
  readonly isPairs: boolean;
  readonly isKeyed: boolean;
  readonly options: ReadOptions;
  readonly tally: Tally;
  readonly nil: 'absent' | 'anything';
  readonly nonKeys: ReadonlySet<string>;
  /** Null if the meaning of a read of nil is known. */
  readonly nilReads: NilReads | null;
  /**
   * Whether the kv values seen so far are strings or other values. Empty before the first value.
   * `keyKind` tracks the same for keys.
   */
  valueKind: string;
  keyKind: string;
}

function* convertOperations(
  context: ParseContext,
  operations: readonly RawOperation[],
): Generator<ParsedOperation> {
  for (const operation of operations) {
    const parsedOperation = convertOperation(context, operation);
    if (parsedOperation !== null) yield parsedOperation;
  }
}

/** Converts an operation, or returns null if it neither changes nor constrains the state. */
function convertOperation(context: ParseContext, operation: RawOperation): ParsedOperation | null {
  const { invocation, completion } = operation;
  const outcome = outcomeOf(context, operation);
  try {
    const payload = buildPayload(context, operation, outcome);
    if (payload === null) {
      context.tally.count('transactions without a step to check');
      return null;
    }
    // Only successful reads of nil may be ignored. A read that failed with "key does not exist"
    // shows that the key was absent, regardless of the `nil` option.
    const objectKey = context.isKeyed ? encodeKey(keyOf(context, invocation)) : null;
    const isNil = outcome === 'ok' && isNilRead(context, payload);
    if (isNil) context.nilReads?.addRead(objectKey, operation.call);
    else if (outcome === 'ok' || outcome === 'refused')
      context.nilReads?.addOther(objectKey, operation.return);
    if (isNil && ignoreNilRead(context)) return null;
    return {
      process: invocation.process,
      payload,
      outcome: outcome === 'refused' ? 'ok' : outcome,
      call: operation.call,
      return: operation.return,
      callOffset: invocation.at,
      returnOffset: completion?.at ?? invocation.at,
      objectKey,
      ignored: ignoredFields(context, invocation),
    };
  } catch (error) {
    throw withLocation(error, context.source, invocation.at);
  }
}

/**
 * `refused` means that the operation failed in a way that reveals the state, such as a cas with a
 * false precondition.
 */
type Outcome = 'ok' | 'fail' | 'pending' | 'refused';

function outcomeOf({ model, tally }: ParseContext, { completion }: RawOperation): Outcome {
  if (completion === null || completion.type === 'info') return 'pending';
  if (completion.type === 'fail') {
    tally.count('failed operations, which had no effect');
    return 'fail';
  }
  if (!completion.isNegative) return 'ok';
  // A read of all accounts does not say which one is missing.
  return model === 'bank' && completion.f === 'read' ? 'pending' : 'refused';
}

function keyOf({ isPairs: isIndependent }: ParseContext, { value, key }: RawEvent): Edn {
  if (!isIndependent) return key ?? null;
  if (isList(value) && value.length === 2) return value[0] ?? null;
  throw new PhraseError(formatEdn(value).slice(0, 40), 'a pair of a key and a value');
}

/** Encodes a key as a string such that distinct keys stay distinct. */
function encodeKey(key: Edn): string {
  const scalar = ednToScalar(key);
  const isAmbiguous = typeof scalar === 'string' && /^(?:[-\d"]|true$|false$|null$)/.test(scalar);
  return isAmbiguous && typeof key === 'string' ? JSON.stringify(scalar) : String(scalar);
}

function buildPayload(
  context: ParseContext,
  operation: RawOperation,
  outcome: Outcome,
): OperationPayload | null {
  const { invocation, completion } = operation;
  const request = unwrapValue(invocation.value, context.isPairs);
  const response = completion === null ? null : unwrapValue(completion.value, context.isPairs);
  if (context.model === 'multi-register' && (invocation.f === 'txn' || isTransaction(request))) {
    return parseTransaction(request, outcome === 'ok' ? response : undefined, () =>
      ignoreNilRead(context),
    );
  }
  const isKv = context.model === 'kv';
  return {
    f: invocation.f,
    key: isKv ? toKvString(context, 'keyKind', keyOf(context, invocation)) : null,
    argument: convertValue(context, invocation.f, request),
    result:
      outcome === 'refused'
        ? failureResult(context, invocation.f)
        : extractResult(context, invocation.f, request, response),
    hasResult: outcome === 'ok' || outcome === 'refused',
    response: completion && responseOfUpdate(context, completion, response),
  };
}

/** Returns what an update answered. A delete that reports a missing key answered `false`. */
function responseOfUpdate({ model }: ParseContext, { f, error }: RawEvent, value: Edn): PlainValue {
  if (READ_OPERATIONS.includes(f)) return null;
  if (f === 'delete' && meaningOf(nameOf(error) ?? '') === 'missing') return false;
  return model === 'kv' && typeof value === 'string' ? value : ednToScalar(value);
}

/**
 * Converts an argument or result to a scalar. Cas pairs, whole-set reads and named arguments keep
 * their structure.
 */
function convertValue(context: ParseContext, f: string, value: Edn): PlainValue {
  if (f === 'cas' && isList(value)) return value.map((item) => toModelScalar(context, item));
  if (context.model === 'setall' && READ_OPERATIONS.includes(f)) return elementsOf(value);
  if (typeof value === 'object' && value !== null && 'kind' in value && value.kind === 'map') {
    return NAMED_ARGUMENT_MODELS.includes(context.model) ? mapToRecord(value) : ednToScalar(value);
  }
  return toModelScalar(context, value);
}

function mapToRecord({ entries }: EdnMap): PlainValue {
  const fields: [string, PlainValue][] = [];
  for (let i = 0; i < entries.length; i += 2) {
    fields.push([encodeKeyName(entries[i] ?? null), ednToScalar(entries[i + 1] ?? null)]);
  }
  return Object.fromEntries(fields);
}

function elementsOf(value: Edn): PlainValue {
  if (isList(value)) return value.map(ednToScalar);
  const isSet = typeof value === 'object' && value !== null && value.kind === 'set';
  return isSet ? value.items.map(ednToScalar) : ednToScalar(value);
}

function toModelScalar(context: ParseContext, value: Edn): PlainValue {
  return context.model === 'kv' ? toKvString(context, 'valueKind', value) : ednToScalar(value);
}

/**
 * Converts a key or value to a string for the kv model. Throws `PhraseError` if the history mixes
 * strings with other types.
 */
function toKvString(
  context: ParseContext,
  field: 'keyKind' | 'valueKind',
  value: Edn,
): string | null {
  if (value === null) return null;
  const kind = typeof value === 'string' ? 'strings' : 'other values';
  if (context[field] === '') context[field] = kind;
  // Mixed types are rejected because 1 and "1" would become the same string.
  if (context[field] === kind)
    return typeof value === 'string' ? value : String(ednToScalar(value));
  throw new PhraseError(
    `${kind} mixed with ${context[field]}`,
    'one type for all keys and one type for all values',
  );
}

function failureResult({ model, options }: ParseContext, f: string): PlainValue {
  return CONDITIONAL_OPERATIONS.includes(f) ? false : missingResult(model, options.initial);
}

/**
 * Extracts the result from an `:ok` event. Many responses only echo the argument, and some hold an
 * `[argument result]` pair.
 */
function extractResult(context: ParseContext, f: string, request: Edn, response: Edn): PlainValue {
  const { model } = context;
  if (WRITE_OPERATIONS.includes(f) || f === 'delete') return null;
  if (OK_MEANS_SUCCESS_MODELS.includes(model) || f === 'cas' || f === 'transfer')
    return response !== false || response === request;
  if (f === 'swap')
    return isList(response) ? ednToScalar(response[1] ?? null) : ednToScalar(response);
  if (model === 'set' || (model === 'counter' && !READ_OPERATIONS.includes(f))) {
    if (isList(response)) return ednToScalar(response[1] ?? null);
    return model === 'set' ? ednToScalar(response) : null;
  }
  return convertValue(context, f, response);
}

function isNilRead({ model }: ParseContext, { f, result }: OperationPayload): boolean {
  return result === null && READ_OPERATIONS.includes(f) && NIL_MODELS.includes(model);
}

/** Returns true, and counts the read, if the `nil` option says to ignore a read of nil. */
function ignoreNilRead({ nil, tally }: ParseContext): boolean {
  if (nil === 'absent') return false;
  tally.count('reads of nil, left out');
  return true;
}

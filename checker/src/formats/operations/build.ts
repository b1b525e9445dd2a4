/**
 * Builds a history from parsed operations. It converts inputs and outputs to the model's types and
 * lists failed operations separately.
 */

import type { Operation } from '../../index.ts';
import type { PendingOperation } from '../../internal/index.ts';
import { decoders } from './decoders.ts';
import { PhraseError } from './payload.ts';
import type { OperationDecoder, OperationPayload } from './payload.ts';
import type { PlainValue } from '../syntax/edn.ts';
import { errorAt, previewValue } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { FormatName, HistoryFile, HistoryOf, ModelName, Tally } from '../history-file.ts';
import type { ReaderOptions } from '../outcomes/outcomes.ts';
import { fieldValue, joinKey, KeySurvey } from './keys.ts';
import type { IgnoredFields } from './keys.ts';
import { readResults, replyOf } from './returns.ts';
import type { Reply } from './returns.ts';

/**
 * A parsed operation with its outcome and timestamps. `return` is used only when the outcome is
 * `ok`.
 */
export interface ParsedOperation {
  readonly process: number;
  readonly payload: OperationPayload;
  readonly outcome: 'ok' | 'fail' | 'pending';
  readonly call: number;
  readonly return: number;
  /** The offset of the invocation in the source text. */
  readonly callOffset: number;
  readonly returnOffset: number;
  /**
   * The key of the independent object that the operation targets, or null in a single-object
   * history.
   */
  readonly objectKey: string | null;
  readonly ignored?: IgnoredFields | undefined;
}

export interface HistoryMetadata {
  readonly source: Source;
  readonly format: FormatName;
  readonly initial: PlainValue | undefined;
  readonly isKeyed: boolean;
  readonly options?: Pick<ReaderOptions, 'independent' | 'key' | 'returns' | 'ignoredByInput'>;
  /** Is read after the last operation. */
  readonly tally: Tally;
}

/** Builds a history for `model`. Throws `FormatError` if an operation does not fit the model. */
export function buildHistory(
  model: ModelName,
  parsedOperations: Iterable<ParsedOperation>,
  metadata: HistoryMetadata,
): HistoryFile {
  const replies: Reply[] = [];
  // Each model name selects the matching decoder, but TypeScript cannot correlate the two union
  // types.
  const history = build(
    model,
    decoders[model] as OperationDecoder<unknown, unknown>,
    parsedOperations,
    metadata,
    replies,
  ) as HistoryFile;
  return readResults(history, replies, metadata.options?.returns);
}

type AnyHistory = Omit<HistoryOf<ModelName>, 'operations' | 'failed'> & {
  readonly operations: readonly Operation<unknown, unknown>[];
  readonly failed: readonly PendingOperation<unknown>[];
};

function build(
  model: ModelName,
  decoder: OperationDecoder<unknown, unknown>,
  parsedOperations: Iterable<ParsedOperation>,
  metadata: HistoryMetadata,
  replies: Reply[],
): AnyHistory {
  const operations: Operation<unknown, unknown>[] = [];
  const failed: PendingOperation<unknown>[] = [];
  const offsets: number[] = [];
  const { source, format, initial, tally, options = {} } = metadata;
  const { independent, key, ignoredByInput } = options;
  const isKeyed = key === undefined ? metadata.isKeyed : key.length > 0 && model !== 'kv';
  const isKeyKnown = key !== undefined || (independent === false && model !== 'kv');
  const survey = new KeySurvey();
  const rekeyed = key ? withKeys(source, model, parsedOperations, key) : parsedOperations;
  for (const operation of rekeyed) {
    const { process, call, outcome, ignored } = operation;
    const decoded = decodeInput(decoder, operation, metadata.source);
    // A decoder may return one object for equal inputs.
    const input = ignoredByInput ? { ...(decoded as object) } : decoded;
    ignoredByInput?.set(input, ignored);
    if (outcome === 'fail') {
      failed.push({ process, input, call, return: null });
      continue;
    }
    offsets.push(operation.callOffset);
    if (!isKeyKnown) survey.add(keyOf(model, operation), ignored);
    if (outcome === 'pending') operations.push({ process, input, call, return: null });
    else {
      const output = decodeOutput(decoder, operation, input, metadata.source);
      const reply = replyOf(model, operations.length, input, operation.payload);
      if (reply !== undefined) replies.push(reply);
      operations.push({ process, input, output, call, return: operation.return });
    }
  }
  const possibleKeys = survey.possibleKeys();
  const questions = tally.questions();
  return {
    format,
    model,
    operations,
    isKeyed,
    initial,
    failed,
    notes: tally.notes(),
    places: offsets,
    ...(questions.length > 0 && { questions }),
    ...(possibleKeys.length > 0 && { possibleKeys }),
  };
}

/** Returns the key that the format defines, or null if there is none. */
const keyOf = (model: ModelName, { objectKey, payload }: ParsedOperation): PlainValue =>
  model === 'kv' ? payload.key : objectKey;

/** Gives each operation the key that the fields `names` form. Throws `FormatError` if none has one of them. */
function* withKeys(
  source: Source,
  model: ModelName,
  operations: Iterable<ParsedOperation>,
  names: readonly string[],
): Generator<ParsedOperation> {
  const seen = new Set<string>();
  let isEmpty = true;
  for (const operation of operations) {
    const { ignored, payload } = operation;
    const own = keyOf(model, operation);
    isEmpty = false;
    if (own !== null) seen.add('key');
    ignored?.forEach((_, name) => seen.add(name));
    const key = joinKey(
      names.map((name) =>
        name === 'key' && own !== null ? String(own) : fieldValue(ignored, name),
      ),
    );
    yield model === 'kv'
      ? { ...operation, payload: { ...payload, key } }
      : { ...operation, objectKey: names.length > 0 ? key : null };
  }
  const missing = names.find((name) => !seen.has(name));
  if (missing === undefined || isEmpty) return;
  const choices = [...seen, 'none'].slice(-20).join(', ');
  const found = `no column or field ${previewValue(missing)} that can be a part of the key`;
  throw errorAt(source, 0, found, `--key with any of: ${choices}`);
}

function decodeInput(
  decoder: OperationDecoder<unknown, unknown>,
  operation: ParsedOperation,
  source: Source,
): unknown {
  try {
    const input = decoder.input(operation.payload);
    const key = operation.objectKey;
    return key === null ? input : { ...(input as object), key };
  } catch (error) {
    throw withLocation(error, source, operation.callOffset);
  }
}

function decodeOutput(
  decoder: OperationDecoder<unknown, unknown>,
  operation: ParsedOperation,
  input: unknown,
  source: Source,
): unknown {
  try {
    return decoder.output(operation.payload, input);
  } catch (error) {
    throw withLocation(error, source, operation.returnOffset);
  }
}

/** Converts a `PhraseError` to a `FormatError` at `offset`. Returns other errors unchanged. */
export function withLocation(error: unknown, source: Source, offset: number): unknown {
  return error instanceof PhraseError
    ? errorAt(source, offset, error.message, error.expected)
    : error;
}

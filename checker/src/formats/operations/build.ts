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
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import type { FormatName, HistoryFile, HistoryOf, ModelName, Note } from '../history-file.ts';
import type { ReaderOptions } from '../outcomes/outcomes.ts';
import { KeySurvey } from '../verdict/possible-keys.ts';
import type { IgnoredFields } from '../verdict/possible-keys.ts';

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
  readonly options?: Pick<ReaderOptions, 'independent' | 'ignoredByInput'>;
  notes(): readonly Note[];
}

/** Builds a history for `model`. Throws `FormatError` if an operation does not fit the model. */
export function buildHistory(
  model: ModelName,
  parsedOperations: Iterable<ParsedOperation>,
  metadata: HistoryMetadata,
): HistoryFile {
  // Each model name selects the matching decoder, but TypeScript cannot correlate the two union
  // types.
  return build(
    model,
    decoders[model] as OperationDecoder<unknown, unknown>,
    parsedOperations,
    metadata,
  ) as HistoryFile;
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
): AnyHistory {
  const operations: Operation<unknown, unknown>[] = [];
  const failed: PendingOperation<unknown>[] = [];
  const offsets: number[] = [];
  const { format, initial, isKeyed, options: { independent, ignoredByInput } = {} } = metadata;
  const isKeyKnown = isKeyed || model === 'kv' || independent === false;
  const survey = new KeySurvey();
  for (const operation of parsedOperations) {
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
    if (!isKeyKnown) survey.add(ignored);
    if (outcome === 'pending') operations.push({ process, input, call, return: null });
    else {
      const output = decodeOutput(decoder, operation, input, metadata.source);
      operations.push({ process, input, output, call, return: operation.return });
    }
  }
  const possibleKeys = survey.possibleKeys();
  return {
    format,
    model,
    operations,
    isKeyed,
    initial,
    failed,
    notes: metadata.notes(),
    places: offsets,
    ...(possibleKeys.length > 0 && { possibleKeys }),
  };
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

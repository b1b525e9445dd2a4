/**
 * Encodes a history for embedding in an HTML page. Columns of small numbers and a string dictionary
 * keep 100,000 operations within a few megabytes.
 */

import { UNKNOWN } from '../index.ts';
import type { Model, Operation } from '../index.ts';
import type { PartitionKey } from '../internal/index.ts';

/**
 * A history in columnar form, sorted by call time. `id` is the operation's index in the user's
 * array. `id`, `call`, `text` and `witness` are delta-encoded, because small numbers compress well.
 */
export interface PageData {
  readonly id: readonly number[];
  readonly process: readonly number[];
  readonly call: readonly number[];
  /** The duration of each operation, or -1 if it never returned. */
  readonly took: readonly number[];
  /** Indices into `texts` and `parts`. */
  readonly text: readonly number[];
  readonly part: readonly number[];
  readonly texts: readonly string[];
  readonly parts: readonly string[];
  /**
   * `witness` is a valid linearization, `core` holds the conflicting operations, and `partials` are
   * the longest linearizable prefixes. All three contain operation IDs and are empty if not
   * applicable.
   */
  readonly witness: readonly number[];
  readonly core: readonly number[];
  readonly partials: readonly (readonly number[])[];
  readonly faults: readonly PageFault[];
}

/**
 * An injected fault. `from` and `to` use the same clock as the operations. `to` is null if the
 * fault never ended.
 */
export interface PageFault {
  readonly name: string;
  readonly from: number;
  readonly to: number | null;
}

export type PageAnnotations = Pick<PageData, 'witness' | 'core' | 'partials' | 'faults'>;

export function encodePageData<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  annotations: PageAnnotations,
): PageData {
  const id = operations.map((_, index) => index);
  id.sort((a, b) => (operations[a]?.call ?? 0) - (operations[b]?.call ?? 0));
  const texts = createDictionary();
  const partitions = createDictionary();
  const columns = { process: [], call: [], took: [], text: [], part: [] } as Record<
    'process' | 'call' | 'took' | 'text' | 'part',
    number[]
  >;
  for (const index of id) {
    const operation = operations[index];
    if (operation === undefined) continue;
    columns.process.push(operation.process);
    columns.call.push(operation.call);
    columns.took.push(operation.return === null ? -1 : operation.return - operation.call);
    columns.text.push(
      texts.intern(truncateMiddle(formatOperationLabel(model, operation), MAX_LABEL_LENGTH)),
    );
    columns.part.push(partitions.intern(model.partition?.(operation.input) ?? ''));
  }
  const { process, took, part } = columns;
  return {
    id: deltaEncode(id),
    process,
    call: deltaEncode(columns.call),
    took,
    text: deltaEncode(columns.text),
    part,
    texts: texts.entries,
    parts: partitions.entries,
    witness: deltaEncode(annotations.witness),
    core: annotations.core,
    partials: annotations.partials,
    faults: annotations.faults,
  };
}

function deltaEncode(numbers: readonly number[]): number[] {
  return numbers.map((number, index) => number - (numbers[index - 1] ?? 0));
}

/** Operation labels in the timeline are truncated above this number of characters. */
const MAX_LABEL_LENGTH = 160;

/**
 * Omits the middle of a long text. The end is kept because values built by appending differ only
 * there.
 */
export function truncateMiddle(text: string, maxLength: number): string {
  if (text.length <= maxLength) return text;
  const half = maxLength >> 1;
  const omittedCount = text.length - 2 * half;
  return `${text.slice(0, half)} \u2026 ${omittedCount} characters \u2026 ${text.slice(-half)}`;
}

/** Formats an operation with the model's `describeOperation`, or as JSON if the model has none. */
export function formatOperationLabel<S, I, O>(
  model: Model<S, I, O>,
  operation: Operation<I, O>,
): string {
  const output = operation.return === null ? UNKNOWN : operation.output;
  const description = model.describeOperation?.(operation.input, output);
  if (description !== undefined) return description;
  const result = output === UNKNOWN ? '?' : JSON.stringify(output);
  return `${JSON.stringify(operation.input)} -> ${result}`;
}

interface Dictionary {
  readonly entries: readonly string[];
  intern(entry: PartitionKey): number;
}

function createDictionary(): Dictionary {
  const entries: string[] = [];
  const indices = new Map<PartitionKey, number>();
  return {
    entries,
    intern(entry) {
      const existingIndex = indices.get(entry);
      if (existingIndex !== undefined) return existingIndex;
      indices.set(entry, entries.length);
      return entries.push(String(entry)) - 1;
    },
  };
}

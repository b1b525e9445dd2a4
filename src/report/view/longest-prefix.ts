// Finds the longest linearizable prefix of a non-linearizable history and explains why no operation
// can extend it. Based on the partial linearizations in Porcupine's visualizer (Athalye).

import type { History, KvInput, KvOutput, Operation } from 'linlab/porcupine';
import { ILLEGAL, kvModel, partialLinearizations, UNKNOWN } from 'linlab/porcupine';
import { pairEvents } from 'linlab/porcupine/internal';
import type { LongestPrefixView } from './run-view.ts';
import { LABEL_TEXT_MAX, showKey, showResult, showValue } from './format.ts';
import type { ReportedRun } from '../plugin.ts';

type RecordedOperation = Operation<KvInput, KvOutput>;

/** An operation with its index in the full history. */
interface IndexedOperation {
  readonly id: number;
  readonly operation: RecordedOperation;
  readonly callMs: number;
}

/**
 * Returns the operations on the key with the conflict. Returns none unless the run violated
 * linearizability.
 */
function operationsOnConflictKey({ history, judgement }: ReportedRun): IndexedOperation[] {
  const { verdict, anomaly, core } = judgement;
  if (verdict !== 'violation' || anomaly?.startsWith('guarantee:') === true) return [];
  const paired = pairEvents(history as History<KvInput, KvOutput>);
  const checked = paired.flatMap(({ operation, invokeIndex }, id) =>
    operation === null ? [] : [{ id, operation, callMs: history[invokeIndex]?.time ?? 0 }],
  );
  const key = checked[core[0] ?? -1]?.operation.input.key;
  return checked.filter(({ operation }) => operation.input.key === key);
}

type Value = string | null;

const outputOf = (operation: RecordedOperation): KvOutput | typeof UNKNOWN =>
  operation.return === null ? UNKNOWN : operation.output;

function applyOperation(value: Value, operation: RecordedOperation): Value | typeof ILLEGAL {
  return kvModel.step(value, operation.input, outputOf(operation));
}

/**
 * Returns the operations that real-time order allows next: those invoked before any remaining
 * operation returned.
 */
function nextCandidates(remaining: readonly IndexedOperation[]): IndexedOperation[] {
  const firstReturn = remaining.reduce(
    (first, { operation }) => Math.min(first, operation.return ?? Infinity),
    Infinity,
  );
  return remaining.filter(({ operation }) => operation.call < firstReturn);
}

function explainMismatch(
  { plugin }: ReportedRun,
  value: Value,
  operation: RecordedOperation,
): string {
  const valueText = showValue(value, LABEL_TEXT_MAX);
  const resultText =
    operation.return === null
      ? 'received no response'
      : showResult(plugin, operation.input, operation.output);
  return `the value at this point is ${valueText}, but the operation ${resultText}`;
}

/**
 * Computes the longest linearizable prefix. Returns null unless the run is a linearizability
 * violation under the key-value model.
 */
export function buildLongestPrefix(record: ReportedRun): LongestPrefixView | null {
  // The explanation uses the values of a single key, so it requires the key-value model of
  // porcupine-ts.
  const { plugin, history } = record;
  if (plugin.modelOf === undefined || plugin.modelOf(history) !== undefined) return null;
  const operations = operationsOnConflictKey(record);
  const [result] = partialLinearizations(
    kvModel,
    operations.map(({ operation }) => operation),
  );
  if (result === undefined || result.isLinearizable) return null;
  // `orders` is empty if no operation is valid as the first one.
  const longest = result.orders[0] ?? [];
  let value: Value = null;
  let nowMs = 0;
  const prefix = longest.flatMap((index) => {
    const entry = operations[index];
    const next = entry === undefined ? ILLEGAL : applyOperation(value, entry.operation);
    if (entry === undefined || next === ILLEGAL) return [];
    value = next;
    nowMs = Math.max(nowMs, entry.callMs);
    return [{ id: entry.id, pointMs: nowMs, value: showValue(value, LABEL_TEXT_MAX) }];
  });
  const prefixIndexes = new Set(longest);
  const remaining = operations.filter((_, index) => !prefixIndexes.has(index));
  const next = nextCandidates(remaining)
    .filter(({ operation }) => applyOperation(value, operation) === ILLEGAL)
    .map(({ id, operation }) => ({ id, why: explainMismatch(record, value, operation) }));
  const key = showKey(operations[0]?.operation.input.key ?? '', LABEL_TEXT_MAX);
  return { key, count: operations.length, beginning: prefix, next, isComplete: result.isComplete };
}

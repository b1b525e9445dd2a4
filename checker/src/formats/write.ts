/**
 * Serializes histories as lin-hist, as EDN for Jepsen and Knossos, or in linlab's format. A history
 * that the format cannot represent causes an error instead of silent data loss.
 */

import type { Operation } from '../index.ts';
import { stringifyExactly } from '../text/json-token.ts';
import { FormatError } from './format-error.ts';
import type { HistoryFile, ModelName } from './history-file.ts';
import { LINLAB_FORMAT } from './linlab.ts';
import {
  encodeEdnFields,
  encodeOperation,
  VALUE_RETURNING_OPERATIONS,
} from './operations/encoders.ts';

/** The names of the supported output formats. */
export const OUTPUT_FORMATS = ['lin-hist', 'jepsen-edn', 'linlab'] as const;
/** The name of a supported output format. */
export type OutputFormat = (typeof OUTPUT_FORMATS)[number];

/** The abbreviations that lin-hist uses for register operations. */
const SHORT_NAMES: Readonly<Record<string, string>> = { read: 'r', write: 'w' };

/**
 * Serializes a history. Throws `FormatError` if `format` cannot represent the history.
 *
 * @example
 * ```ts
 * const jsonLines = writeHistory(readHistory(text, 'history.edn'), 'lin-hist');
 * ```
 */
export function writeHistory(history: HistoryFile, format: OutputFormat): string {
  return [...streamHistory(history, format)].join('');
}

/** Yields the text of `writeHistory` in small pieces. It may throw `FormatError` after some of them. */
export function streamHistory(history: HistoryFile, format: OutputFormat): Iterable<string> {
  if (history.checkedResults && format !== 'lin-hist')
    throw unsupportedError(format, 'results of updates');
  switch (format) {
    case 'lin-hist':
      return streamLinHist(history);
    case 'jepsen-edn':
      return streamEdn(history);
    case 'linlab':
      return streamLinlab(history);
  }
}

function* streamLinHist(history: HistoryFile): Generator<string> {
  const { model, initial, isKeyed } = history;
  const operations = sortByCall(history);
  const header = {
    format: 'lin-hist/1',
    model: model === 'cas-register' ? 'cas' : model,
    ops: operations.length,
    pending: operations.filter((operation) => operation.return === null).length,
    ...((initial !== undefined || model === 'kv') && { initial: initial ?? null }),
    ...(isKeyed && { keyed: true }),
  };
  yield `${stringifyExactly(header)}\n`;
  for (const operation of operations) {
    const { f, key, argument, result } = encodeOperation(model, isKeyed, operation);
    const name = model === 'register' || model === 'cas-register' ? (SHORT_NAMES[f] ?? f) : f;
    const row = [operation.process, name, key, argument, result, operation.call, operation.return];
    yield `${stringifyExactly(row)}\n`;
  }
}

function* streamEdn(history: HistoryFile): Generator<string> {
  const { model, isKeyed, initial } = history;
  if (model === 'kv' ? initial !== '' : initial !== undefined && initial !== null) {
    throw unsupportedError(
      'jepsen-edn',
      'an initial value other than the EDN default ("" for kv, empty for other models)',
    );
  }
  for (const event of toEvents(history)) yield formatEdnEvent(model, isKeyed, event);
}

function formatEdnEvent(model: ModelName, isKeyed: boolean, event: OutputEvent): string {
  const { operation, process, isCall, index } = event;
  const parts = encodeOperation(model, isKeyed, operation);
  const returnsValue =
    model === 'set' || parts.f === 'swap' || VALUE_RETURNING_OPERATIONS.includes(parts.f);
  const isRejected = !isCall && parts.result === false && !returnsValue;
  if (isRejected && parts.f !== 'cas')
    throw unsupportedError('jepsen-edn', `a rejected ${parts.f}`);
  const type = isCall ? 'invoke' : isRejected ? 'fail' : 'ok';
  const { f, key, value } = encodeEdnFields(model, isKeyed, parts, isCall);
  const fields = [`:index ${index}`, `:process ${process}`, `:type :${type}`, `:f :${f}`];
  if (key !== undefined) fields.push(`:key ${key}`);
  fields.push(`:value ${value}`, ...(isRejected ? [':error :precondition-failed'] : []));
  return `{${fields.join(', ')}}\n`;
}

function* streamLinlab(history: HistoryFile): Generator<string> {
  const { model, isKeyed, initial } = history;
  const supportedModels: readonly ModelName[] = ['kv', 'register', 'cas-register'];
  if (!supportedModels.includes(model)) throw unsupportedError('linlab', `a history of a ${model}`);
  if (isKeyed) throw unsupportedError('linlab', 'independent keys');
  if (initial !== undefined && initial !== null) {
    throw unsupportedError('linlab', 'an initial value');
  }
  yield `{\n  "format": ${JSON.stringify(LINLAB_FORMAT)},\n  "events": [`;
  for (const { operation, process, isCall, index: time } of toEvents(history)) {
    const output = operation.return === null ? null : operation.output;
    const event = isCall
      ? { process, type: 'invoke', time, input: operation.input }
      : { process, type: 'ok', time, output };
    yield `${time === 0 ? '' : ','}\n    ${stringifyExactly(event)}`;
  }
  yield `${history.operations.length === 0 ? '' : '\n  '}]\n}\n`;
}

function unsupportedError(format: OutputFormat, feature: string): FormatError {
  return new FormatError(
    `(${format})`,
    { line: 1, column: 1 },
    feature,
    'a history that this format can represent (try lin-hist instead)',
  );
}

type AnyOperation = Operation<unknown, unknown>;

function sortByCall({ operations }: HistoryFile): readonly AnyOperation[] {
  return (operations as readonly AnyOperation[]).toSorted((a, b) => a.call - b.call);
}

interface OutputEvent {
  readonly operation: AnyOperation;
  readonly process: number;
  readonly isCall: boolean;
  readonly index: number;
}

/**
 * Returns calls and returns in time order. Calls come first on a tie, because operations that share
 * a timestamp are concurrent.
 */
function toEvents(history: HistoryFile): OutputEvent[] {
  const operations = sortByCall(history);
  const processes = renumberProcesses(operations);
  const events = operations.flatMap((operation, position) => {
    const process = processes[position] ?? operation.process;
    const call = { operation, process, isCall: true, stamp: operation.call };
    if (operation.return === null) return [call];
    return [call, { operation, process, isCall: false, stamp: operation.return }];
  });
  return events
    .toSorted((a, b) => a.stamp - b.stamp || Number(b.isCall) - Number(a.isCall))
    .map(({ operation, process, isCall }, index) => ({ operation, process, isCall, index }));
}

/**
 * Returns a process number for each operation such that no process has two operations pending at
 * once. A client returns to its earlier numbers when they are free.
 */
function renumberProcesses(operations: readonly AnyOperation[]): number[] {
  let nextProcess = operations.reduce((max, { process }) => Math.max(max, process), -1) + 1;
  const numbersOf = new Map<number, number[]>();
  const busyUntil = new Map<number, number>();
  return operations.map(({ process, call, return: end }) => {
    const numbers = numbersOf.get(process) ?? [process];
    const free = numbers.find((number) => (busyUntil.get(number) ?? -Infinity) < call);
    const number = free ?? nextProcess++;
    if (free === undefined) numbers.push(number);
    numbersOf.set(process, end === null ? numbers.filter((other) => other !== number) : numbers);
    busyUntil.set(number, end ?? Infinity);
    return number;
  });
}

/** Maps the process numbers that the formats with events use for a history to its own numbers. */
export function originalProcesses(history: HistoryFile): ReadonlyMap<number, number> {
  const operations = sortByCall(history);
  const numbers = renumberProcesses(operations);
  return new Map(operations.map(({ process }, index) => [numbers[index] ?? process, process]));
}

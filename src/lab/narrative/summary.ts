// Summarizes a run's failure in a few sentences with concrete values and times.

import { operationsOf } from 'linlab/porcupine';
import type { Operation, KvInput, KvOutput } from 'linlab/porcupine';
import type { NarratedRun } from './narrator.ts';
import { clientName, responderOf } from './names.ts';
import { joinWithAnd } from '../faults/describe.ts';
import {
  describeOperationResult,
  describeOperation,
  showKey,
  KV_FORMATTERS,
  showText,
} from './descriptions.ts';
import { splitExplanation } from './transactions.ts';
import { isKvOperation, kvWordingOf } from './key-value.ts';
import { LOST_WRITE_NOTE } from '../run/lost-write.ts';

type CompletedOperation = Operation<KvInput, KvOutput> & { readonly return: number };

interface Violation {
  readonly record: NarratedRun;
  /** The completed operations involved in the linearizability violation, in invocation order. */
  readonly core: readonly CompletedOperation[];
}

const timeOf = ({ record }: Violation, event: number): string =>
  `${String(record.history[event]?.time ?? 0)} ms`;

const isCompleted = (
  operation: Operation<KvInput, KvOutput> | undefined,
): operation is CompletedOperation => operation !== undefined && operation.return !== null;

/** Describes an operation and its result as a past-tense phrase without a subject. */
function describeCompleted({ record }: Violation, { input, output }: CompletedOperation): string {
  const descriptor = isKvOperation(input) ? kvWordingOf(input) : null;
  // If the result has the wrong type for this operation, use the generic wording so that it does
  // not look valid.
  if (descriptor !== null && (descriptor.resultType !== 'whether' || typeof output === 'boolean')) {
    return descriptor.describeCompleted(input, output, KV_FORMATTERS);
  }
  return `invoked ${describeOperation(record.plugin, input)} (result: ${describeOperationResult(record.plugin, input, output)})`;
}

/**
 * Describes each operation in one sentence, noting whether it followed or overlapped the previous
 * operation.
 */
function describeInOrder(violation: Violation): string[] {
  let previous: CompletedOperation | null = null;
  return violation.core.map((operation) => {
    const subject = clientName(operation.process);
    const responder = responderOf(violation.record, operation.call);
    const node = responder === null ? '' : ` (at ${responder})`;
    const connective =
      previous === null ? '' : previous.return < operation.call ? ' then' : ' meanwhile';
    const isLast = operation === violation.core.at(-1);
    const until = isLast ? '' : ` and got a response at ${timeOf(violation, operation.return)}`;
    previous = operation;
    return `${subject}${connective} ${describeCompleted(violation, operation)}${node}${operation.input.kind === 'get' ? '' : until}.`;
  });
}

const LISTED_OPERATIONS_MAX = 4;

/** Returns the key's value just after an operation, or undefined if the operation does not show it. */
function valueAfter({ input, output }: CompletedOperation): KvOutput | undefined {
  if (input.kind === 'get') return output;
  if (input.kind === 'put') return input.value;
  return input.kind === 'cas' && output === true ? input.to : undefined;
}

/** States the expected result of the last read, if the operation before it determines one. */
function describeExpectedRead({ core }: Violation): string[] {
  const [previous, read] = core.slice(-2);
  if (previous === undefined || read?.input.kind !== 'get') return [];
  if (previous.return >= read.call || previous.input.key !== read.input.key) return [];
  const value = valueAfter(previous);
  if (typeof value !== 'string' || value === read.output) return [];
  return [`Expected ${showText(value)} or a newer value.`];
}

/** Returns whether the operations are two counter increments that returned the same total. */
function haveSameTotal(core: readonly CompletedOperation[]): boolean {
  const areAdds = core.every(
    ({ input, output }) => (input.kind as string) === 'add' && typeof output === 'number',
  );
  return areAdds && core.length === 2 && core[0]?.output === core[1]?.output;
}

function summarizeStaleRead(violation: Violation): string[] | null {
  if (violation.core.length > LISTED_OPERATIONS_MAX) return null;
  return [...describeInOrder(violation), ...describeExpectedRead(violation)];
}

function lastReader({ core }: Violation): CompletedOperation | undefined {
  return core.findLast(({ input, output }) => input.kind === 'get' || output === true);
}

/** Returns whether a write of `value` to `key` was reported as failed with no effect. */
function hasFailedWrite({ history }: NarratedRun, key: string, value: KvOutput): boolean {
  return history.some(({ type, process }, failIndex) => {
    if (type !== 'fail') return false;
    const operation = history.findLast((event, index) => {
      return index < failIndex && event.type === 'invoke' && event.process === process;
    })?.input;
    if (operation === undefined || !('key' in operation) || operation.key !== key) return false;
    return operation.kind === 'cas'
      ? operation.to === value
      : 'value' in operation && operation.value === value;
  });
}

function summarizeNeverWritten(violation: Violation): string[] | null {
  const reader = lastReader(violation);
  if (reader === undefined) return null;
  const { input, output, process } = reader;
  const value = input.kind === 'cas' ? input.from : output;
  const reason = hasFailedWrite(violation.record, input.key, value)
    ? 'the write of that value was reported as having no effect'
    : `no client had written ${showText(String(value))}`;
  return [`${clientName(process)} ${describeCompleted(violation, reader)}: ${reason}.`];
}

/** Maps each string appended to `key` to the processes that appended it. */
function appendsTo({ history }: NarratedRun, key: string): Map<string, number[]> {
  const writersByText = new Map<string, number[]>();
  for (const { type, input, process } of history) {
    if (type !== 'invoke' || input?.kind !== 'append' || input.key !== key) continue;
    writersByText.set(input.value, [...(writersByText.get(input.value) ?? []), process]);
  }
  return writersByText;
}

const FREQUENCY_NAMES = ['never', 'once', 'twice'];

function summarizeDuplicateAppend(violation: Violation): string[] | null {
  const reader = lastReader(violation);
  if (reader === undefined) return null;
  const { input, output, process } = reader;
  const value = input.kind === 'cas' ? input.from : output;
  const duplicate = [...appendsTo(violation.record, input.key)].find(([text, processes]) => {
    return text !== '' && String(value).split(text).length - 1 > processes.length;
  });
  const subject = clientName(process);
  if (duplicate === undefined)
    return [`${subject} ${describeCompleted(violation, reader)}: one append shows up twice.`];
  const [text, processes] = duplicate;
  const times = FREQUENCY_NAMES[processes.length] ?? `${String(processes.length)} times`;
  const writers = joinWithAnd([...new Set(processes)].map(clientName));
  const appended = `${writers} appended ${showText(text)} to ${showKey(input.key)} ${times}`;
  if (input.kind !== 'get')
    return [`${appended}.`, `${subject} then ${describeCompleted(violation, reader)}.`];
  return writers === subject
    ? [`${appended} and then read ${showText(String(output))}.`]
    : [`${appended}.`, `${subject} then read ${showText(String(output))}.`];
}

function summarizeDoubleCas(violation: Violation): string[] | null {
  const done = violation.core.filter(
    ({ input, output }) => input.kind === 'cas' && output === true,
  );
  const [first, second] = done;
  if (first?.input.kind !== 'cas' || second === undefined || done.length > 2) return null;
  const { key, from } = first.input;
  const subject = joinWithAnd([...new Set(done.map(({ process }) => clientName(process)))]);
  const quantifier = first.process === second.process ? 'twice' : 'both';
  const change = `${quantifier} changed ${showKey(key)} from ${showText(from)}`;
  return [`${subject} ${change}, although the key had that value only once.`];
}

/** Describes the first write to the conflicting key that was reported as failed, if any. */
function describeFailedWrite({ record, core }: Violation): string | null {
  const { history } = record;
  const key = core[0]?.input.key;
  for (const [failIndex, { type, process }] of history.entries()) {
    if (type !== 'fail') continue;
    const operation = history.findLast((event, index) => {
      return index < failIndex && event.type === 'invoke' && event.process === process;
    })?.input;
    if (
      operation === undefined ||
      !isKvOperation(operation) ||
      operation.kind === 'get' ||
      operation.key !== key
    )
      continue;
    return `${clientName(process)} had invoked ${describeOperation(record.plugin, operation)}, which was reported as having no effect.`;
  }
  return null;
}

function summarizeNonLinearizable(violation: Violation): string[] | null {
  if (violation.core.length > LISTED_OPERATIONS_MAX) return null;
  const end =
    violation.core.length === 1
      ? (describeFailedWrite(violation) ?? 'No earlier operation explains this result.')
      : 'No ordering of these operations explains all of their results.';
  return [...describeInOrder(violation), end];
}

const SUMMARIZERS: Readonly<Record<string, (violation: Violation) => string[] | null>> = {
  'stale-read': summarizeStaleRead,
  'lost-write': (violation) => summarizeStaleRead(violation)?.concat(LOST_WRITE_NOTE) ?? null,
  'non-monotonic-reads': summarizeStaleRead,
  'value-never-written': summarizeNeverWritten,
  'duplicated-append': summarizeDuplicateAppend,
  'two-successful-cas': summarizeDoubleCas,
  'non-linearizable': summarizeNonLinearizable,
};

/**
 * Rewrites client and replica names in the checker's explanation to the short forms used elsewhere
 * (`c0`, `r1`).
 */
const normalizeNames = (explanation: string): string =>
  explanation
    .replace(/\bprocess (\d+)(?='s ")/gi, 'c$1')
    .replace(/\bclient (\d+)\b/g, 'c$1')
    .replace(/\breplica (r\d+)\b/g, '$1');

/**
 * Summarizes the failure of a run with the values involved. For a run without a failure, returns
 * the checker's explanation of the verdict.
 */
export function summarizeVerdict(record: NarratedRun): string {
  const { anomaly, core } = record.judgement;
  const [explanation] = splitExplanation(record.judgement);
  const operations: readonly Operation<KvInput, KvOutput>[] = operationsOf(record.history);
  const done = core.map((index) => operations[index]).filter(isCompleted);
  if (anomaly === 'lost-update' && haveSameTotal(done))
    return `${normalizeNames(explanation)} Expected two different results.`;
  const summarize = SUMMARIZERS[anomaly ?? ''];
  const isSupported = ({ input }: CompletedOperation): boolean =>
    isKvOperation(input) ||
    (summarize === summarizeNonLinearizable &&
      typeof record.plugin.describeOperation?.(input, KV_FORMATTERS) === 'string');
  const areAllSupported = done.length > 0 && done.every(isSupported);
  if (!areAllSupported || summarize === undefined)
    return record.plugin.summarize?.(record) ?? normalizeNames(explanation);
  const sorted = [...done].sort((left, right) => left.call - right.call);
  return summarize({ record, core: sorted })?.join(' ') ?? normalizeNames(explanation);
}

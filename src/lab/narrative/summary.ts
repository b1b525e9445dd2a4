// Summarizes a run's failure in a few sentences with concrete values and times.

import { checkOperations, operationsOf, kvModel } from 'linlab/porcupine';
import { classifyKv } from 'linlab/porcupine/internal';
import type { Operation, KvInput, KvOutput } from 'linlab/porcupine';
import { CRASH_KINDS, cutsPower, hangsDisk, slowsDisk } from '../faults/fault.ts';
import { describeMoment } from '../faults/server-faults.ts';
import { findWrongResponse } from '../run/wrong-response.ts';
import { reportedFailureOf, violatedMsOf } from '../run/violation-time.ts';
import type { NarratedRun } from './narrator.ts';
import { clientName, responderOf, nodeName, withStoryNames } from './names.ts';
import { joinWithAnd } from '../faults/describe.ts';
import {
  describeOperationResult,
  describeOperation,
  showKey,
  KV_FORMATTERS,
  showText,
} from './descriptions.ts';
import { pairedOperationsOf } from './events.ts';
import { findServedInStall } from './stall.ts';
import { splitExplanation } from './transactions.ts';
import { isKvOperation, kvWordingOf } from './key-value.ts';
import { LOST_WRITE_NOTE } from '../run/lost-write.ts';
import { formatTime, pluralize } from '../../base/numbers.ts';
import type { RecordedOperation } from '../run/outcome.ts';

type Completed = RecordedOperation & { readonly return: number };
type KvRecorded = Operation<KvInput, KvOutput>;
type CompletedOperation = KvRecorded & { readonly return: number };

interface AnyViolation {
  readonly record: NarratedRun;
  /** The completed operations involved in the linearizability violation, in invocation order. */
  readonly core: readonly Completed[];
}

/** A violation among key-value operations. `operations` omits the history's other kinds. */
interface Violation extends AnyViolation {
  readonly operations: readonly KvRecorded[];
  readonly core: readonly CompletedOperation[];
}

const isKeyValue = <Call extends RecordedOperation>(call: Call): call is Call & KvRecorded =>
  isKvOperation(call.input);

const timeOf = ({ record }: AnyViolation, event: number): string =>
  formatTime(record.history[event]?.time ?? 0);

const isCompleted = <Call extends RecordedOperation>(
  operation: Call | undefined,
): operation is Call & Completed => operation !== undefined && operation.return !== null;

/** Describes an operation and its result as a past-tense phrase without a subject. */
function describeCompleted({ record }: AnyViolation, { input, output }: Completed): string {
  // If the result has the wrong type for this operation, use the generic wording so that it does
  // not look valid.
  if (
    isKvOperation(input) &&
    (kvWordingOf(input).resultType !== 'whether' || typeof output === 'boolean')
  ) {
    return kvWordingOf(input).describeCompleted(input, output, KV_FORMATTERS);
  }
  return `invoked ${describeOperation(record.plugin, input)} (result: ${describeOperationResult(record.plugin, input, output)})`;
}

/**
 * Describes each operation in one sentence, noting whether it followed or overlapped the previous
 * operation.
 */
function describeInOrder(violation: AnyViolation): string[] {
  let previous: Completed | null = null;
  return violation.core.map((operation) => {
    const subject = clientName(violation.record, operation.process);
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

/** Returns the index in `operationsOf(history)` of the wrong response of a key-value run, or null. */
export function wrongKvResponse({ history, judgement }: NarratedRun): number | null {
  const operations = operationsOf(history);
  if (!operations.every(({ input }) => isKvOperation(input))) return null;
  return findWrongResponse(kvModel, operations, judgement.core);
}

/** Returns whether the operations are two counter increments that returned the same total. */
function haveSameTotal(core: readonly Completed[]): boolean {
  const areAdds = core.every(
    ({ input, output }) => input.kind === 'add' && typeof output === 'number',
  );
  return areAdds && core.length === 2 && core[0]?.output === core[1]?.output;
}

/** The wrong read is followed by the value that an operation before it had already seen or written. */
function summarizeStaleRead(violation: Violation): string[] | null {
  const { record, operations, core } = violation;
  if (core.length > LISTED_OPERATIONS_MAX) return null;
  const sentences = describeInOrder(violation);
  const read = operations[wrongKvResponse(record) ?? -1];
  if (!isCompleted(read) || read.input.kind !== 'get') return sentences;
  const previous = core.findLast((operation) => operation.return < read.call);
  const value = previous?.input.key === read.input.key ? valueAfter(previous) : undefined;
  if (typeof value !== 'string' || value === read.output) return sentences;
  return sentences.toSpliced(
    core.indexOf(read) + 1,
    0,
    `Expected ${showText(value)} or a newer value.`,
  );
}

/** Returns the anomaly that the checker finds in `reader` alone, if `added` had been called too. */
function anomalyOf(
  { operations }: Violation,
  reader: CompletedOperation,
  added: readonly KvInput[] = [],
): string {
  const pending = added.map((input) => ({ process: 0, input, call: 0, return: null }));
  return classifyKv([...operations, ...pending], [operations.indexOf(reader)]).anomaly;
}

/** Returns the operation that saw a value which the writes cannot produce. */
const impossibleRead = (violation: Violation): CompletedOperation | undefined =>
  violation.core.find(
    (reader) => anomalyOf(violation, reader) === violation.record.judgement.anomaly,
  );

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
  const reader = impossibleRead(violation);
  if (reader === undefined) return null;
  const { input, output, process } = reader;
  const value = input.kind === 'cas' ? input.from : output;
  const reason = hasFailedWrite(violation.record, input.key, value)
    ? 'the write of that value was reported as having no effect'
    : `no client had written ${showText(String(value))}`;
  return [
    `${clientName(violation.record, process)} ${describeCompleted(violation, reader)}: ${reason}.`,
  ];
}

/** Returns a string that is duplicated in every possible split of `value`, and its writers. */
function findDuplicate(
  violation: Violation,
  reader: CompletedOperation,
  value: string,
): [text: string, processes: number[]] | undefined {
  const { key } = reader.input;
  const writers = new Map<string, number[]>();
  for (const { input, process, call } of violation.operations)
    if (input.kind === 'append' && input.key === key && input.value !== '' && call <= reader.return)
      writers.set(input.value, [...(writers.get(input.value) ?? []), process]);
  const copiesOf = (text: string): KvInput[] =>
    value
      .split(text)
      .slice(1)
      .map(() => ({ kind: 'append', key, value: text }));
  const suspects = [...writers].filter(([text, { length }]) => copiesOf(text).length > length);
  return suspects.find(([text]) => {
    const others = suspects.flatMap(([other]) => (other === text ? [] : copiesOf(other)));
    return anomalyOf(violation, reader, others) === 'duplicated-append';
  });
}

const FREQUENCY_NAMES = ['never', 'once', 'twice'];

function summarizeDuplicateAppend(violation: Violation): string[] | null {
  const reader = impossibleRead(violation);
  if (reader === undefined) return null;
  const { input, output, process } = reader;
  const value = input.kind === 'cas' ? input.from : output;
  const duplicate = findDuplicate(violation, reader, String(value));
  const subject = clientName(violation.record, process);
  if (duplicate === undefined)
    return [`${subject} ${describeCompleted(violation, reader)}: one append shows up twice.`];
  const [text, processes] = duplicate;
  const times = FREQUENCY_NAMES[processes.length] ?? `${String(processes.length)} times`;
  const writers = joinWithAnd(
    [...new Set(processes)].map((writer) => clientName(violation.record, writer)),
  );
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
  if (second.input.kind !== 'cas' || second.input.from !== from) return null;
  const subject = joinWithAnd([
    ...new Set(done.map(({ process }) => clientName(violation.record, process))),
  ]);
  const quantifier = first.process === second.process ? 'twice' : 'both';
  const change = `${quantifier} changed ${showKey(key)} from ${showText(from)}`;
  return [`${subject} ${change}, although the key had that value only once.`];
}

/** Describes the first write to the conflicting key that was reported as failed, if any. */
function describeFailedWrite({ record, core }: AnyViolation): string | null {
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
    return `${clientName(record, process)} had invoked ${describeOperation(record.plugin, operation)}, which was reported as having no effect.`;
  }
  return null;
}

function summarizeNonLinearizable(violation: AnyViolation): string[] | null {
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

function summarizeAnomaly(record: NarratedRun): string {
  const { anomaly, core } = record.judgement;
  const failure = reportedFailureOf(record);
  if (failure?.kind === 'invariant' && failure.states !== undefined)
    return `at ${formatTime(failure.atMs)} ${failure.states.summary}`;
  const [explanation] = splitExplanation(record.judgement);
  const operations = operationsOf(record.history);
  const done = core.map((index) => operations[index]).filter(isCompleted);
  if (anomaly === 'lost-update' && haveSameTotal(done))
    return `${withStoryNames(record, explanation)} Expected two different results.`;
  const summarize = SUMMARIZERS[anomaly ?? ''];
  const sorted = done.toSorted((left, right) => left.call - right.call);
  const hasWording = ({ input }: Completed): boolean =>
    typeof record.plugin.describeOperation?.(input, KV_FORMATTERS) === 'string';
  let sentences: string[] | null;
  if (summarize !== undefined && sorted.length > 0 && sorted.every(isKeyValue))
    sentences = summarize({ record, operations: operations.filter(isKeyValue), core: sorted });
  // For a single operation, the checker's explanation may name the state of the model.
  else if (anomaly === 'non-linearizable' && (sorted.length > 1 || sorted.some(hasWording)))
    sentences = summarizeNonLinearizable({ record, core: sorted });
  else return record.plugin.summarize?.(record) ?? withStoryNames(record, explanation);
  return sentences?.join(' ') ?? withStoryNames(record, explanation);
}

/** The checker's explanation of a pass speaks of every operation, although it ignores those without a result. */
function describeUnfinished({ history, judgement }: NarratedRun): string | null {
  const countOf = (wanted: string): number => history.filter(({ type }) => type === wanted).length;
  const invoked = countOf('invoke');
  const succeeded = countOf('ok');
  if (judgement.verdict !== 'linearizable' || succeeded === invoked) return null;
  const share = `${succeeded.toLocaleString('en')} of ${pluralize(invoked, 'operation')} succeeded`;
  return succeeded === 0 ? share : `${share}, and a valid order explains every result`;
}

const PREFIX_STATES_MAX = 20_000;

/** The conflict may cite a late read, although an earlier one was already wrong. */
function wasWrongBefore({ history, judgement }: NarratedRun, ms: number): boolean {
  if (judgement.verdict !== 'violation' || SUMMARIZERS[judgement.anomaly ?? ''] === undefined)
    return false;
  const operations = operationsOf(history.filter(({ time }) => time < ms));
  if (!operations.every(({ input }) => isKvOperation(input))) return false;
  return (
    checkOperations(kvModel, operations, { maxStates: PREFIX_STATES_MAX }).verdict === 'violation'
  );
}

/** A stall may concern one node or one key, while the rest of the system works. */
function withServedRequest(record: NarratedRun, summary: string): string {
  const served = findServedInStall(record, pairedOperationsOf(record));
  if (served === undefined) return summary;
  const subject = responderOf(record, served.invokeIndex) ?? 'The system';
  const at = formatTime(record.history[served.completeIndex ?? -1]?.time ?? 0);
  return `${summary.replace(/\.?$/, '.')} ${subject} still answered ${describeOperation(record.plugin, served.input)} at ${at}.`;
}

/** Among more faults than this, any one of them is unlikely to be the cause. */
const FAULTS_MAX = 3;

/**
 * Summarizes the failure of a run with the values involved. For a run without a failure, returns
 * the checker's explanation of the verdict.
 */
export function summarizeVerdict(record: NarratedRun): string {
  const summary = describeUnfinished(record) ?? withServedRequest(record, summarizeAnomaly(record));
  // The evidence names the faults.
  if (record.cause !== undefined) return summary;
  const violatedMs = violatedMsOf(record);
  const earlier = record.faultPeriods?.filter(({ fromMs }) => fromMs <= violatedMs) ?? [];
  if (earlier.length > FAULTS_MAX) return summary;
  const causes = earlier.filter(({ fromMs }) => !wasWrongBefore(record, fromMs));
  const crashes = causes.flatMap(({ fault, point, replica }) => {
    const planned = record.scenario.faults[fault];
    const kind = planned?.kind ?? '';
    const moment = point === undefined ? '' : ` ${describeMoment(point, kind === 'pause')}`;
    if (moment === '' && kind !== 'power-loss') return [];
    if (kind !== 'pause' && !CRASH_KINDS.some((crash) => crash === kind)) return [];
    const node = nodeName(record, replica ?? 0);
    if (planned && slowsDisk(planned))
      return `The disk of ${node} ${hangsDisk(planned) ? 'hung' : 'became slow'}${moment}.`;
    // Only `record.cause` can show that a power loss has discarded the write in question.
    if (cutsPower(kind)) return `${node} lost power${moment}.`;
    return `${node} ${kind === 'pause' ? 'was paused' : 'crashed'}${moment}.`;
  });
  if (crashes.length === 0 || record.judgement.verdict !== 'violation') return summary;
  return [summary.replace(/\.?$/, '.'), ...new Set(crashes)].join(' ');
}

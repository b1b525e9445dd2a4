// Formats run events as narrative lines. An invocation that is directly followed by its completion
// takes one line, as do all retries of an operation.

import type { NarratedRun } from './narrator.ts';
import { processStride, FIRST_PROBE_PROCESS } from '../scenario/size.ts';
import type { RunEvent, RunOperation } from './events.ts';
import { clientName, nodeName, oneShotNodeOf } from './names.ts';
import { describeOperationResult, describeOperation } from './descriptions.ts';
import { findRepeats } from './repeats.ts';
import { findStall } from './stall.ts';
import { formatTime, pluralize } from '../../base/numbers.ts';
import type { CauseStep } from '../run/cause.ts';

export interface Line {
  readonly when: string;
  readonly text: string;
  /**
   * Important lines are kept in preference to ordinary operations when the narrative is shortened.
   */
  readonly isImportant: boolean;
  /**
   * True if the line shows the failure: an invariant violation or the completion of a conflicting
   * operation.
   */
  readonly isFailure: boolean;
  readonly isFault?: true;
  /** Marks an operation on a key that none of the conflicting operations uses. */
  readonly isUnrelated?: boolean;
  /** Marks incorrect behavior that may cause a failure much later. */
  readonly isClue?: true;
  /** Absent for a line that stands for omitted ones. */
  readonly atMs?: number;
  /** The position of the line's operation in the order of invocation. */
  readonly operation?: number;
  /** The client whose operation the text describes. */
  readonly process?: number;
  /** The step of a program that the text describes. */
  readonly step?: CauseStep;
  /** The end of `text` that describes the changes of state after `step`. */
  readonly stateAfter?: string;
}

/** The prefix of a line that explains the preceding line. */
const DETAIL_INDENT = '  ';

type Invocation = RunEvent & { readonly kind: 'ask' };
type Completion = RunEvent & { readonly kind: 'end' };
type Retry = RunEvent & { readonly kind: 'again' };

/** The note that a history records when a client receives no response. */
const TIMED_OUT = 'timed out';

/**
 * Returns the reason why an operation's outcome is unknown: the note recorded in the history, or
 * `no response` if the operation timed out or has no note.
 */
function indeterminateReason(note: string | undefined): string {
  return note === undefined || note === TIMED_OUT ? 'no response' : note;
}

/** Describes the outcome of an operation without naming its client. */
export function describeOperationOutcome(
  record: NarratedRun,
  { input, completeIndex, outcome }: RunOperation,
): string {
  const event = completeIndex === null ? undefined : record.history[completeIndex];
  switch (outcome) {
    case 'ok':
      return (
        describeOperationResult(record.plugin, input, event?.output ?? null) +
        (event?.note === undefined ? '' : ` (${event.note})`)
      );
    case 'fail':
      return `failed with no effect: ${event?.note ?? 'no reason given'}`;
    case 'info':
      return `${indeterminateReason(event?.note)}; it may have taken effect`;
    case 'open':
      return 'still pending at the end';
  }
}

/**
 * After an indeterminate operation, a client continues under a new process ID. Returns a clause
 * that gives the new ID, if the history uses it.
 */
function describeNextProcess(record: NarratedRun, { process, outcome }: RunOperation): string {
  const next = process + processStride(record.scenario.clients);
  const continues =
    outcome === 'info' &&
    process < FIRST_PROBE_PROCESS &&
    oneShotNodeOf(record, process) === null &&
    record.history.some((event) => event.process === next);
  return continues ? `; the client continues as ${clientName(record, next)}` : '';
}

function formatWholeOperation(
  record: NarratedRun,
  invocation: Invocation,
  { atMs, operation, by }: Completion,
): string[] {
  const responder = by === null ? '' : `${nodeName(record, by)} returns: `;
  const outcome =
    describeOperationOutcome(record, operation) + describeNextProcess(record, operation);
  const operationText =
    describeOperation(record.plugin, operation.input) +
    (invocation.isFollowerRead ? ' (follower read)' : '');
  const text = `${clientName(record, operation.process)}: ${operationText} → ${responder}${outcome}`;
  return [formatTime(invocation.atMs, atMs), text];
}

function formatInvocation(
  record: NarratedRun,
  { operation, to, isFollowerRead }: Invocation,
): string {
  const replicaText = to === null ? '' : ` at ${nodeName(record, to)}`;
  const open = operation.outcome === 'open' ? ' (no response)' : '';
  const operationText =
    describeOperation(record.plugin, operation.input) + (isFollowerRead ? ' (follower read)' : '');
  return `${clientName(record, operation.process)} invokes ${operationText}${replicaText}${open}`;
}

function formatCompletion(
  record: NarratedRun,
  { operation, by, hasNoSession }: Completion,
): string {
  const client = clientName(record, operation.process);
  const reason =
    operation.outcome === 'fail' && hasNoSession === true ? ' (no session was registered)' : '';
  const outcome = describeOperationOutcome(record, operation) + reason;
  const replicaText = by === null ? '' : ` from ${nodeName(record, by)}`;
  if (operation.outcome === 'ok') return `${client} receives${replicaText}: ${outcome}`;
  return `${client} gives up on ${describeOperation(record.plugin, operation.input)}: ${outcome}${describeNextProcess(record, operation)}`;
}

function formatRetries(
  record: NarratedRun,
  { operation, to }: Retry,
  attempts: readonly Retry[],
): string {
  const text = `${clientName(record, operation.process)} retries at ${nodeName(record, to)}`;
  const last = attempts.at(-1);
  if (attempts.length < 2 || last === undefined) return text;
  return `${text} (${pluralize(attempts.length, 'attempt')} until ${formatTime(last.atMs)})`;
}

function describeRepeats(
  { history }: NarratedRun,
  first: RunOperation,
  repeats: readonly RunOperation[],
): string {
  const untilMs = history[repeats.at(-1)?.completeIndex ?? -1]?.time;
  if (untilMs === undefined) return '';
  const count = String(repeats.length);
  const until = formatTime(untilMs);
  return repeats.every(({ input }) => JSON.stringify(input) === JSON.stringify(first.input))
    ? ` (repeated ${count} times until ${until})`
    : ` (${count} more with other arguments end in the same way until ${until})`;
}

function groupRetries(events: readonly RunEvent[]): Map<RunOperation, Retry[]> {
  const retries = new Map<RunOperation, Retry[]>();
  for (const event of events) {
    if (event.kind !== 'again') continue;
    const before = retries.get(event.operation);
    if (before === undefined) retries.set(event.operation, [event]);
    else before.push(event);
  }
  return retries;
}

/**
 * Selects the events that get a line, pairing each invocation with its completion if the two are
 * adjacent.
 */
function pairAdjacentEvents(
  events: readonly RunEvent[],
  attempts: ReadonlyMap<RunOperation, Retry[]>,
) {
  const rest = events.filter((event) => {
    return event.kind !== 'again' || attempts.get(event.operation)?.[0] === event;
  });
  return rest.flatMap((event, index) => {
    const before = rest[index - 1];
    const next = rest[index + 1];
    const isEnd =
      event.kind === 'end' && before?.kind === 'ask' && before.operation === event.operation;
    if (isEnd) return [];
    const isWhole =
      event.kind === 'ask' && next?.kind === 'end' && next.operation === event.operation;
    return [{ moment: event, end: isWhole ? next : null }];
  });
}

function formatEvent(
  record: NarratedRun,
  event: RunEvent,
  end: Completion | null,
  attempts: ReadonlyMap<RunOperation, Retry[]>,
): string[] {
  const at = formatTime(event.atMs);
  switch (event.kind) {
    case 'other':
      return event.isDetail === true
        ? ['', DETAIL_INDENT + event.text]
        : [event.timeLabel ?? at, event.text];
    case 'ask':
      return end === null
        ? [at, formatInvocation(record, event)]
        : formatWholeOperation(record, event, end);
    case 'end':
      return [at, formatCompletion(record, event)];
    case 'again':
      return [at, formatRetries(record, event, attempts.get(event.operation) ?? [])];
  }
}

/**
 * Formats the events as lines. `core` contains the operations that together violate
 * linearizability.
 */
export function formatEventLines(
  record: NarratedRun,
  events: readonly RunEvent[],
  core: ReadonlySet<RunOperation>,
): Line[] {
  const attempts = groupRetries(events);
  const operations = events.flatMap((event) => (event.kind === 'ask' ? event.operation : []));
  const repeats = new Map(
    findRepeats(record, operations, core).map(([first, ...rest]) => [first, rest]),
  );
  const invocations = record.history.flatMap(({ type }, index) => (type === 'invoke' ? index : []));
  const positions = new Map(invocations.map((index, position) => [index, position]));
  const stall = new Set(findStall(record, operations).flat());
  const keys = new Set([...core].map(({ input }) => input.key));
  const isUnrelated = ({ input: { key } }: RunOperation): boolean =>
    typeof key === 'string' && keys.size > 0 && !keys.has(undefined) && !keys.has(key);
  const folded = new Set([...repeats.values()].flat());
  const shown = events.filter((event) => event.kind === 'other' || !folded.has(event.operation));
  return pairAdjacentEvents(shown, attempts).map(({ moment: event, end }) => {
    const [when = '', text = ''] = formatEvent(record, event, end, attempts);
    if (event.kind === 'other') return { ...event, when, text, isImportant: true };
    const isCore = core.has(event.operation);
    const isEnd = event.kind === 'end' || end !== null;
    const suffix = isEnd
      ? describeRepeats(record, event.operation, repeats.get(event.operation) ?? [])
      : '';
    return {
      when,
      text: text + suffix,
      atMs: event.atMs,
      operation: positions.get(event.operation.invokeIndex) ?? 0,
      process: event.operation.process,
      isImportant: isCore || stall.has(event.operation),
      isFailure: isCore && isEnd,
      isUnrelated: isUnrelated(event.operation),
    };
  });
}

// Builds the report's list of messages from a trace. Matches the step that sends each message with
// the later steps that deliver or lose it.

import type { TraceEntry } from '../../../lab/run/outcome.ts';
import type { SentFrame } from '../../testing/type-extensions.ts';
import { formatMessageSubject } from '../../protocol/message-descriptors.ts';
import { requestName, withProcessNames } from '../narrative/names.ts';
import type { MessageAddress, Override } from '../../../lab/scenario/scenario.ts';
import { formatBallot } from '../../protocol/ballot.ts';
import type { Command } from '../../protocol/command.ts';
import type { Message } from '../../protocol/message.ts';
import type { DeliveryView, MessageView } from '../../../report/view/run-view.ts';
import type { ArrowContext } from './message-descriptions.ts';
import { showArrow, showMessage } from './message-descriptions.ts';
import { referencedSlots } from './referenced-slots.ts';
import type { StoreOperation } from '../../kv/stream-operations.ts';

interface SentMessage {
  /** The sender's address, such as `r0` or `c1`. Clients are identified by session number. */
  readonly from: string;
  readonly atMs: number;
  readonly frame: SentFrame;
  readonly message: Message;
}

function* sentMessages(trace: readonly TraceEntry[]): Generator<SentMessage> {
  for (const entry of trace) {
    if (entry.kind !== 'replica' && entry.kind !== 'client') continue;
    // Diagrams omit the operator, including the delayed `changed` replies that it receives.
    if (entry.input.kind === 'client' && entry.input.message.kind === 'change') continue;
    const from =
      entry.kind === 'replica' ? `r${String(entry.replica)}` : `c${String(entry.session)}`;
    let index = 0;
    for (const effect of entry.effects) {
      if (effect.kind !== 'send' && effect.kind !== 'reply') continue;
      const frame = entry.sent[index++];
      if (effect.message.kind === 'changed') continue;
      if (frame !== undefined) yield { from, atMs: entry.atMs, frame, message: effect.message };
    }
  }
}

type OperationsByRequest = ReadonlyMap<string, StoreOperation>;

/** Returns the operations that clients invoked, keyed by request name. */
function collectOperations(trace: readonly TraceEntry[]): OperationsByRequest {
  const operations = new Map<string, StoreOperation>();
  for (const entry of trace) {
    if (entry.kind !== 'client' || entry.input.kind !== 'invoke') continue;
    operations.set(requestName(entry.session, entry.input.request), entry.input.operation);
  }
  return operations;
}

const operationOf = (
  message: Message,
  operations: OperationsByRequest,
): StoreOperation | undefined =>
  'client' in message ? operations.get(requestName(message.client, message.request)) : undefined;

/**
 * Returns arrow labels for the given messages, keyed by frame number. `focus` selects the requests
 * and slots that the labels should mention.
 */
export function buildArrowLabels(
  trace: readonly TraceEntry[],
  frames: ReadonlySet<number>,
  focus: Omit<ArrowContext, 'hasMultipleBallots'>,
): ReadonlyMap<number, string> {
  const operations = collectOperations(trace);
  const shown = [...sentMessages(trace)].filter(({ frame }) => frames.has(frame.frame));
  const ballots = new Set(
    shown.flatMap(({ message }) => ('ballot' in message ? [formatBallot(message.ballot)] : [])),
  );
  const context = { ...focus, hasMultipleBallots: ballots.size > 1 };
  return new Map(
    shown.map(({ frame, message }) => {
      return [frame.frame, showArrow(message, context, operationOf(message, operations))];
    }),
  );
}

/**
 * Returns the deliveries and losses of each message in chronological order, keyed by frame number.
 */
function collectDeliveries(trace: readonly TraceEntry[]): Map<number, DeliveryView[]> {
  const legsByFrame = new Map<number, DeliveryView[]>();
  const add = (frame: number, leg: DeliveryView): void => {
    const legs = legsByFrame.get(frame);
    if (legs === undefined) legsByFrame.set(frame, [leg]);
    else legs.push(leg);
  };
  for (const entry of trace) {
    if (entry.kind === 'lost') add(entry.frame, { atMs: entry.atMs, fate: entry.because });
    else if (entry.kind !== 'fault' && entry.frame !== null) {
      add(entry.frame, { atMs: entry.atMs, fate: 'delivered' });
    }
  }
  return legsByFrame;
}

/** The request number reserved for a session's registration. */
const REGISTRATION = 0;

function requestOf(command: Command | null): string[] {
  switch (command?.kind) {
    case 'request':
      return [requestName(command.client, command.request)];
    case 'register':
      return [requestName(command.client, REGISTRATION)];
    case 'noop':
    case 'configure':
    case undefined:
      return [];
  }
}

/**
 * Returns the names of the requests that a message carries or responds to. An `accepted` message
 * contains only slot numbers, so `proposed` remembers the requests from earlier `accept` messages.
 */
function relatedRequests(
  message: Message,
  proposed: Map<string, readonly string[]>,
): readonly string[] {
  const { kind } = message;
  if (kind === 'accept') {
    const ballot = formatBallot(message.ballot);
    for (const { slot, command } of message.entries) {
      proposed.set(`${ballot} ${String(slot)}`, requestOf(command));
    }
    return message.entries.flatMap(({ command }) => requestOf(command));
  }
  if (kind === 'accepted') {
    const ballot = formatBallot(message.ballot);
    return message.slots.flatMap((slot) => proposed.get(`${ballot} ${String(slot)}`) ?? []);
  }
  if (kind === 'promise') return message.accepted.flatMap(({ command }) => requestOf(command));
  if (kind === 'decided') return message.commands.flatMap(requestOf);
  const isOperatorMessage = kind === 'change' || kind === 'changed' || kind === 'unchanged';
  return 'client' in message && !isOperatorMessage
    ? [requestName(message.client, message.request)]
    : [];
}

const addressText = (address: MessageAddress): string =>
  [address.from, address.to, address.message, address.about, address.occurrence].join(' ');

function overrideIndex(overrides: readonly Override[]): Map<string, number> {
  const index = new Map<string, number>();
  overrides.forEach((override, id) => {
    if ('message' in override) index.set(addressText(override), id);
  });
  return index;
}

/** Estimates the fault-free network latency as the lowest latency of any message. */
function baseLatency(sent: readonly SentMessage[]): number {
  let minimum = Infinity;
  for (const { atMs, frame } of sent) {
    const arrival = frame.arrivals[0];
    if (arrival !== undefined) minimum = Math.min(minimum, arrival - atMs);
  }
  return Number.isFinite(minimum) ? minimum : 0;
}

function legsOf(
  frame: SentFrame,
  deliveries: readonly DeliveryView[],
  endMs: number,
): DeliveryView[] {
  return frame.arrivals.map((atMs, index) => {
    const fate = atMs > endMs ? 'under-way' : 'untaken';
    return deliveries[index] ?? { atMs, fate };
  });
}

/**
 * Returns the diagram lane of an endpoint. For a client session, this is the lane of the process
 * that made the request.
 */
function laneOf(endpoint: string, message: Message, lanes: LanesByRequest): string {
  if (!endpoint.startsWith('c') || !('client' in message)) return endpoint;
  return lanes.get(requestName(message.client, message.request)) ?? withProcessNames(endpoint);
}

/** Maps each request name to the lane of the process that made the request. */
export type LanesByRequest = ReadonlyMap<string, string>;

/** All messages of the trace, in the order in which they were sent. */
export function messageViews(
  trace: readonly TraceEntry[],
  overrides: readonly Override[],
  lanes: LanesByRequest,
): MessageView[] {
  const sent = [...sentMessages(trace)];
  const operations = collectOperations(trace);
  const baseLatencyMs = baseLatency(sent);
  const deliveries = collectDeliveries(trace);
  const endMs = trace.at(-1)?.atMs ?? 0;
  const overridden = overrideIndex(overrides);
  const occurrences = new Map<string, number>();
  const proposed = new Map<string, readonly string[]>();
  return sent.map(({ from, atMs, frame, message }) => {
    const about = formatMessageSubject(message);
    const link = [from, frame.to, message.kind, about].join(' ');
    const occurrence = occurrences.get(link) ?? 0;
    occurrences.set(link, occurrence + 1);
    const first = frame.arrivals[0];
    return {
      id: frame.frame,
      from: laneOf(from, message, lanes),
      to: laneOf(frame.to, message, lanes),
      kind: message.kind,
      about: withProcessNames(about),
      content: showMessage(message, operationOf(message, operations)),
      sentMs: atMs,
      repeats: occurrence > 0,
      legs: legsOf(frame, deliveries.get(frame.frame) ?? [], endMs),
      because: frame.because,
      delayMs: first === undefined ? 0 : Math.max(0, first - atMs - baseLatencyMs),
      override: overridden.get(`${link} ${String(occurrence)}`) ?? null,
      regards: relatedRequests(message, proposed),
      slots: referencedSlots(message),
    };
  });
}

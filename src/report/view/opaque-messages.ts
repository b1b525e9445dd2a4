// Builds message views for systems whose protocol linlab does not interpret. The message contents
// are shown verbatim.

import { escapeInvisible } from '../../base/escape-invisible.ts';
import { endpointName } from '../../lab/narrative/names.ts';
import type { Arrival } from '../../lab/run/recorded-message.ts';
import type { LaneView, DeliveryView, MessageView, OperationView } from './run-view.ts';
import type { RunRecord } from '../../lab/run/record.ts';
import { isLost } from './message-filter.ts';
import type { Cause } from '../../lab/run/cause.ts';

function toDelivery({ atMs, lost }: Arrival): DeliveryView {
  if (lost === undefined) return { atMs, fate: 'delivered' };
  return { atMs, fate: lost === 'late' ? 'under-way' : lost };
}

export function opaqueMessageViews(record: RunRecord): MessageView[] {
  const { messages = [] } = record;
  const seen = new Set<string>();
  return messages.map(({ from, to, type, content, sentMs, arrivals }, id) => {
    const about = escapeInvisible(content);
    const name = `${from} ${to} ${type} ${content}`;
    const repeats = seen.has(name);
    seen.add(name);
    const legs = arrivals.map(toDelivery);
    return {
      id,
      from: endpointName(record, from),
      to: endpointName(record, to),
      kind: escapeInvisible(type),
      about,
      content: about,
      sentMs,
      repeats,
      legs,
      because: arrivals.length === 0 ? 'noise' : 'sent',
      delayMs: Math.max(0, (arrivals[0]?.atMs ?? 0) - sentMs - 1),
      override: null,
      regards: [],
      slots: [],
    };
  });
}

/** Selects and labels the messages among the steps of a cause. */
export function selectFollowedMessages(
  messages: readonly MessageView[],
  { steps }: Cause,
): MessageView[] {
  return messages.flatMap((message) => {
    const step = steps.find(
      ({ atMs, node, peer }) =>
        atMs === message.sentMs && node === message.from && peer === message.to,
    );
    return step === undefined ? [] : { ...message, says: message.kind };
  });
}

/** The maximum number of message arrows in the failure-only view. More leave no space for labels. */
const DISTURBED_MAX = 6;

/**
 * Selects the lost, duplicated and delayed messages that are most likely to explain a failure. A
 * message ranks higher if it mentions an argument of a conflicting operation.
 */
export function selectDisturbedMessages(
  messages: readonly MessageView[],
  operations: readonly OperationView[],
  untilMs: number,
): MessageView[] {
  const wordsOf = (text: string): string[] => text.match(/\w+/g) ?? [];
  const conflict = operations.filter(({ inConflict }) => inConflict);
  const subjects = new Set(conflict.flatMap(({ text }) => wordsOf(text).slice(1)));
  const candidates = messages.flatMap((message) => {
    const { legs, delayMs, repeats, sentMs, content } = message;
    const severity = isLost(message) ? 3 : legs.length > 1 ? 2 : Number(delayMs > 0);
    if (severity === 0 || (repeats && legs.length > 0) || sentMs > untilMs) return [];
    const mentions = new Set(wordsOf(content).filter((word) => subjects.has(word))).size;
    return [{ message, rank: 10 * severity + mentions }];
  });
  return candidates
    .sort((left, right) => right.rank - left.rank)
    .slice(0, DISTURBED_MAX)
    .map(({ message }) => ({ ...message, says: `${message.kind} ${message.about}`.slice(0, 40) }))
    .sort((left, right) => left.id - right.id);
}

/**
 * Creates lanes for message endpoints that have none yet, such as services and the client that
 * initializes the nodes.
 */
export function missingEndpointLanes(
  messages: readonly MessageView[],
  lanes: readonly LaneView[],
): readonly LaneView[] {
  const known = new Set(lanes.map(({ id }) => id));
  const endpoints = new Set(messages.flatMap(({ from, to }) => [from, to]));
  return [...endpoints]
    .filter((id) => !known.has(id))
    .map((id) => ({ id, kind: 'client', note: /^(c\d|setup$)/.test(id) ? 'linlab' : 'service' }));
}

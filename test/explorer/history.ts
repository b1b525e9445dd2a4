// The client history as a partial order: for each request, its outcome and the requests that had
// completed when it was invoked. Linearizability depends on nothing else, so histories that differ
// only in the order of overlapping operations are merged. A request starts when its message first
// has an effect and ends when its response is sent. This is the shortest possible interval and
// therefore the strictest order.

import type { HistoryEvent } from 'linlab/porcupine';
import { checkEvents, kvModel } from 'linlab/porcupine';
import { assert } from '../../src/base/assert.ts';
import type { SessionRules } from '../../src/kvpaxos/client/outcome.ts';
import { newKvStore } from '../../src/kvpaxos/kv/apply.ts';
import { modelFor } from '../../src/kvpaxos/kv/model.ts';
import type { KvResult, SingleKeyOperation } from '../../src/kvpaxos/kv/operation.ts';
import { beginSession, newSessionTable } from '../../src/kvpaxos/kv/sessions.ts';
import type { Configuration as Membership } from '../../src/kvpaxos/protocol/configuration.ts';
import { clientId, sessionAt, slotAt } from '../../src/kvpaxos/protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../../src/kvpaxos/protocol/message.ts';
import type { Snapshot } from '../../src/kvpaxos/protocol/snapshot.ts';
import { appliedDigest } from '../../src/kvpaxos/replica/digest.ts';
import type { PlannedRequest } from './types.ts';
import { canonicalText } from './plain-data.ts';

export interface RequestStatus {
  readonly state: 'unasked' | 'open' | 'ok' | 'info' | 'fail';
  /** The number of copies of the request that have been delivered. */
  readonly copies: number;
  readonly result: KvResult;
  /** The indexes of the requests that had completed when this request was invoked. */
  readonly after: readonly number[];
}

/** The status of each request, in the order of the configuration's requests. */
export type History = readonly RequestStatus[];

export function newHistory(requests: readonly PlannedRequest[]): History {
  return requests.map(() => ({ state: 'unasked', copies: 0, result: null, after: [] }));
}

/**
 * Returns the ID of the session that a client starts with. Ordinary session IDs are log slots, so
 * these IDs are negative to avoid collisions.
 */
const sessionOf = (client: number) => sessionAt(-1 - client);

/** Returns the key-value operation of a request, or null for a reconfiguration or registration. */
function operationOf({ action }: PlannedRequest): SingleKeyOperation | null {
  return action.kind === 'change' || action.kind === 'register' ? null : action;
}

const isWrite = ({ action }: PlannedRequest): boolean =>
  action.kind !== 'get' && action.kind !== 'change' && action.kind !== 'register';

/**
 * Builds the state before slot 0, in which every writing client has a session that was last active
 * at `timeMs`.
 */
export function initialSnapshot(
  configuration: Membership,
  requests: readonly PlannedRequest[],
  timeMs: number,
): Snapshot {
  const sessions = newSessionTable();
  const clients = new Set(requests.filter(isWrite).map(({ client }) => client));
  for (const client of clients) beginSession(sessions, sessionOf(client), timeMs);
  const digest = appliedDigest({ store: newKvStore(), sessions, configuration, timeMs });
  const entries = [...clients].map((client) => ({
    session: sessionOf(client),
    last: 0,
    activeMs: timeMs,
    results: [],
  }));
  const header = { slot: slotAt(0), configuration, round: 0, timeMs, chunks: 1, digest };
  return { header, chunks: [{ entries: [], sessions: entries }] };
}

/** Builds the client message for the request at `index`. Its request ID is `index + 1`. */
export function buildClientMessage(
  requests: readonly PlannedRequest[],
  index: number,
): ClientMessage {
  const planned = requests[index];
  assert(planned !== undefined, 'the request index is outside the configuration');
  const client = clientId(planned.client);
  const request = index + 1;
  const { action } = planned;
  if (action.kind === 'change') return { kind: 'change', client, request, change: action.change };
  if (action.kind === 'register') return { kind: 'register', client, request };
  if (action.kind === 'get') {
    return { kind: 'read', client, request, key: action.key, mode: planned.read };
  }
  const earlier = requests.slice(0, index).filter((other) => other.client === planned.client);
  const sequence = earlier.filter(isWrite).length + 1;
  const acknowledged = planned.isPipelined ? 0 : sequence - 1;
  const sessionFields = { session: sessionOf(planned.client), sequence, acknowledged };
  return { kind: 'request', client, request, ...sessionFields, operation: action };
}

/** Returns whether a copy of the request at `index` may be delivered now. */
export function canDeliverRequest(
  requests: readonly PlannedRequest[],
  history: History,
  index: number,
): boolean {
  const [planned, status] = [requests[index], history[index]];
  if (planned === undefined || status === undefined || status.copies >= planned.copies)
    return false;
  const isWaiting =
    !planned.isPipelined &&
    requests.some(
      (other, otherIndex) =>
        otherIndex < index &&
        other.client === planned.client &&
        history[otherIndex]?.state !== 'ok',
    );
  return status.state !== 'unasked' || !isWaiting;
}

function withStatus(history: History, index: number, change: Partial<RequestStatus>): History {
  return history.map((status, at) => (at === index ? { ...status, ...change } : status));
}

/** Returns the history after a copy of the request at `index` is delivered. */
export function recordRequest(history: History, index: number): History {
  const status = history[index];
  assert(status !== undefined, 'the request index is outside the history');
  const copies = status.copies + 1;
  if (status.state !== 'unasked') return withStatus(history, index, { copies });
  const after = history.flatMap(({ state }, at) => (state === 'ok' ? [at] : []));
  return withStatus(history, index, { copies, state: 'open', after });
}

/**
 * Returns the history after a client receives a reply. Replies to requests that are not pending are
 * ignored.
 */
export function recordReply(history: History, reply: ClientReply, rules: SessionRules): History {
  const index = reply.request - 1;
  if (history[index]?.state !== 'open') return history;
  switch (reply.kind) {
    case 'reply':
      return withStatus(history, index, { state: 'ok', result: reply.result });
    case 'changed':
    case 'registered':
      return withStatus(history, index, { state: 'ok' });
    case 'refused':
      return withStatus(history, index, { state: 'fail' });
    case 'expired':
      return withStatus(history, index, { state: rules.whenExpired('the session is over').kind });
    case 'redirect':
    case 'busy':
    case 'unchanged':
      return history;
  }
}

/** Returns the history after the request at `index` times out. */
export function recordTimeout(
  requests: readonly PlannedRequest[],
  history: History,
  index: number,
  rules: SessionRules,
): History {
  const planned = requests[index];
  assert(planned !== undefined, 'the request index is outside the configuration');
  return withStatus(history, index, {
    state: rules.whenSilent('timed out', isWrite(planned)).kind,
  });
}

export const serializeHistory = (history: History): string => canonicalText(history);

/**
 * Converts the history to a sequence of invocations and responses that respects its partial order.
 */
export function eventsOf(
  requests: readonly PlannedRequest[],
  history: History,
): HistoryEvent<SingleKeyOperation, KvResult>[] {
  const events: Omit<HistoryEvent<SingleKeyOperation, KvResult>, 'time'>[] = [];
  const waiting = new Set<number>();
  const emitResponse = (index: number): void => {
    if (!waiting.delete(index)) return;
    const output = history[index]?.result ?? null;
    events.push({ process: index, type: 'ok', output });
  };
  const indexes = [...history.keys()].filter((index) => {
    const state = history[index]?.state;
    return state !== 'unasked' && state !== 'fail';
  });
  const predecessorsOf = (index: number): readonly number[] => history[index]?.after ?? [];
  indexes.sort((left, right) => predecessorsOf(left).length - predecessorsOf(right).length);
  for (const index of indexes) {
    const planned = requests[index];
    const operation = planned === undefined ? null : operationOf(planned);
    if (operation === null) continue;
    for (const earlier of predecessorsOf(index)) emitResponse(earlier);
    events.push({ process: index, type: 'invoke', input: operation });
    if (history[index]?.state === 'ok') waiting.add(index);
  }
  for (const index of waiting) emitResponse(index);
  return events.map((event, time) => ({ ...event, time }));
}

/** Returns whether some sequential order of the requests explains the responses. */
export function isLinearizable(requests: readonly PlannedRequest[], history: History): boolean {
  const events = eventsOf(requests, history);
  const customModel = modelFor(events);
  const { verdict } =
    customModel === undefined ? checkEvents(kvModel, events) : checkEvents(customModel, events);
  return verdict === 'linearizable';
}

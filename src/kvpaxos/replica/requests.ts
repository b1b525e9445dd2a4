// Handles client requests. Only the leader proposes them. Requests that are too large or arrive
// during overload are rejected before they are proposed.

import { currentValue } from '../kv/apply.ts';
import { validateCommit } from '../kv/commit.ts';
import type { KvOperation } from '../kv/operation.ts';
import { argumentsOf } from '../kv/operation-arguments.ts';
import type { SessionState } from '../kv/sessions.ts';
import type { Command } from '../protocol/command.ts';
import type { ClientId, SessionId } from '../protocol/ids.ts';
import { IN_FLIGHT_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { ClientMessage } from '../protocol/message.ts';
import { commandTimestamp } from './log-time.ts';
import { onChange } from './membership.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply } from './outbox.ts';
import { propose } from './propose.ts';
import { isRoomReserved, quotaError } from './quota.ts';
import { serveLocalRead, readAsLeader, readAsFollower } from './reads.ts';
import { isDisputed, pendingKey, leaderHint } from './replica.ts';
import { bufferIfOutOfOrder, takeNextBuffered } from './request-order.ts';
import type { ClusterSettings } from '../protocol/cluster-settings.ts';
import { COMMIT_FORMAT } from '../protocol/configuration.ts';

type MessageOf<Kind extends ClientMessage['kind']> = ClientMessage & { readonly kind: Kind };

/**
 * Returns an error message if the operation exceeds the size limits or is an invalid commit,
 * otherwise null.
 */
export function sizeLimitError(
  operation: KvOperation,
  { keyUnitsMax, valueUnitsMax }: Pick<ClusterSettings, 'keyUnitsMax' | 'valueUnitsMax'>,
): string | null {
  if (operation.kind === 'commit') return validateCommit(operation, keyUnitsMax, valueUnitsMax);
  if (operation.key.length > keyUnitsMax) {
    return `the key is longer than ${String(keyUnitsMax)} code units`;
  }
  const texts = argumentsOf(operation);
  if (texts.every((text) => text === null || text.length <= valueUnitsMax)) return null;
  return `a value is longer than ${String(valueUnitsMax)} code units`;
}

/** Proposes a client's command, unless the command is already pending or the leader is busy. */
function admit(step: Step, client: ClientId, request: number, command: Command): void {
  const { replica } = step;
  const { role, pending, settings, acceptor } = replica;
  if (role.kind !== 'leader') {
    reply(step, { kind: 'redirect', client, request, leader: leaderHint(replica) });
    return;
  }
  const key = pendingKey(client, request);
  if (pending.has(key)) return;
  // The leader accepts its own proposals, so its acceptor's undecided commands are exactly the
  // commands in flight.
  const isFull =
    pending.size >= settings.pendingMax ||
    acceptor.openUnits >= scaleLimit(IN_FLIGHT_UNITS, settings);
  if (isFull || role.barrier !== null || role.transferUntilMs !== null) {
    recordCoverage(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return;
  }
  const slot = role.nextSlot;
  pending.set(key, { client, request, slot });
  propose(step, [{ slot, command }]);
  if (command.kind === 'request' && command.session !== null) {
    replica.proposedSequences.set(command.session, command.sequence);
  }
}

function onRegister(step: Step, { client, request }: MessageOf<'register'>): void {
  admit(step, client, request, { kind: 'register', client, timeMs: commandTimestamp(step) });
}

/**
 * Responds before the request is decided, if the rules allow it. Returns true if the request must
 * not be proposed.
 */
function tryEarlyResponse(
  step: Step,
  message: MessageOf<'request'>,
  state: SessionState | undefined,
): boolean {
  const { role, rules, store, log } = step.replica;
  const { client, request, sequence, operation } = message;
  if (role.kind !== 'leader') return false;
  const current = currentValue(store, operation);
  const isIdle = log.nextToApply === role.nextSlot;
  const response = rules.answersEarly(operation, current, state, sequence, isIdle);
  if (response === null) return false;
  const { result, isProposed } = response;
  if (result === undefined) reply(step, { kind: 'busy', client, request });
  else reply(step, { kind: 'reply', client, request, result });
  return !isProposed;
}

/**
 * Returns whether the request exceeds the session's pipelining limit. The check against
 * `acknowledged` depends only on the message, so every leader reaches the same result. No command
 * in the log can therefore exceed the limit, and no session caches more than `pipelineMax` results.
 */
function isTooFarAhead(
  { sequence, acknowledged }: MessageOf<'request'>,
  state: SessionState | undefined,
  { pipelineMax }: ClusterSettings,
): boolean {
  if (sequence > acknowledged + pipelineMax) return true;
  return state !== undefined && sequence > state.last + pipelineMax;
}

/** Returns an error message if the operation can never be executed in a session, otherwise null. */
function validationError(operation: KvOperation, settings: ClusterSettings): string | null {
  // A session caches results until they are acknowledged, so it allows only operations with small
  // results.
  if (operation.kind === 'get')
    return 'a get must be sent as a read message, not as a session request';
  return sizeLimitError(operation, settings);
}

/**
 * Responds `unchanged` to a write for which the store has no room. The response cannot be `refused`,
 * because an earlier attempt may be in the log. The client then cancels the write (`cancelWrite`).
 */
function refuseIfOverQuota(
  step: Step,
  { client, request, operation }: MessageOf<'request'>,
): boolean {
  const { replica } = step;
  const reason = replica.role.kind === 'leader' ? quotaError(replica, operation) : null;
  if (reason === null && !isRoomReserved(step, operation)) return false;
  if (replica.pending.has(pendingKey(client, request))) return false;
  if (reason === null) reply(step, { kind: 'busy', client, request });
  else reply(step, { kind: 'unchanged', client, request, reason });
  return true;
}

/**
 * Refuses a write that exceeds the size limits. If this replica's file raises them, the cluster may
 * already have done so and accepted another attempt. The response is then `unchanged`.
 */
function refuseIfInvalid(
  step: Step,
  { client, request, operation }: MessageOf<'request'>,
): boolean {
  const { clusterSettings, requestedSettings } = step.replica;
  const reason = validationError(operation, clusterSettings);
  if (reason === null) return false;
  recordCoverage(step, 'refused-oversized');
  const kind = validationError(operation, requestedSettings) === null ? 'unchanged' : 'refused';
  reply(step, { kind, client, request, reason });
  return true;
}

/**
 * Responds `unchanged` to a commit that the log cannot hold yet. The response cannot be `refused`,
 * because a newer leader may have raised the format and accepted another attempt.
 */
function refuseIfFormatLacksCommits(
  step: Step,
  { client, request, operation }: MessageOf<'request'>,
): boolean {
  const { role } = step.replica;
  if (role.kind !== 'leader' || operation.kind !== 'commit') return false;
  if (role.configuration.format >= COMMIT_FORMAT) return false;
  const reason =
    'commits and TTLs need a newer data format, to which the cluster switches once every voter runs; see kvpaxos status';
  reply(step, { kind: 'unchanged', client, request, reason });
  return true;
}

function onRequest(step: Step, message: MessageOf<'request'>): void {
  const { role, rules, sessions, clusterSettings: settings } = step.replica;
  const { client, session, request, sequence, acknowledged, operation } = message;
  const state = sessions.sessions.get(session);
  if (state !== undefined && rules.isDuplicate(state.last, sequence)) {
    recordCoverage(step, 'duplicate-answered');
    const result = rules.resultAgain(state, sequence);
    if (result !== undefined) reply(step, { kind: 'reply', client, request, result });
    return;
  }
  // An executed write gets its result above even if the limits have been lowered since.
  if (refuseIfInvalid(step, message)) return;
  // A follower's session state may be stale, so a follower skips this check and redirects the
  // client.
  if (role.kind === 'leader' && isTooFarAhead(message, state, settings)) {
    recordCoverage(step, 'refused-busy');
    reply(step, { kind: 'busy', client, request });
    return;
  }
  if (role.kind === 'leader' && bufferIfOutOfOrder(step, message)) return;
  if (refuseIfFormatLacksCommits(step, message)) return;
  if (refuseIfOverQuota(step, message) || tryEarlyResponse(step, message, state)) return;
  admit(step, client, request, {
    kind: 'request',
    client,
    request,
    session,
    sequence,
    acknowledged,
    operation,
    timeMs: commandTimestamp(step),
  });
}

function onRead(step: Step, message: MessageOf<'read'>): void {
  const { role, rules, clusterSettings: settings, log } = step.replica;
  const { client, request, key, mode } = message;
  if (mode === 'stale') {
    serveLocalRead(step, message);
  } else if (role.kind !== 'leader') {
    if (mode === 'here' && settings.reads !== 'log') readAsFollower(step, message);
    else reply(step, { kind: 'redirect', client, request, leader: leaderHint(step.replica) });
  } else if (rules.mayAnswerLocally(role.configuration, role.openingSlot, log.nextToApply)) {
    serveLocalRead(step, message);
  } else if (settings.reads === 'log') {
    admit(step, client, request, {
      kind: 'request',
      client,
      request,
      session: null,
      sequence: 0,
      acknowledged: 0,
      operation: { kind: 'get', key },
      timeMs: commandTimestamp(step),
    });
  } else {
    readAsLeader(step, role, message);
  }
}

/** Processes the buffered requests that directly follow `sequence` in the session. */
export function drainBufferedRequests(step: Step, session: SessionId, sequence: number): void {
  let next = takeNextBuffered(step.replica, session, sequence);
  while (next !== null) {
    onRequest(step, next);
    next = takeNextBuffered(step.replica, session, next.sequence);
  }
}

/** Dispatches a client message to its handler. */
export function onClient(step: Step, message: ClientMessage): void {
  const { replica } = step;
  const isLeader = replica.role.kind === 'leader';
  // An operator can end a tie by removing the voter that differs.
  if (isDisputed(replica) && !(isLeader && message.kind === 'change')) {
    const { client, request } = message;
    const leader = isLeader ? null : leaderHint(replica);
    return reply(step, { kind: 'redirect', client, request, leader });
  }
  switch (message.kind) {
    case 'register':
      onRegister(step, message);
      return;
    case 'request':
      onRequest(step, message);
      drainBufferedRequests(step, message.session, message.sequence);
      return;
    case 'read':
      onRead(step, message);
      return;
    case 'change':
      onChange(step, message);
  }
}

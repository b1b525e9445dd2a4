// Applies commands to the replicated state and responds to the waiting clients. Execution is
// deterministic: the same sequence of commands produces the same state on every replica.

import { applyOperation, currentValue, deleteExpiredKeys, expireAt } from '../kv/apply.ts';
import { asCommit, resultToCache } from '../kv/commit.ts';
import type { KvOperation, KvResult } from '../kv/operation.ts';
import type { SessionState } from '../kv/sessions.ts';
import {
  afterRequest,
  beginSession,
  endSession,
  oldestSession,
  putSession,
} from '../kv/sessions.ts';
import type { WaitingClient } from '../paxos/waiting-client.ts';
import type { Command, RegisterCommand, RequestCommand } from '../protocol/command.ts';
import { isNextConfiguration } from '../protocol/command.ts';
import type { ClientId, Slot } from '../protocol/ids.ts';
import { sessionAt } from '../protocol/ids.ts';
import { commandUnits } from '../protocol/limits.ts';
import type { ClientReply } from '../protocol/message.ts';
import { adoptConfiguration } from './adopt-configuration.ts';
import type { Step } from './outbox.ts';
import { recordCoverage, reply } from './outbox.ts';
import { isServing, pendingKey } from './replica.ts';
import { drainBufferedRequests } from './requests.ts';
import { clearProposedSequence } from './request-order.ts';

/**
 * Advances the replicated clock, which is the highest command timestamp so far, then removes
 * expired keys and sessions.
 */
function advanceLogTime(step: Step, timeMs: number): void {
  const { replica, nowMs } = step;
  const { rules, settings, sessions } = replica;
  replica.timeMs = Math.max(replica.timeMs, timeMs);
  replica.timeAppliedAtMs = nowMs;
  deleteExpiredKeys(replica.store, (atMs) => rules.isExpired(atMs, replica.timeMs, 0, nowMs));
  for (;;) {
    const oldest = oldestSession(sessions);
    if (oldest === null) return;
    const [session, { activeMs }] = oldest;
    if (!rules.isExpired(activeMs, replica.timeMs, settings.sessionTtlMs, nowMs)) return;
    recordCoverage(step, 'session-expired');
    endSession(sessions, session);
  }
}

/**
 * Responds to the client that waits at this replica for the request, if any. Responds at most once.
 */
function replyToWaiter(step: Step, slot: Slot, message: ClientReply): void {
  const waiter = takeWaiter(step, slot, message.client, message.request);
  if (waiter === undefined) return;
  const { client, request } = waiter;
  const isSameRequest = client === message.client && request === message.request;
  reply(step, isSameRequest ? message : { ...message, client, request });
}

/** Removes a pending request and returns the client that waits for it. */
function takeWaiter(
  { replica }: Step,
  slot: Slot,
  client: ClientId,
  request: number,
): WaitingClient | undefined {
  const { pending, rules } = replica;
  const waiter = rules.answered(pending, slot, pendingKey(client, request));
  if (waiter !== undefined) pending.delete(pendingKey(waiter.client, waiter.request));
  return waiter;
}

/** Appends may grow a value to this many UTF-16 code units, even if `valueUnitsMax` is lower. */
const GROWN_UNITS_MAX = 1 << 20;

function executeOperation({ replica }: Step, operation: KvOperation): KvResult {
  const { rules, store, settings } = replica;
  const grownUnitsMax = Math.max(settings.valueUnitsMax, GROWN_UNITS_MAX);
  const { casHolds, commits } = rules;
  const result = applyOperation(store, operation, casHolds, grownUnitsMax, commits);
  const commit = asCommit(operation);
  if (commit?.ttlMs !== undefined && result === true) {
    const atMs = replica.timeMs + commit.ttlMs;
    for (const key of Object.keys(commit.set)) expireAt(store, key, atMs);
  }
  return result;
}

function shouldSkipDuplicate(
  { replica: { rules, store } }: Step,
  { last }: SessionState,
  { sequence, operation }: RequestCommand,
): boolean {
  return rules.skipsExecuted(sequence === last, operation, currentValue(store, operation));
}

function executeInSession(
  step: Step,
  command: RequestCommand,
  session: SessionState,
): KvResult | undefined {
  const { rules, sessions, timeMs } = step.replica;
  const { sequence, acknowledged, operation } = command;
  const isDuplicate = rules.isDuplicate(session.last, sequence);
  if (isDuplicate && shouldSkipDuplicate(step, session, command)) {
    recordCoverage(step, 'duplicate-skipped-at-apply');
    return rules.resultAgain(session, sequence);
  }
  if (!isDuplicate && !rules.isNext(session.last, sequence)) {
    recordCoverage(step, 'request-before-its-turn');
    return undefined;
  }
  const result = executeOperation(step, operation);
  const updatedSession = afterRequest(
    session,
    sequence,
    resultToCache(result),
    acknowledged,
    timeMs,
  );
  const sessionId = command.session ?? sessionAt(0);
  putSession(sessions, sessionId, updatedSession);
  clearProposedSequence(step.replica, sessionId, sequence);
  return result;
}

function executeRequest(step: Step, slot: Slot, command: RequestCommand): void {
  const { rules, sessions, store } = step.replica;
  const { client, request, operation } = command;
  advanceLogTime(step, command.timeMs);
  const session = command.session === null ? undefined : sessions.sessions.get(command.session);
  if (session !== undefined) {
    const result = executeInSession(step, command, session);
    if (result === undefined) takeWaiter(step, slot, client, request);
    else replyToWaiter(step, slot, { kind: 'reply', client, request, result });
    if (command.session !== null) drainBufferedRequests(step, command.session, command.sequence);
    return;
  }
  const shouldExecute =
    command.session === null || rules.executesUnknown(operation, currentValue(store, operation));
  if (shouldExecute) {
    const result = executeOperation(step, operation);
    replyToWaiter(step, slot, { kind: 'reply', client, request, result });
    return;
  }
  recordCoverage(step, 'answered-expired');
  replyToWaiter(step, slot, { kind: 'expired', client, request });
}

function executeRegister(step: Step, slot: Slot, { client, timeMs }: RegisterCommand): void {
  const { id, rules, sessions, settings } = step.replica;
  advanceLogTime(step, timeMs);
  beginSession(sessions, slot, step.replica.timeMs);
  recordCoverage(step, 'registered');
  while (sessions.sessions.size > settings.sessionsMax) {
    const session = rules.sessionToEvict(sessions, id);
    if (session === null) break;
    recordCoverage(step, 'session-evicted');
    endSession(sessions, session);
  }
  replyToWaiter(step, slot, {
    kind: 'registered',
    client,
    request: 0,
    session: sessionAt(slot),
  });
}

/**
 * Notifies the operator that its configuration change has taken effect. If the change removes this
 * leader, the next leader responds instead. Otherwise the operator might shut down the only replica
 * that knows the decision.
 */
function confirmChange(step: Step, slot: Slot): void {
  const { role } = step.replica;
  if (role.kind !== 'leader' || role.changeRequester?.slot !== slot || !isServing(step.replica))
    return;
  const { client, request } = role.changeRequester;
  role.changeRequester = null;
  reply(step, { kind: 'changed', client, request });
}

/** Applies the command decided for `slot`. */
export function executeCommand(step: Step, slot: Slot, command: Command): void {
  const { configuration } = step.replica;
  step.replica.logUnits += commandUnits(command);
  switch (command.kind) {
    case 'noop':
      return;
    case 'request':
      executeRequest(step, slot, command);
      return;
    case 'register':
      executeRegister(step, slot, command);
      return;
    case 'configure':
      if (configuration === null || !isNextConfiguration(command, configuration)) return;
      recordCoverage(step, 'configuration-applied');
      adoptConfiguration(step, command.configuration);
      confirmChange(step, slot);
  }
}

// The client session state machine, which performs no I/O. It registers the session, finds the
// leader, retries and pipelines requests. A write that was sent but received no response is
// indeterminate (`info`), because a copy may still be in flight to a replica that will execute it.

import { assert, unreachable } from '../../base/assert.ts';
import type { KvOperation, KvResult } from '../kv/operation.ts';
import type { ClientId, ReplicaId, SessionId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import type { SizeLimits } from '../protocol/limits.ts';
import { sendableSizes } from '../protocol/limits.ts';
import type { ClientMessage, ClientReply, ReadMode } from '../protocol/message.ts';
import type { OperationOutcome, SessionRules } from './outcome.ts';
import { outcomeOf, CORRECT_SESSION_RULES } from './outcome.ts';
import { checkOperationSize } from './oversized.ts';
import type { SessionTiming } from './timing.ts';
import { DEFAULT_SESSION_TIMING } from './timing.ts';

/**
 * The maximum number of unacknowledged writes, equal to the default of the server's `pipelineMax`
 * setting. The server rejects writes beyond this limit.
 */
const UNACKNOWLEDGED_WRITES_MAX = 64;

export type SessionTimer = 'retry' | 'deadline';

export type SessionInput<Operation = KvOperation> =
  /**
   * Starts an operation. `request` is its ID; IDs start at 1 and must increase within a session.
   */
  | {
      readonly kind: 'invoke';
      readonly request: number;
      readonly operation: Operation;
      /** The read mode for a get. Ignored for writes. */
      readonly read: ReadMode;
      /** When and how a simulated application aborts the call. A session ignores this. */
      readonly abortAfterMs?: number;
      readonly abortBy?: 'close';
    }
  | { readonly kind: 'message'; readonly from: ReplicaId; readonly message: ClientReply }
  | { readonly kind: 'timer'; readonly timer: SessionTimer; readonly request: number };

export type SessionEffect<Output = KvResult> =
  | { readonly kind: 'send'; readonly to: ReplicaId; readonly message: ClientMessage }
  /**
   * Sets a timer that fires once after `afterMs`, replacing any timer with the same name and
   * request ID.
   */
  | {
      readonly kind: 'timer';
      readonly timer: SessionTimer;
      readonly request: number;
      readonly afterMs: number;
    }
  | {
      readonly kind: 'complete';
      readonly request: number;
      readonly outcome: OperationOutcome<Output>;
    }
  /**
   * The session has ended and all its operations are complete. The next session should try `target`
   * first.
   */
  | { readonly kind: 'over'; readonly target: ReplicaId };

/** The request ID reserved for the session registration. */
export const REGISTRATION = 0;

/** A write that has no effect and returns false. U+FFFF is a Unicode noncharacter. */
const FAILING_WRITE: KvOperation = { kind: 'cas', key: '\uffff', from: '\uffff', to: '\uffff' };

interface PendingRequest {
  readonly request: number;
  /** The requested operation, or null for the session registration. */
  readonly operation: KvOperation | null;
  readonly read: ReadMode;
  /** The write's sequence number in its session. Null until the write is first sent. */
  sequence: number | null;
  sentTo: ReplicaId | null;
  /** The number of attempts since the retry timer last fired. See `retrySoon`. */
  quickRetries: number;
  /**
   * True while the request backs off. The retry timer then keeps the current target instead of
   * switching replicas.
   */
  waits: boolean;
  /** The reason why the write is being canceled, or null. See `cancelWrite`. */
  cancelReason: string | null;
}

export interface Session {
  readonly id: ClientId;
  /** The number of known replicas, whose IDs are consecutive from 0. It can grow. */
  replicas: number;
  readonly timing: SessionTiming;
  readonly rules: SessionRules;
  sizeLimits: SizeLimits;
  /** The replica that receives the next request. */
  target: ReplicaId;
  /** The current position in the rotation through all replicas. See the `nextToAsk` rule. */
  rotation: ReplicaId;
  /**
   * Replicas without a connection. The client skips them, because requests to them could only time
   * out.
   */
  readonly disconnected: Set<ReplicaId>;
  session: SessionId | null;
  lastSequence: number;
  /** Sequence numbers above `acknowledged` that have received a response. */
  readonly completedSequences: Set<number>;
  /** All writes up to this sequence number have received a response. */
  acknowledged: number;
  /** Pending requests by request ID, in invocation order. */
  readonly inFlight: Map<number, PendingRequest>;
  isOver: boolean;
}

/** Creates an unregistered session that sends its first request to `firstTarget`. */
export function newSession(
  id: ClientId,
  replicas: number,
  firstTarget: ReplicaId,
  timing: SessionTiming = DEFAULT_SESSION_TIMING,
  rules: SessionRules = CORRECT_SESSION_RULES,
  sizeLimits: SizeLimits = sendableSizes(),
): Session {
  return {
    id,
    replicas,
    timing,
    rules,
    sizeLimits,
    target: firstTarget,
    rotation: firstTarget,
    disconnected: new Set(),
    session: null,
    lastSequence: 0,
    completedSequences: new Set(),
    acknowledged: 0,
    inFlight: new Map(),
    isOver: false,
  };
}

function isWrite({ operation }: PendingRequest): boolean {
  return operation !== null && operation.kind !== 'get';
}

function buildMessage(session: Session, pending: PendingRequest): ClientMessage {
  const client = session.id;
  const { request, operation } = pending;
  if (operation === null) return { kind: 'register', client, request };
  if (operation.kind === 'get') {
    return { kind: 'read', client, request, key: operation.key, mode: pending.read };
  }
  assert(session.session !== null, 'a write requires a registered session');
  pending.sequence ??= ++session.lastSequence;
  return {
    kind: 'request',
    client,
    request,
    session: session.session,
    sequence: pending.sequence,
    acknowledged: session.acknowledged,
    operation: pending.cancelReason === null ? operation : FAILING_WRITE,
  };
}

const isWindowFull = ({ lastSequence, acknowledged }: Session): boolean =>
  lastSequence >= acknowledged + UNACKNOWLEDGED_WRITES_MAX;

/**
 * Returns whether a write must wait because the session is not registered yet or has too many
 * unacknowledged writes.
 */
function mustHoldBack(session: Session, pending: PendingRequest): boolean {
  if (!isWrite(pending)) return false;
  if (session.session === null) return true;
  return pending.sequence === null && isWindowFull(session);
}

/** Sends a request to the current target, unless the request must be held back. */
function trySend(session: Session, pending: PendingRequest): SessionEffect[] {
  if (mustHoldBack(session, pending)) return [];
  pending.sentTo = session.target;
  pending.waits = false;
  const { request } = pending;
  return [
    { kind: 'send', to: session.target, message: buildMessage(session, pending) },
    { kind: 'timer', timer: 'retry', request, afterMs: session.timing.retryMs },
  ];
}

function addRequest(
  session: Session,
  request: number,
  operation: KvOperation | null,
  read: ReadMode,
): PendingRequest {
  const pending: PendingRequest = {
    request,
    operation,
    read,
    sequence: null,
    sentTo: null,
    quickRetries: 0,
    waits: false,
    cancelReason: null,
  };
  session.inFlight.set(request, pending);
  return pending;
}

function register(session: Session): SessionEffect[] {
  if (session.session !== null || session.inFlight.has(REGISTRATION)) return [];
  return trySend(session, addRequest(session, REGISTRATION, null, 'leader'));
}

function invoke(
  session: Session,
  { request, operation, read }: SessionInput & { readonly kind: 'invoke' },
): SessionEffect[] {
  assert(!session.isOver, 'cannot invoke an operation after the session has ended');
  const reason = checkOperationSize(operation, session.sizeLimits);
  if (reason !== null) {
    return [{ kind: 'complete', request, outcome: { kind: 'fail', reason } }];
  }
  const pending = addRequest(session, request, operation, read);
  const afterMs = session.timing.deadlineMs;
  const deadline = { kind: 'timer', timer: 'deadline', request, afterMs } as const;
  const registration = isWrite(pending) ? register(session) : [];
  return [deadline, ...registration, ...trySend(session, pending)];
}

function acknowledge(session: Session, sequence: number | null): void {
  if (sequence === null) return;
  if (sequence === session.acknowledged + 1) session.acknowledged++;
  else session.completedSequences.add(sequence);
  while (session.completedSequences.delete(session.acknowledged + 1)) session.acknowledged++;
}

function complete(
  session: Session,
  pending: PendingRequest,
  outcome: OperationOutcome,
): SessionEffect[] {
  session.inFlight.delete(pending.request);
  return [{ kind: 'complete', request: pending.request, outcome }];
}

/** Returns the outcome of an operation that the client stops waiting for. */
function abandonedOutcome(
  session: Session,
  pending: PendingRequest,
  reason: string,
): OperationOutcome {
  const wasSent = pending.sentTo !== null;
  if (!wasSent) return { kind: 'fail', reason: 'never sent' };
  return session.rules.whenSilent(reason, isWrite(pending));
}

/**
 * Ends the session and completes all pending operations. Writes execute in sequence order, so one
 * indeterminate write makes the writes sent after it indeterminate too.
 */
function end(session: Session, reason: string): SessionEffect[] {
  session.isOver = true;
  const effects: SessionEffect[] = [];
  for (const pending of session.inFlight.values()) {
    if (pending.operation === null) continue;
    effects.push(...complete(session, pending, abandonedOutcome(session, pending, reason)));
  }
  session.inFlight.clear();
  return [...effects, { kind: 'over', target: session.target }];
}

/**
 * Chooses the next replica to try. Keeps the current target if it is the only connected replica.
 */
function nextReplica(session: Session): ReplicaId {
  const { rules, target, replicas, disconnected } = session;
  for (let tries = 0; tries < replicas; tries++) {
    session.rotation = replicaId(rules.nextToAsk(session.rotation, target, replicas));
    if (!disconnected.has(session.rotation)) return session.rotation;
  }
  return disconnected.has(target) ? session.rotation : target;
}

/** Schedules a retry after `redirectMs`. */
function backOff(session: Session, pending: PendingRequest): SessionEffect[] {
  pending.waits = true;
  const afterMs = session.timing.redirectMs;
  return [{ kind: 'timer', timer: 'retry', request: pending.request, afterMs }];
}

/**
 * Retries in reaction to a response or a lost connection. Each attempt can cause more such events,
 * so a request gets only one immediate retry per replica, and then waits for its timer.
 */
function retrySoon(session: Session, pending: PendingRequest): SessionEffect[] {
  const mayRetryNow = ++pending.quickRetries <= session.replicas;
  return mayRetryNow ? trySend(session, pending) : backOff(session, pending);
}

function onRedirect(
  session: Session,
  pending: PendingRequest,
  leader: ReplicaId | null,
): SessionEffect[] {
  const from = pending.sentTo ?? session.target;
  const isLeaderKnown =
    leader !== null &&
    leader !== from &&
    leader < session.replicas &&
    // A disconnected leader is probably down, and the redirecting replica has not noticed yet.
    !session.disconnected.has(leader);
  if (session.target === from) session.target = isLeaderKnown ? leader : nextReplica(session);
  return isLeaderKnown ? retrySoon(session, pending) : backOff(session, pending);
}

/**
 * Makes the responding replica the target, even if the client has already moved on to another
 * replica. A response identifies the leader unless the read mode allows followers to respond.
 */
function rememberLeader(session: Session, pending: PendingRequest, from: ReplicaId): void {
  if (pending.read === 'leader' && !session.disconnected.has(from)) session.target = from;
}

function onRegistered(
  session: Session,
  pending: PendingRequest,
  sessionId: SessionId,
): SessionEffect[] {
  session.inFlight.delete(pending.request);
  session.session = sessionId;
  return sendHeld(session);
}

/** Sends the writes that were held back, until the limit on unacknowledged writes is reached. */
function sendHeld(session: Session): SessionEffect[] {
  const effects: SessionEffect[] = [];
  for (const pending of session.inFlight.values()) {
    if (pending.sequence === null && isWrite(pending)) effects.push(...trySend(session, pending));
  }
  return effects;
}

/** Fails a request that a replica has rejected. */
function onRefused(session: Session, pending: PendingRequest, reason: string): SessionEffect[] {
  if (pending.operation === null) {
    // Without a session, none of the writes has been sent.
    session.inFlight.delete(REGISTRATION);
    const writes = [...session.inFlight.values()].filter(isWrite);
    return writes.flatMap((write) => complete(session, write, { kind: 'fail', reason }));
  }
  if (pending.sequence !== null) return cancelWrite(session, pending, reason);
  return complete(session, pending, { kind: 'fail', reason });
}

/**
 * Cancels a write that a replica has rejected. Another attempt may still take effect, and later
 * writes wait for its sequence number, so the client sends `FAILING_WRITE` with that number. The
 * cluster executes only the first of the two, and a result of false proves that the write had no
 * effect.
 */
function cancelWrite(session: Session, pending: PendingRequest, reason: string): SessionEffect[] {
  if (pending.sequence === null || pending.cancelReason !== null) return [];
  pending.cancelReason = reason;
  return retrySoon(session, pending);
}

function onResult(session: Session, pending: PendingRequest, output: KvResult): SessionEffect[] {
  const wasFull = isWindowFull(session);
  acknowledge(session, pending.sequence);
  const { operation, cancelReason: reason } = pending;
  const isCanceled = reason !== null && output === false;
  const outcome = isCanceled ? ({ kind: 'fail', reason } as const) : outcomeOf(operation, output);
  const completed = complete(session, pending, outcome);
  return wasFull ? [...completed, ...sendHeld(session)] : completed;
}

/**
 * Returns whether this kind of reply is valid for the request. Any request can receive `redirect`,
 * `busy` or `refused`. Otherwise, the reply must be `registered` if and only if the request is a
 * session registration.
 */
function isReplyTo({ operation }: PendingRequest, { kind }: ClientReply): boolean {
  if (kind === 'redirect' || kind === 'busy' || kind === 'refused') return true;
  return (kind === 'registered') === (operation === null);
}

function onMessage(session: Session, from: ReplicaId, message: ClientReply): SessionEffect[] {
  const pending = session.inFlight.get(message.request);
  if (pending === undefined || !isReplyTo(pending, message)) return [];
  switch (message.kind) {
    case 'registered':
      rememberLeader(session, pending, from);
      return onRegistered(session, pending, message.session);
    case 'reply':
      rememberLeader(session, pending, from);
      return onResult(session, pending, message.result);
    case 'refused':
      return onRefused(session, pending, message.reason);
    case 'expired':
      return [
        ...complete(session, pending, session.rules.whenExpired('the session has expired')),
        ...end(session, 'the session has expired'),
      ];
    case 'redirect':
      // Ignore a redirect for an earlier attempt, because it does not apply to the current target.
      return from === pending.sentTo ? onRedirect(session, pending, message.leader) : [];
    case 'busy':
      return from === pending.sentTo ? backOff(session, pending) : [];
    case 'unchanged':
      return cancelWrite(session, pending, message.reason);
    case 'changed':
      return [];
  }
  return unreachable(message);
}

function onDeadline(session: Session, pending: PendingRequest): SessionEffect[] {
  const outcome = abandonedOutcome(session, pending, 'timed out');
  const completed = complete(session, pending, outcome);
  // Reads and unsent writes hold no sequence number, so the session can continue.
  if (!isWrite(pending) || pending.sentTo === null) return completed;
  return [...completed, ...end(session, 'an earlier request of the session timed out')];
}

function onTimer(session: Session, timer: SessionTimer, request: number): SessionEffect[] {
  const pending = session.inFlight.get(request);
  if (pending === undefined) return [];
  if (timer === 'deadline') return onDeadline(session, pending);
  if (!pending.waits && pending.sentTo === session.target) {
    session.target = nextReplica(session);
  }
  pending.quickRetries = 0;
  return trySend(session, pending);
}

/**
 * Applies one input to the session in place and returns the effects that the host must perform, in
 * order.
 */
export function stepSession(session: Session, input: SessionInput): SessionEffect[] {
  switch (input.kind) {
    case 'invoke':
      return invoke(session, input);
    case 'message':
      return onMessage(session, input.from, input.message);
    case 'timer':
      return onTimer(session, input.timer, input.request);
  }
  return unreachable(input);
}

/**
 * Records that the connection to a replica went up or down. On a disconnect, requests pending at
 * that replica are resent to the next replica. Replicas count as connected by default.
 */
export function setConnectionState(
  session: Session,
  replica: ReplicaId,
  isUp: boolean,
): SessionEffect[] {
  if (isUp) {
    session.disconnected.delete(replica);
    return [];
  }
  session.disconnected.add(replica);
  if (session.target === replica) session.target = nextReplica(session);
  const affected = [...session.inFlight.values()].filter(
    ({ sentTo, waits }) => sentTo === replica && !waits,
  );
  return affected.flatMap((pending) => retrySoon(session, pending));
}

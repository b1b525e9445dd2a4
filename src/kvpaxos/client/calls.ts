// Runs a client's reads and writes on a succession of sessions. It queues calls that exceed the
// cluster's limits, keeps writes in call order, and replaces a session that has ended or may expire.

import { assert, unreachable } from '../../base/assert.ts';
import { DenseMap } from '../../base/dense-map.ts';
import type { KvOperation } from '../kv/operation.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import { IN_FLIGHT_UNITS, operationUnits, scaleLimit, sendableSizes } from '../protocol/limits.ts';
import type { ClientReply, ReadMode } from '../protocol/message.ts';
import type { Settings } from '../protocol/settings.ts';
import { DEFAULT_SETTINGS, withFixedShape } from '../protocol/settings.ts';
import type { ClientHost, ClientOptions, Hello } from './host.ts';
import type { OperationOutcome } from './outcome.ts';
import { Queries } from './queries.ts';
import type { Session, SessionEffect, SessionInput, SessionTimer } from './session.ts';
import { newSession, REGISTRATION, setConnectionState, stepSession } from './session.ts';

export interface Call {
  /** The ID of the current request. It changes if a commit is submitted again. */
  request: number;
  operation: KvOperation;
  readonly read: ReadMode;
  readonly invokedAtMs: number;
  /** Receives the outcome. It is null once the call has been settled. */
  settle: ((outcome: OperationOutcome) => void) | null;
  /** Whether `operation` only fetches the compared values of a commit that has failed. */
  isProbe: boolean;
  resubmissions: number;
}

/**
 * Extra retry delay per UTF-16 code unit in flight: about one second per million. Resending a large
 * value before a response could have arrived only delays other requests.
 */
const RETRY_MS_PER_UNIT = 1000 / (1 << 20);

const RESUBMISSIONS_MAX = 8;

const failure = (reason: string): OperationOutcome => ({ kind: 'fail', reason });

const QUEUED_TOO_LONG = failure(
  'timed out before the request was sent, because too many other requests were in flight',
);
export const CONFLICT_LOST =
  'the commit had no effect because a condition did not hold, but the response with the values was lost; submit it again';

const isWrite = ({ operation }: Call): boolean => operation.kind !== 'get';

function settleCall(call: Call, outcome: OperationOutcome): void {
  const { settle } = call;
  call.settle = null;
  settle?.(outcome);
}

export class Calls {
  readonly queries: Queries;
  readonly #host: ClientHost;
  readonly #options: ClientOptions;
  #settings: Settings;
  /** The settings that each replica last reported. */
  readonly #reported = new Map<number, NonNullable<Hello['settings']>>();
  readonly #inFlight = new DenseMap<number, Call>();
  /** The calls that the session has not received yet, by request ID and in call order. */
  readonly #waiting = new Map<number, Call>();
  #session: Session;
  /** A time no later than the cluster's last record of activity in this session. */
  #activeAtMs = 0;
  #lastWrite = 0;
  #writesInFlight = 0;
  /** Total size of the in-flight operations, in UTF-16 code units. */
  #inFlightUnits = 0;

  /** A `settle` callback must not call this object. */
  constructor(host: ClientHost, options: ClientOptions) {
    this.#host = host;
    this.#options = options;
    this.#settings = Object.assign(withFixedShape(DEFAULT_SETTINGS), options.settings);
    this.#session = this.#newSession(options.replicas, replicaId(options.firstReplica), []);
    this.queries = new Queries(host, this.#session.id);
  }

  get session(): Session {
    return this.#session;
  }

  #newSession(replicas: number, target: ReplicaId, disconnected: Iterable<ReplicaId>): Session {
    const { timing, rules } = this.#options;
    const sizes = sendableSizes(this.#settings);
    const session = newSession(this.#host.newClientId(), replicas, target, timing, rules, sizes);
    for (const replica of disconnected) session.disconnected.add(replica);
    return Object.assign(session, { inFlight: new DenseMap(session.inFlight) });
  }

  /** Starts a new session. Only reads may be in flight, because they are safe to repeat in it. */
  #replaceSession(): void {
    const { inFlight, replicas, target, disconnected } = this.#session;
    for (const request of [REGISTRATION, ...inFlight.keys()])
      this.#host.cancelTimer('retry', request);
    this.#session = this.#newSession(replicas, target, disconnected);
    for (const read of this.#inFlight.values()) this.#invoke(read);
  }

  begin(operation: KvOperation, read: ReadMode, settle: Call['settle']): Call {
    const request = this.#host.newRequestId();
    const invokedAtMs = this.#host.nowMs();
    const call = {
      request,
      operation,
      read,
      invokedAtMs,
      settle,
      isProbe: false,
      resubmissions: 0,
    };
    if (isWrite(call)) this.#lastWrite = request;
    this.#host.setTimer('deadline', request, this.#options.timing.deadlineMs);
    const mustWait = isWrite(call) ? this.#waiting.size > 0 || !this.#maySendWrite() : false;
    if (mustWait || this.#isFull()) this.#waiting.set(request, call);
    else this.#send(call);
    return call;
  }

  /**
   * Settles a call early. A request that was already sent stays in flight, so that later writes
   * still take effect after it.
   */
  abort(call: Call, reason: string): void {
    const isUnsent = this.#waiting.delete(call.request);
    if (isUnsent) this.#host.cancelTimer('deadline', call.request);
    if (isUnsent) settleCall(call, failure(`${reason} before the request was sent`));
    else settleCall(call, { kind: isWrite(call) ? 'info' : 'fail', reason });
    this.#sendWaiting();
  }

  /** Ends all calls and stops retrying them. Later calls use a new session. */
  abortAll(reason: string): void {
    const sent = [...this.#inFlight.values()];
    const unsent = [...this.#waiting.values()];
    for (const { request } of [...sent, ...unsent]) this.#host.cancelTimer('deadline', request);
    const requests = this.#session.inFlight;
    this.#inFlight.clear();
    this.#replaceSession();
    this.#waiting.clear();
    this.#inFlightUnits = 0;
    this.#writesInFlight = 0;
    for (const call of sent) {
      const wasSent = (requests.get(call.request)?.sentTo ?? null) !== null;
      settleCall(call, { kind: wasSent ? 'info' : 'fail', reason });
    }
    for (const call of unsent) settleCall(call, failure(reason));
  }

  /**
   * The cluster accepts only so many requests of a session, and so much data. Without a queue in the
   * client, replicas would spend most of their time reading large values only to reject them.
   */
  #isFull(): boolean {
    return this.#inFlight.size >= this.#settings.pipelineMax;
  }

  #maySendWrite(): boolean {
    return this.#inFlightUnits < scaleLimit(IN_FLIGHT_UNITS, this.#settings);
  }

  #failWaiting(call: Call, outcome: OperationOutcome): void {
    this.#waiting.delete(call.request);
    this.#host.cancelTimer('deadline', call.request);
    settleCall(call, outcome);
  }

  /** Sends queued calls. A read may overtake a write, but writes stay in order. */
  #sendWaiting(): void {
    if (this.#waiting.size === 0) return;
    let areWritesBlocked = false;
    for (const call of this.#waiting.values()) {
      if (this.#isFull()) return;
      if (isWrite(call)) areWritesBlocked ||= !this.#maySendWrite();
      if (isWrite(call) && areWritesBlocked) continue;
      this.#waiting.delete(call.request);
      this.#send(call);
    }
  }

  #send(call: Call): void {
    if (isWrite(call) && this.#writesInFlight++ === 0) this.#renewIdleSession();
    this.#inFlight.set(call.request, call);
    this.#inFlightUnits += operationUnits(call.operation);
    this.#invoke(call);
  }

  #invoke({ request, operation, read }: Call): void {
    this.#perform(stepSession(this.#session, { kind: 'invoke', request, operation, read }));
  }

  /**
   * Replaces a session that may expire soon. A write in an expired session cannot be retried,
   * because the cluster no longer knows whether an earlier attempt took effect.
   */
  #renewIdleSession(): void {
    const nowMs = this.#host.nowMs();
    const { session, inFlight } = this.#session;
    if (session === null) {
      if (!inFlight.has(REGISTRATION)) this.#activeAtMs = nowMs;
    } else if (nowMs - this.#activeAtMs >= this.#settings.sessionTtlMs / 2) {
      this.#replaceSession();
      this.#activeAtMs = nowMs;
    }
  }

  /** Handles a reply from a replica. Replies to earlier sessions are ignored. */
  onReply(from: ReplicaId, message: ClientReply): void {
    if (message.client === this.#session.id) this.#step({ kind: 'message', from, message });
  }

  onHello({ replica, replicas, settings }: Hello): void {
    this.#session.replicas = Math.max(this.#session.replicas, replicas.length);
    if (settings === undefined) return;
    // The replicas disagree during a change, and the lowest value is safe with all of them.
    const reported = [...this.#reported.set(replica, settings).values()];
    const lowest = (name: 'sessionTtlMs' | 'pipelineMax'): number =>
      Math.min(...reported.map((each) => each[name]));
    this.#session.sizeLimits = sendableSizes(...reported);
    this.#settings = {
      ...this.#settings,
      ...this.#session.sizeLimits,
      sessionTtlMs: lowest('sessionTtlMs'),
      pipelineMax: lowest('pipelineMax'),
    };
  }

  onLink(replica: ReplicaId, isUp: boolean): void {
    this.#perform(setConnectionState(this.#session, replica, isUp));
    if (!isUp) this.queries.onDisconnected(replica);
  }

  onTimer(timer: SessionTimer, request: number): void {
    const waiting = this.#waiting.get(request);
    if (waiting !== undefined) this.#failWaiting(waiting, QUEUED_TOO_LONG);
    // The registration has no deadline of its own, so it ends with the last write that needs it.
    if (request === REGISTRATION && this.#writesInFlight === 0)
      this.#session.inFlight.delete(request);
    this.#step({ kind: 'timer', timer, request });
  }

  #step(input: SessionInput): void {
    this.#perform(stepSession(this.#session, input));
    this.#sendWaiting();
  }

  #perform(effects: readonly SessionEffect[]): void {
    for (const effect of effects) {
      switch (effect.kind) {
        case 'send':
          this.#host.send(effect.to, effect.message);
          continue;
        case 'timer':
          // A call's deadline was set when the call began.
          if (effect.timer === 'retry') this.#setRetryTimer(effect.request, effect.afterMs);
          continue;
        case 'complete':
          this.#complete(effect.request, effect.outcome);
          continue;
        case 'over':
          this.#replaceSession();
          continue;
      }
      unreachable(effect);
    }
  }

  #setRetryTimer(request: number, afterMs: number): void {
    // A timer shorter than `retryMs` is a backoff after the replica has already responded.
    const isAwaitingResponse = afterMs >= this.#options.timing.retryMs;
    const extraMs = isAwaitingResponse ? Math.floor(this.#inFlightUnits * RETRY_MS_PER_UNIT) : 0;
    this.#host.setTimer('retry', request, afterMs + extraMs);
  }

  #complete(request: number, outcome: OperationOutcome): void {
    const call = this.#inFlight.get(request);
    assert(call !== undefined, 'only an in-flight operation can complete');
    if (this.#session.isOver && !isWrite(call)) return;
    this.#inFlight.delete(request);
    this.#inFlightUnits -= operationUnits(call.operation);
    this.#host.cancelTimer('retry', request);
    this.#host.cancelTimer('deadline', request);
    if (isWrite(call)) {
      this.#writesInFlight--;
      if (outcome.kind === 'ok') this.#activeAtMs = Math.max(this.#activeAtMs, call.invokedAtMs);
    }
    const output = outcome.kind === 'ok' ? outcome.output : null;
    if (output === false && call.operation.kind === 'commit') this.#resubmit(call);
    else settleCall(call, call.isProbe && output === true ? failure(CONFLICT_LOST) : outcome);
  }

  /**
   * Fetches the compared values of a failed commit whose first response was lost. The cluster
   * caches only the fact that the commit failed. The commit may be tried again, unless it could then
   * take effect after a later write. In that case only its conditions are submitted.
   */
  #resubmit(call: Call): void {
    if (call.operation.kind !== 'commit' || call.settle === null) return;
    if (++call.resubmissions > RESUBMISSIONS_MAX) return settleCall(call, failure(CONFLICT_LOST));
    call.isProbe = call.request !== this.#lastWrite;
    call.request = this.#host.newRequestId();
    if (call.isProbe) call.operation = { kind: 'commit', if: call.operation.if, set: {} };
    else this.#lastWrite = call.request;
    const remainingMs = call.invokedAtMs + this.#options.timing.deadlineMs - this.#host.nowMs();
    this.#host.setTimer('deadline', call.request, Math.max(0, remainingMs));
    this.#waiting.set(call.request, call);
  }
}

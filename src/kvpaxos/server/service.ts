// Everything that a server does around the protocol's `step` function, without I/O: it batches and
// admits requests, speeds up catch-up, and serves listings and watches. The live server and the
// simulator both run this class.

import { newChangeFeed } from '../kv/changes.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { CLIENT_ID_MAX, VIEW_CLIENT } from '../protocol/ids.ts';
import type { ClientMessage, PeerMessage } from '../protocol/message.ts';
import { onPeerDisconnected } from '../replica/election.ts';
import type { Effect, Input } from '../replica/io.ts';
import { startBatchedReadRound } from '../replica/reads.ts';
import type { Replica } from '../replica/replica.ts';
import { catchUpBatch } from '../replica/send-catch-up.ts';
import type { Request } from '../replica/step.ts';
import { step, stepRequests } from '../replica/step.ts';
import { AdmissionQueue } from './admission.ts';
import { CatchUpPipeline } from './catch-up-pipeline.ts';
import { parseChangesQuery, parseViewQuery } from './parse-query.ts';
import { ViewServer } from './views.ts';
import { WatchServer } from './watch-server.ts';
import { isLongRead, rejectionOf } from './large-requests.ts';
import { CLIENT_SHARES } from '../protocol/client-memory.ts';
import { UNIT_BYTES } from '../replica/quota.ts';

export interface ServiceHost {
  /** Returns the replica's local time in milliseconds. It must not go backward. */
  nowMs(): number;
  /** Performs an effect. It must not call the service. */
  perform(effect: Effect): void;
}

const isBatchable = (message: ClientMessage): message is Request =>
  message.kind === 'request' ||
  (message.kind === 'read' && message.mode === 'leader' && !isLongRead(message));

/** The overhead of a query that waits for its answer. */
const QUERY_BYTES = 1024;

export const isServiceQuery = (question: string): boolean => /^(view|changes) /.test(question);

/**
 * The service needs no timers of its own. It checks its timeouts after every step, and a replica
 * always has a heartbeat or election timer running.
 */
export class ReplicaService {
  readonly #replica: Replica;
  readonly #host: ServiceHost;
  readonly #admission: AdmissionQueue;
  readonly #catchUp: CatchUpPipeline;
  readonly #views: ViewServer;
  readonly #watches: WatchServer;
  #lastReadMs = Infinity;
  #waitingQueryBytes = 0;

  /**
   * `replica` must not have started yet. The service numbers its views and reads from `idBase`,
   * which must be far from the base of every other start of any replica.
   */
  constructor(replica: Replica, idBase: number, host: ServiceHost) {
    const { settings } = replica;
    this.#replica = replica;
    this.#host = host;
    replica.gathersReads = true;
    replica.changes = newChangeFeed(settings.retainedEntries);
    const submit = (message: ClientMessage): void => this.onInput({ kind: 'client', message });
    this.#admission = new AdmissionQueue(replica, submit);
    this.#views = new ViewServer(replica, idBase, submit);
    this.#watches = new WatchServer(replica);
    this.#catchUp = new CatchUpPipeline(catchUpBatch(settings), (from, message) =>
      this.onInput({ kind: 'message', from, message }),
    );
  }

  /** Handles the start of the replica, a timer or a disk event. */
  onInput(input: Input): void {
    const nowMs = this.#readClock();
    this.#finishStep(step(this.#replica, input, nowMs), nowMs);
  }

  onPeerMessage(from: ReplicaId, message: PeerMessage): void {
    this.#catchUp.onMessage(from, message);
  }

  onPeerDisconnected(peer: ReplicaId): void {
    this.#finishStep(onPeerDisconnected(this.#replica, peer), this.#readClock());
  }

  /** Handles client messages that arrived together. Ignores those with a reserved client ID. */
  onClientMessages(received: readonly ClientMessage[]): void {
    const messages = received.filter(({ client }) => client <= CLIENT_ID_MAX);
    if (
      messages.length > 1 &&
      messages.every(isBatchable) &&
      messages.every((message) => rejectionOf(this.#replica, message) === null) &&
      this.#admission.hasRoomFor(messages)
    ) {
      const nowMs = this.#readClock();
      this.#finishStep(stepRequests(this.#replica, messages, nowMs), nowMs);
    } else for (const message of messages) this.#onClientMessage(message);
  }

  #onClientMessage(message: ClientMessage): void {
    const { client, request } = message;
    const rejection = rejectionOf(this.#replica, message);
    if (rejection !== null) return this.#host.perform({ kind: 'reply', message: rejection });
    const isStaleRead = message.kind === 'read' && message.mode === 'stale';
    if (!isStaleRead || this.#replica.configuration !== null) return this.#admission.offer(message);
    // The replica has no data yet, so it cannot even report that the key is absent.
    const redirect = { kind: 'redirect', client, request, leader: null } as const;
    this.#host.perform({ kind: 'reply', message: redirect });
  }

  /**
   * Handles a `view` or `changes` query, and calls `onAnswer` once, now or later. The answer is null
   * if the query is malformed, or if it may have to wait and too many queries are waiting.
   */
  onQuery(question: string, onAnswer: (answer: unknown) => void): void {
    const nowMs = this.#readClock();
    const json = question.slice(question.indexOf(' ') + 1);
    const query = question.startsWith('view ') ? parseViewQuery(json) : parseChangesQuery(json);
    if (query === null) return onAnswer(null);
    // Polls wait much longer than listings, so they must leave some room.
    const share = CLIENT_SHARES.queries * ('prefix' in query ? 7 / 8 : 1);
    const isFull = this.#waitingQueryBytes >= share * this.#replica.capacity.clientBytes;
    if (isFull && ('prefix' in query || 'open' in query)) return onAnswer(null);
    // Both the text and the parsed query stay in memory.
    const bytes = QUERY_BYTES + 2 * UNIT_BYTES * question.length;
    this.#waitingQueryBytes += bytes;
    const respond = (answer: unknown): void => {
      this.#waitingQueryBytes -= bytes;
      onAnswer(answer);
    };
    if ('prefix' in query) this.#watches.onQuery(query, nowMs, respond);
    else this.#views.onQuery(query, nowMs, respond);
  }

  /** Starts one heartbeat round for all queued reads. Call it when no more input is waiting. */
  flush(): void {
    for (const effect of startBatchedReadRound(this.#replica, this.#readClock()))
      this.#host.perform(effect);
  }

  /**
   * Returns the current time. A leader sends no heartbeats and reads no responses while its process
   * is stalled, so a stall counts as at most one election timeout of its followers' silence.
   */
  #readClock(): number {
    const nowMs = this.#host.nowMs();
    const { role, settings } = this.#replica;
    const excessMs = nowMs - this.#lastReadMs - settings.electionMs;
    this.#lastReadMs = nowMs;
    if (excessMs > 0 && role.kind === 'leader')
      for (const progress of role.followers.values()) progress.heardAtMs += excessMs;
    return nowMs;
  }

  #finishStep(effects: readonly Effect[], nowMs: number): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.#catchUp.onSend(effect.message);
      if (effect.kind === 'reply' && effect.message.client === VIEW_CLIENT)
        this.#views.onReply(effect.message, nowMs);
      else this.#host.perform(effect);
    }
    this.#views.expire(nowMs);
    this.#watches.notify(nowMs);
    this.#admission.admit();
  }
}

// Serves views: the store's contents at one log slot, which clients read page by page.
//
// A view in `here` mode opens only after a linearizable read has completed on this replica (Ongaro,
// Consensus (2014), section 6.4). It therefore includes every write acknowledged before it was
// requested. Views need no support from the Paxos protocol.

import type { FrozenIndex } from '../kv/ordered-index.ts';
import { endPosition, freezeIndex } from '../kv/ordered-index.ts';
import { VIEW_CLIENT } from '../protocol/ids.ts';
import type { ClientMessage, ClientReply } from '../protocol/message.ts';
import type {
  OpenedView,
  PageRequest,
  ViewPage,
  ViewQuery,
  ViewUnavailable,
} from '../protocol/queries.ts';
import type { Replica } from '../replica/replica.ts';
import { readViewPage } from './pages.ts';
import { withoutSettings } from '../protocol/configuration.ts';

type Respond = (response: OpenedView | ViewPage | ViewUnavailable | null) => void;

interface PendingOpen {
  readonly first: PageRequest | undefined;
  readonly respond: Respond;
  readonly sinceMs: number;
}

/**
 * An open view keeps overwritten values in memory. A view is therefore closed after this time
 * without use, and the least recently used view is closed when there are too many.
 */
const UNUSED_MS_MAX = 60_000;
const VIEWS_MAX = 1024;

/** The replica may abandon a read without replying, so it times out after this many elections. */
const READ_TIMEOUTS = 4;

const NO_LEADER: ViewUnavailable = {
  problem: 'the replica cannot reach a leader or is not a voter',
  isPassing: true,
};

export class ViewServer {
  readonly #replica: Replica;
  readonly #send: (message: ClientMessage) => void;
  /** The requests that wait for their linearizable read, oldest first. */
  readonly #pendingOpens = new Map<number, PendingOpen>();
  /** The open views, least recently used first. */
  readonly #views = new Map<number, { readonly index: FrozenIndex; readonly usedMs: number }>();
  /** Views are not numbered from 0, or a reader could continue in another view after a restart. */
  #lastId: number;

  /**
   * `send` submits a client request to the local replica. The caller must pass the replies to
   * `onReply`. IDs start after `idBase`.
   */
  constructor(replica: Replica, idBase: number, send: (message: ClientMessage) => void) {
    this.#replica = replica;
    this.#lastId = idBase;
    this.#send = send;
  }

  onQuery(query: ViewQuery, nowMs: number, respond: Respond): void {
    if ('close' in query) {
      this.#views.delete(query.close);
      respond(null);
    } else if ('view' in query) respond(this.#readPage(query, nowMs));
    else if (query.open === 'stale') respond(this.#open(query.first, nowMs));
    else {
      const request = ++this.#lastId;
      this.#pendingOpens.set(request, { first: query.first, respond, sinceMs: nowMs });
      this.#send({ kind: 'read', client: VIEW_CLIENT, request, key: '', mode: 'here' });
    }
  }

  /** Handles the reply to the read that precedes the opening of a view. */
  onReply({ kind, request }: ClientReply, nowMs: number): void {
    const pending = this.#pendingOpens.get(request);
    this.#pendingOpens.delete(request);
    pending?.respond(kind === 'reply' ? this.#open(pending.first, nowMs) : NO_LEADER);
  }

  /** Times out pending requests and closes unused views. */
  expire(nowMs: number): void {
    if (this.#pendingOpens.size + this.#views.size === 0) return;
    const { electionMs, retainedEntries = VIEWS_MAX } = this.#replica.settings;
    for (const [request, { respond, sinceMs }] of this.#pendingOpens) {
      if (nowMs - sinceMs < READ_TIMEOUTS * electionMs) break;
      this.#pendingOpens.delete(request);
      respond(NO_LEADER);
    }
    for (const [view, { usedMs }] of this.#views) {
      if (this.#views.size <= retainedEntries && nowMs - usedMs < UNUSED_MS_MAX) break;
      this.#views.delete(view);
    }
  }

  #open(first: PageRequest | undefined, nowMs: number): OpenedView | ViewUnavailable {
    const { id, configuration, store, settings, log, highestRound, timeMs } = this.#replica;
    if (configuration === null) return { problem: 'the replica has no data yet', isPassing: true };
    const view = ++this.#lastId;
    const page = first === undefined ? null : readViewPage(store.index, 0, first, settings);
    // A listing that fits in one page needs no view.
    if (page?.next !== null)
      this.#views.set(view, { index: freezeIndex(store.index), usedMs: nowMs });
    return {
      view,
      parts: endPosition(store.index),
      replica: id,
      slot: log.nextToApply,
      configuration: withoutSettings(configuration),
      round: highestRound,
      timeMs,
      ...(page === null ? {} : { page }),
    };
  }

  #readPage(
    query: Extract<ViewQuery, { readonly view: number }>,
    nowMs: number,
  ): ViewPage | ViewUnavailable {
    const index = this.#views.get(query.view)?.index;
    if (index === undefined) {
      const problem = 'the replica restarted, or closed the view because it was not read in time';
      return { problem, isPassing: false };
    }
    this.#views.delete(query.view);
    this.#views.set(query.view, { index, usedMs: nowMs });
    return readViewPage(index, query.part, query, this.#replica.settings);
  }
}

// Serves views: the store's contents at one log slot, which clients read page by page.
//
// A view in `here` mode opens only after a linearizable read has completed on this replica (Ongaro,
// Consensus (2014), section 6.4). It therefore includes every write acknowledged before it was
// requested. Views need no support from the Paxos protocol.

import { endPosition } from '../kv/ordered-index.ts';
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
import { isDisputed } from '../replica/replica.ts';
import { OpenViews } from './open-views.ts';
import { readViewPage } from './pages.ts';
import { withoutSettings } from '../protocol/configuration.ts';

type Respond = (response: OpenedView | ViewPage | ViewUnavailable | null) => void;

interface PendingOpen {
  readonly first: PageRequest;
  readonly respond: Respond;
  readonly sinceMs: number;
}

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
  readonly #views: OpenViews;
  /** Views are not numbered from 0, or a reader could continue in another view after a restart. */
  #lastId: number;

  /**
   * `send` submits a client request to the local replica. The caller must pass the replies to
   * `onReply`. IDs start after `idBase`.
   */
  constructor(replica: Replica, idBase: number, send: (message: ClientMessage) => void) {
    this.#replica = replica;
    this.#views = new OpenViews(replica);
    this.#lastId = idBase;
    this.#send = send;
  }

  onQuery(query: ViewQuery, nowMs: number, respond: Respond): void {
    if ('close' in query) {
      this.#views.close(query.close);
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

  /** Times out pending requests and closes the views that exceed a limit. */
  expire(nowMs: number): void {
    this.#views.enforceLimits(nowMs);
    if (this.#pendingOpens.size === 0) return;
    const { electionMs } = this.#replica.settings;
    for (const [request, { respond, sinceMs }] of this.#pendingOpens) {
      if (nowMs - sinceMs < READ_TIMEOUTS * electionMs) break;
      this.#pendingOpens.delete(request);
      respond(NO_LEADER);
    }
  }

  #open(first: PageRequest, nowMs: number): OpenedView | ViewUnavailable {
    const { id, configuration, store, settings, log, highestRound, timeMs } = this.#replica;
    if (configuration === null) return { problem: 'the replica has no data yet', isPassing: true };
    const view = ++this.#lastId;
    const page = readViewPage(store.index, 0, first, settings);
    // A listing that fits in one page needs no view.
    if (page.next !== null) this.#views.open(view, nowMs);
    return {
      view,
      parts: endPosition(store.index),
      replica: id,
      slot: log.nextToApply,
      configuration: withoutSettings(configuration),
      round: highestRound,
      timeMs,
      ...(isDisputed(this.#replica) && { isDisputed: true }),
      page,
    };
  }

  #readPage(
    query: Extract<ViewQuery, { readonly view: number }>,
    nowMs: number,
  ): ViewPage | ViewUnavailable {
    const index = this.#views.use(query.view, nowMs);
    if (index === undefined) {
      const problem =
        'the replica restarted, or closed the view because it was not read in time or kept too much overwritten data in memory';
      return { problem, isPassing: false };
    }
    return readViewPage(index, query.part, query, this.#replica.settings);
  }
}

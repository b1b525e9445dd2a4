// Sends queries and matches their answers. A query is sent once, and its caller decides whether and
// where to retry.

import type { ReplicaId } from '../protocol/ids.ts';
import type { QueryPayloads, QueryText } from '../protocol/queries.ts';
import type { ClientHost } from './host.ts';

/** Receives the answer, or null if the query timed out or its connection was lost. */
type OnAnswer = (answer: unknown) => void;

/** Cancels a query or a wait, so that its callback is never called. */
export type Cancel = () => void;

interface PendingQuery {
  /** Null for a plain wait. */
  readonly to: ReplicaId | null;
  readonly key: string;
  readonly onAnswer: OnAnswer;
}

const keyOf = (replica: ReplicaId, question: string): string => `${String(replica)} ${question}`;

export class Queries {
  readonly #host: ClientHost;
  /** Distinguishes these queries from those of another client on the same connection. */
  readonly #name: string;
  readonly #pending = new Map<number, PendingQuery>();
  readonly #idsByKey = new Map<string, number>();
  #lastId = 0;

  constructor(host: ClientHost, name: number) {
    this.#host = host;
    this.#name = String(name);
  }

  /**
   * Sends a query with a unique ID in its text. Without the ID, the answer to an earlier query with
   * the same text could be mistaken for the answer to this one, and be stale.
   */
  send<Kind extends keyof QueryPayloads>(
    to: ReplicaId,
    kind: Kind,
    payload: QueryPayloads[Kind],
    timeoutMs: number,
    onAnswer: OnAnswer,
  ): Cancel {
    const id = `${this.#name}.${String(this.#lastId + 1)}`;
    return this.sendText(
      to,
      `${kind} ${JSON.stringify(Object.assign({}, payload, { id }))}`,
      timeoutMs,
      onAnswer,
    );
  }

  /** Sends a query as it is. It accepts an answer to any earlier query with the same text. */
  sendText(to: ReplicaId, question: QueryText, timeoutMs: number, onAnswer: OnAnswer): Cancel {
    this.#host.query(to, question, timeoutMs);
    return this.#add({ to, key: keyOf(to, question), onAnswer }, timeoutMs);
  }

  wait(ms: number, resume: () => void): Cancel {
    return this.#add({ to: null, key: '', onAnswer: resume }, ms);
  }

  #add(query: PendingQuery, timeoutMs: number): Cancel {
    const id = ++this.#lastId;
    this.#pending.set(id, query);
    this.#idsByKey.set(query.key, id);
    this.#host.setTimer('query', id, timeoutMs);
    return () => void this.#take(id);
  }

  #take(id: number): PendingQuery | undefined {
    const query = this.#pending.get(id);
    if (query === undefined) return undefined;
    this.#pending.delete(id);
    if (this.#idsByKey.get(query.key) === id) this.#idsByKey.delete(query.key);
    this.#host.cancelTimer('query', id);
    return query;
  }

  onAnswer(from: ReplicaId, question: string, answer: unknown): void {
    this.#take(this.#idsByKey.get(keyOf(from, question)) ?? 0)?.onAnswer(answer);
  }

  onTimer(id: number): void {
    this.#take(id)?.onAnswer(null);
  }

  onDisconnected(replica: ReplicaId): void {
    for (const [id, { to }] of [...this.#pending]) if (to === replica) this.onTimer(id);
  }
}

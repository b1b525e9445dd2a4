// The client side of `watch`. Log slots are identical on all replicas, so a watch can resume on any
// replica without missing or repeating a change.

import type { ChangedEntries } from '../kv/commit.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import type { ChangesResponse } from '../protocol/queries.ts';
import { POLL_TIMEOUT_MS } from '../protocol/queries.ts';
import { Listing } from './listing.ts';
import type { StreamContext } from './stream.ts';
import { Stream } from './stream.ts';

/**
 * An event from `KvClient.watch`. `revision` is the number of log slots applied up to and including
 * the event.
 */
export type WatchEvent =
  /**
   * The full state of the watched keys, which replaces any earlier state. It is sent first if
   * `after` is omitted, and whenever the replicas no longer have the changes needed to resume.
   */
  | {
      readonly kind: 'state';
      readonly revision: number;
      readonly entries: ReadonlyMap<string, string>;
    }
  /**
   * The keys changed by one log entry, such as all keys of a commit. A null value means that the
   * key was deleted or expired.
   */
  | { readonly kind: 'change'; readonly revision: number; readonly changes: ChangedEntries };

/** Yields non-empty batches of events, retrying through outages until it is aborted. */
export class Watch extends Stream<readonly WatchEvent[]> {
  readonly #prefix: string;
  /** The revision up to which the caller has all changes, or null if it needs the full state. */
  #revision: number | null;
  /** False until a replica has reached the revision that the caller asked to resume from. */
  #isRevisionKnown = false;
  #replica: ReplicaId;
  /** The number of polls that have failed since the last successful one. */
  #failures = 0;
  #isForgotten = false;
  /** Whether the replica has answered since the watch turned to it. */
  #isReplicaAlive = false;
  /** The number of polls that a replica must answer at once but did not. */
  #missedProbes = 0;

  constructor(context: StreamContext, prefix: string, after: number | null) {
    super(context);
    this.#prefix = prefix;
    this.#revision = after;
    // The leader, if the client knows it, is alive and learns of changes first.
    this.#replica = context.calls.session.target;
  }

  protected fetch(): void {
    const { calls, options, host } = this.context;
    const from = this.#revision;
    const hasTriedAll = this.#failures >= calls.session.replicas;
    if (from === null || (hasTriedAll && this.#isForgotten)) return this.#fetchState(null);
    // A revision that no replica has reached may belong to another cluster.
    if (hasTriedAll && !this.#isRevisionKnown) return this.#fetchState(from);
    // The first poll to a replica does not wait for changes, so that a dead replica is skipped
    // quickly. That fails if all replicas are slow.
    const isProbe = !this.#isReplicaAlive && this.#missedProbes < calls.session.replicas;
    const query = { from, prefix: this.#prefix, isProbe };
    const timeoutMs = isProbe
      ? options.timing.retryMs
      : POLL_TIMEOUT_MS + 2 * options.timing.retryMs;
    const sentAtMs = host.nowMs();
    this.cancel = calls.queries.send(this.#replica, 'changes', query, timeoutMs, (answer) => {
      if (isProbe && answer === null) this.#missedProbes++;
      this.#onChanges(answer as ChangesResponse | null, host.nowMs() - sentAtMs);
    });
  }

  #switchReplica(): void {
    this.#replica = this.replicaAfter(this.#replica);
    this.#isReplicaAlive = false;
  }

  #onChanges(answer: ChangesResponse | null, waitedMs: number): void {
    if (answer === null || 'problem' in answer) {
      this.#failures++;
      this.#isForgotten ||= answer?.problem === 'forgotten';
      this.#switchReplica();
      return this.retrySoon(() => this.fetch());
    }
    const hasFoundReplica = !this.#isReplicaAlive && answer.isCurrent;
    this.#advanceTo(answer.next);
    const events = answer.changes.map(({ slot, changed }): WatchEvent => {
      return { kind: 'change', revision: slot + 1, changes: changed };
    });
    if (answer.isCurrent) this.#missedProbes = 0;
    if (events.length > 0) return this.finish({ kind: 'ok', value: events });
    // A replica without contact to the leader learns of no changes.
    if (!answer.isCurrent) this.#switchReplica();
    // The rate of polls must not depend on the replica holding them.
    if (hasFoundReplica || waitedMs >= this.context.options.timing.retryMs) this.fetch();
    else this.retrySoon(() => this.fetch());
  }

  #advanceTo(revision: number): void {
    this.#revision = revision;
    this.#isRevisionKnown = true;
    this.#isReplicaAlive = true;
    this.#failures = 0;
    this.#isForgotten = false;
  }

  /** Yields the full state, or resumes from `resumeAt` if the cluster has reached that revision. */
  #fetchState(resumeAt: number | null): void {
    const request = { range: { prefix: this.#prefix }, withValues: true };
    const listing = new Listing(this.context, 'here', request);
    const entries = new Map<string, string>();
    let isCanceled = false;
    const cancel = (): void => {
      isCanceled = true;
      listing.abort('canceled');
    };
    const readPage = (): void =>
      listing.next((result) => {
        if (isCanceled) return;
        if (result.kind === 'fail') return this.backOff(() => this.fetch());
        const { view, next } = result.value;
        this.#replica = replicaId(view.replica);
        if (resumeAt !== null && view.slot >= resumeAt) {
          cancel();
          this.#advanceTo(resumeAt);
          return this.fetch();
        }
        for (const [key, value] of result.value.entries) entries.set(key, value);
        if (next !== null) return readPage();
        this.#advanceTo(view.slot);
        this.finish({ kind: 'ok', value: [{ kind: 'state', revision: view.slot, entries }] });
      });
    this.cancel = cancel;
    readPage();
  }
}

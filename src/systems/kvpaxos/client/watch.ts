// The client side of `watch`. Log slots are identical on all replicas, so a watch can resume on any
// replica without missing or repeating a change.

import type { ChangedEntries } from '../kv/commit.ts';
import type { ReplicaId } from '../protocol/ids.ts';
import { replicaId } from '../protocol/ids.ts';
import type { ChangesResponse } from '../protocol/queries.ts';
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

/** It must be longer than the replica's long-poll timeout. */
const POLL_TIMEOUT_MS = 3000;

/** Yields non-empty batches of events, retrying through outages until it is aborted. */
export class Watch extends Stream<readonly WatchEvent[]> {
  readonly #prefix: string;
  /** The revision up to which the caller has all changes, or null if it needs the full state. */
  #revision: number | null;
  /** False until a replica has reached the revision that the caller asked to resume from. */
  #isRevisionKnown = false;
  #replica: ReplicaId;
  /** The numbers of `forgotten` and `behind` answers since the last successful poll. */
  #problems = { forgotten: 0, behind: 0 };

  constructor(context: StreamContext, prefix: string, after: number | null) {
    super(context);
    this.#prefix = prefix;
    this.#revision = after;
    this.#replica = context.calls.session.target;
  }

  protected fetch(): void {
    const { calls, options } = this.context;
    const { forgotten, behind } = this.#problems;
    const from = this.#revision;
    const hasTriedAll = forgotten + behind >= options.replicas;
    if (from === null || (hasTriedAll && forgotten > 0)) return this.#fetchState(null);
    // A revision that no replica has reached may belong to another cluster.
    if (hasTriedAll && !this.#isRevisionKnown) return this.#fetchState(from);
    const query = { from, prefix: this.#prefix };
    this.cancel = calls.queries.send(this.#replica, 'changes', query, POLL_TIMEOUT_MS, (answer) =>
      this.#onChanges(answer as ChangesResponse | null),
    );
  }

  #onChanges(answer: ChangesResponse | null): void {
    if (answer === null || 'problem' in answer) {
      if (answer !== null) this.#problems[answer.problem]++;
      this.#replica = this.replicaAfter(this.#replica);
      return this.retryElsewhere(() => this.fetch());
    }
    this.#advanceTo(answer.next);
    const events = answer.changes.map(({ slot, changed }): WatchEvent => {
      return { kind: 'change', revision: slot + 1, changes: changed };
    });
    if (events.length > 0) return this.finish({ kind: 'ok', value: events });
    // An older replica does not say whether it is partitioned, in which case it sees no changes.
    if (answer.isCurrent !== true) this.#replica = this.replicaAfter(this.#replica);
    this.fetch();
  }

  #advanceTo(revision: number): void {
    this.#revision = revision;
    this.#isRevisionKnown = true;
    this.#problems = { forgotten: 0, behind: 0 };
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

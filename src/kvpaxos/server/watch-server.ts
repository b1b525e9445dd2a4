// The server side of `watch`, implemented by long polling. A client requests the changes from a
// given slot onward, and the replica responds when there are changes or the poll times out.

import type { SlotChanges } from '../kv/changes.ts';
import { changesFrom } from '../kv/changes.ts';
import { BATCH_UNITS, scaleLimit } from '../protocol/limits.ts';
import type { ChangesQuery, ChangesResponse } from '../protocol/queries.ts';
import { POLL_TIMEOUT_MS } from '../protocol/queries.ts';
import { hasActiveLeader } from '../replica/election.ts';
import type { Replica } from '../replica/replica.ts';
import { isDisputed, isServing } from '../replica/replica.ts';

/** Returns the changes from slot `from` onward, or null if the replica no longer has them all. */
function retainedChanges({ changes, log }: Replica, from: number): readonly SlotChanges[] | null {
  if (from === log.nextToApply) return [];
  // After a snapshot is installed, the changes that preceded it are unavailable.
  return changes?.next === log.nextToApply ? changesFrom(changes, from) : null;
}

/** Returns whether the replica learns of new changes promptly. */
const isCurrent = (replica: Replica, nowMs: number): boolean =>
  isServing(replica) && hasActiveLeader({ replica, nowMs });

function buildResponse(
  replica: Replica,
  { from, prefix }: Omit<ChangesQuery, 'isProbe'>,
  nowMs: number,
): ChangesResponse {
  const { log, settings } = replica;
  if (from > log.nextToApply || isDisputed(replica)) return { problem: 'behind' };
  const retained = retainedChanges(replica, from);
  if (retained === null) return { problem: 'forgotten' };
  const changes: SlotChanges[] = [];
  const response = { changes, isCurrent: isCurrent(replica, nowMs) };
  let units = 0;
  for (const { slot, changed } of retained) {
    if (units >= scaleLimit(BATCH_UNITS, settings) || changes.length === settings.messageEntries)
      return { changes, isCurrent: response.isCurrent, next: slot };
    const matching = changed.filter(([key]) => key.startsWith(prefix));
    if (matching.length === 0) continue;
    changes.push({ slot, changed: matching });
    for (const [key, value] of matching) units += key.length + (value?.length ?? 0);
  }
  if (changes.length === 0 && !response.isCurrent) return { problem: 'behind' };
  return { changes, isCurrent: response.isCurrent, next: log.nextToApply };
}

interface Poll {
  readonly prefix: string;
  readonly respond: (response: ChangesResponse) => void;
  readonly sinceMs: number;
}

export class WatchServer {
  readonly #replica: Replica;
  /** The waiting polls, oldest first. None of them has an unreported change below `#checkedUpTo`. */
  readonly #polls = new Set<Poll>();
  /**
   * The waiting polls by the length of their prefix and then by prefix. A write costs one lookup
   * per distinct length, however many polls are waiting.
   */
  readonly #pollsByPrefix = new Map<number, Map<string, Set<Poll>>>();
  #checkedUpTo = 0;

  constructor(replica: Replica) {
    this.#replica = replica;
  }

  /** Handles a poll. `notify` must have been called after the replica's latest step. */
  onQuery(query: ChangesQuery, nowMs: number, respond: Poll['respond']): void {
    const response = buildResponse(this.#replica, query, nowMs);
    if (query.isProbe || 'problem' in response || response.changes.length > 0)
      return respond(response);
    const { prefix } = query;
    const poll = { prefix, respond, sinceMs: nowMs };
    const byPrefix = this.#pollsByPrefix.get(prefix.length) ?? new Map<string, Set<Poll>>();
    byPrefix.set(prefix, (byPrefix.get(prefix) ?? new Set<Poll>()).add(poll));
    this.#pollsByPrefix.set(prefix.length, byPrefix);
    this.#polls.add(poll);
  }

  /** Responds to the polls that match newly applied commands or should not wait any longer. */
  notify(nowMs: number): void {
    const from = this.#checkedUpTo;
    this.#checkedUpTo = this.#replica.log.nextToApply;
    if (this.#polls.size === 0) return;
    const retained = retainedChanges(this.#replica, from);
    for (const { changed } of retained ?? []) {
      for (const [key] of changed) {
        for (const [length, byPrefix] of this.#pollsByPrefix) {
          for (const poll of byPrefix.get(key.slice(0, length)) ?? []) this.#end(poll, from, nowMs);
        }
      }
    }
    const mayWait = retained !== null && isCurrent(this.#replica, nowMs);
    for (const poll of this.#polls) {
      if (mayWait && nowMs - poll.sinceMs < POLL_TIMEOUT_MS) break;
      this.#end(poll, from, nowMs);
    }
  }

  #end(poll: Poll, from: number, nowMs: number): void {
    const { prefix, respond } = poll;
    const byPrefix = this.#pollsByPrefix.get(prefix.length);
    const polls = byPrefix?.get(prefix);
    polls?.delete(poll);
    if (polls?.size === 0) byPrefix?.delete(prefix);
    if (byPrefix?.size === 0) this.#pollsByPrefix.delete(prefix.length);
    this.#polls.delete(poll);
    respond(buildResponse(this.#replica, { from, prefix }, nowMs));
  }
}

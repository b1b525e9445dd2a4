// The queries with which clients list and watch keys. A query is the name of its kind followed by
// JSON. A replica answers it from its own state, outside the Paxos protocol, and repeats the text
// of the query in the response.

import type { ChangedEntries } from '../kv/commit.ts';
import type { Configuration } from './configuration.ts';
import type { Slot } from './ids.ts';
import type { ReadMode } from './message.ts';

/** A key and its value. */
export type Entry = readonly [key: string, value: string];

/** Selects the keys that satisfy all given conditions. Keys are compared by UTF-16 code units. */
export interface KeyRange {
  /** Selects only keys that start with this prefix. Default: `''` (all keys). */
  readonly prefix?: string;
  /** The inclusive lower bound. Default: no lower bound. */
  readonly from?: string;
  /** The exclusive upper bound. Default: no upper bound. */
  readonly to?: string;
}

/**
 * The consistency of a view, which is the store's contents at one log slot. In `here` mode, the
 * view includes every acknowledged write. In `stale` mode, the replica uses its current state
 * without contacting other replicas.
 */
export type ViewMode = Exclude<ReadMode, 'leader'>;

export interface PageRequest {
  readonly range: KeyRange;
  /** If false, every value is returned as an empty string. */
  readonly withValues: boolean;
}

export type ViewQuery =
  /** Opens a view and fetches its first page. */
  | { readonly open: ViewMode; readonly first: PageRequest }
  /** Fetches the page that starts at position `part`. The first page starts at 0. */
  | ({ readonly view: number; readonly part: number } & PageRequest)
  | { readonly close: number };

export interface ViewPage {
  readonly entries: readonly Entry[];
  /** The expiry times, in log time, of the keys that have a TTL. Omitted if there are none. */
  readonly ends?: readonly (readonly [key: string, atMs: number])[];
  /** The position at which the next page starts, or null on the last page. */
  readonly next: number | null;
}

export interface OpenedView {
  readonly view: number;
  /** A number above every position in the view. */
  readonly parts: number;
  /** ID of the replica that serves the view. */
  readonly replica: number;
  /** The view reflects exactly the log slots below this index. */
  readonly slot: Slot;
  readonly configuration: Configuration;
  readonly round: number;
  readonly timeMs: number;
  /** Set if other replicas contradict this data. Only a `stale` view can have such data. */
  readonly isDisputed?: true;
  /** The first page. */
  readonly page: ViewPage;
}

/** Explains why a view is unavailable. `isPassing` means that a retry may succeed. */
export interface ViewUnavailable {
  readonly problem: string;
  readonly isPassing: boolean;
}

/** Time after which a poll gets an empty response, which shows that the replica is still alive. */
export const POLL_TIMEOUT_MS = 1000;

export interface ChangesQuery {
  /** The first slot that the client has not seen. */
  readonly from: number;
  readonly prefix: string;
  /** Requests an immediate response, even if there are no changes. */
  readonly isProbe: boolean;
}

export type ChangesResponse =
  | {
      /** The matching changes, in log order. */
      readonly changes: readonly { readonly slot: number; readonly changed: ChangedEntries }[];
      /** The slot from which the client should continue. */
      readonly next: number;
      /** Whether the replica is a voter in contact with a leader. */
      readonly isCurrent: boolean;
    }
  /**
   * `forgotten`: the replica no longer has the requested changes. `behind`: the replica has not
   * reached the requested slot, or is not learning of new changes.
   */
  | { readonly problem: 'forgotten' | 'behind' };

/** The payload of each kind of query. */
export interface QueryPayloads {
  readonly view: ViewQuery;
  readonly changes: ChangesQuery;
}

export type QueryText = 'status' | `${keyof QueryPayloads} ${string}`;

// The records that a node stores, and the messages that it exchanges with its peers.

export interface Config {
  /** The index of the entry that holds this configuration. */
  readonly index: number;
  readonly voters: readonly number[];
  readonly learners: readonly number[];
}

export type Command =
  | { readonly kind: 'register' }
  | {
      readonly kind: 'put' | 'append';
      readonly key: string;
      readonly value: string;
      readonly session: number;
      readonly seq: number;
    };

export interface Entry {
  readonly index: number;
  readonly term: number;
  /** The leader's wall clock, by which sessions expire. */
  readonly at: number;
  readonly command?: Command;
  readonly config?: Config;
}

export interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly config: Config;
  /** The state machine as JSON. */
  readonly state: string;
}

export interface Vote {
  readonly term: number;
  readonly votedFor: number | null;
}

/** A follower echoes these fields, which confirms the leader's reads and extends its lease. */
export interface Stamp {
  readonly round: number;
  readonly sentAt: number;
}

export interface Candidacy {
  /** The term that the candidate wants to lead. */
  readonly round: number;
  readonly last: number;
  readonly lastTerm: number;
  /** Whether the leader has asked for this election. */
  readonly isForced: boolean;
}

export interface Append extends Stamp {
  readonly prev: number;
  readonly prevTerm: number | undefined;
  readonly entries: readonly Entry[];
  readonly commit: number;
}

export interface Chunk extends Stamp {
  readonly index: number;
  readonly offset: number;
  readonly size: number;
  readonly data: string;
}

export interface Stored extends Stamp {
  readonly index: number;
  readonly offset: number;
  /** The length of the snapshot's prefix that the follower holds. */
  readonly have: number;
}

export type Reply =
  | ({ readonly type: 'appended'; readonly match: number } & Partial<Stamp>)
  | ({ readonly type: 'rejected'; readonly prev: number; readonly hint: number } & Stamp)
  | ({ readonly type: 'stored' } & Stored);

export type Body =
  | ({ readonly type: 'prevote' } & Candidacy)
  | { readonly type: 'prevoted'; readonly round: number; readonly isGranted: boolean }
  | ({ readonly type: 'vote' } & Candidacy)
  | { readonly type: 'voted' | 'timeout-now' | 'outdated' }
  | ({ readonly type: 'append' } & Append)
  | ({ readonly type: 'chunk' } & Chunk)
  | Reply
  | { readonly type: 'read-index'; readonly read: number }
  | { readonly type: 'read-at'; readonly read: number; readonly index: number | null };

export type Message = Body & { readonly from: number; readonly term: number };

/** Answers a client's HTTP request. */
export type Respond = (status: number, body?: object) => void;

export const STATUS = {
  ok: 200,
  accepted: 202,
  needless: 400,
  late: 408,
  busy: 409,
  notLeader: 421,
  unknownOutcome: 503,
} as const;

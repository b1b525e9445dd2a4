// The steps of the programs of a cluster in one run. A place is a `file:line` of the user's code.

import type { CallSite } from './activity.ts';

/** The name of the machine that runs the clients and the adapter. */
export const CLIENTS = 'clients';

/** Something that a program sent or wrote. */
export interface Transfer {
  readonly atMs: number;
  /** Increases with each transfer, even within one instant. */
  readonly order: number;
  /** The name of the node. */
  readonly node: string;
  /** A short name, such as `POST /jobs` or `rename`. Empty for a statement. */
  readonly label: string;
  /** The start of the data, as text. */
  text: string;
  /** The user's stack frames that started it, innermost first. */
  readonly places: readonly string[];
  /** The system call, and its count at that site since the clients started. */
  point?: CallSite & { readonly nth: number };
  /** Absent if a message never arrived. */
  arrivedMs?: number | undefined;
}

/** A message, a statement, a change to a file, or an attempt to connect that failed. */
export interface RecordedStep extends Transfer {
  /** A `request` expects a reply. A `local` step is a statement of an embedded database. */
  readonly kind: 'request' | 'message' | 'connect' | 'file' | 'local';
  /** The name of the receiver. */
  readonly peer?: string;
  reply?: Transfer;
  isRefused?: boolean;
}

/** The first execution of a statement in the user's code. */
export interface ExecutedStatement {
  readonly place: string;
  readonly atMs: number;
  /** The name of the node, if the host reports it. */
  readonly node?: string;
}

/** The steps of a run. The clients start at time 0, so the first start has negative times. */
export interface Recording {
  readonly steps: readonly RecordedStep[];
  /** The keys identify a statement across runs. The entries are in order of time. */
  readonly statements: ReadonlyMap<string, ExecutedStatement>;
  /** The place of each uncaught exception, by the first line of its stack. */
  readonly throws?: ReadonlyMap<string, string>;
  /** The lines of each file that a place names. */
  readonly sources: ReadonlyMap<string, readonly string[]>;
  /** The digest of each program file that ran, by its path from the working directory. */
  readonly digests?: ReadonlyMap<string, string>;
}

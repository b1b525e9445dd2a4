/** The contract through which `race` learns the calls' writes to one database. */

import type { Content, Query } from '../../../wire/protocol.ts';
import type { Change, Row } from '../../engine/changes.ts';
import { parseBody } from '../../libraries/service-results.ts';
import type { Effects } from '../effects.ts';
import type { Snapshot } from './snapshot.ts';

/** The limit on the rows that one read returns, and on those that one run changes in a table. */
export const ROWS_MAX = 5_000;
/** In runs that record no data, a statement or script is watched at most this often. */
export const WATCHES_MAX = 16;

/** A table, collection, key or file. Its columns are known after the first read. */
export interface Source extends Partial<
  Pick<Change, 'idColumns' | 'references' | 'connectionColumns'>
> {
  /** Unlike the name, it is unique within its service. */
  readonly id: string;
  readonly name: string;
  readonly isTable: boolean;
  /** `isInitial` marks the read that precedes the writes of a run. */
  read(isInitial?: boolean): Promise<readonly Row[]>;
  /** Like `read`, but accepts a large table, and reuses the unchanged parts of earlier snapshots. */
  snapshot?(isInitial: boolean): Promise<Snapshot>;
  /** Whether only the sessions that write it can read all its rows. */
  readonly isRestricted?: boolean;
  /** The rows that existed at the initial read, but became readable only later. */
  readonly revealed?: readonly Row[];
  /** The reason why `read` may lack rows that the calls wrote. */
  readonly blindSpot?: string | undefined;
  /** Advances the counters of `idColumns`. */
  skipIds?(count: number): Promise<unknown>;
}

/** The application's session around one request. */
export interface WatchedSession {
  readonly query: Query;
  /** Returns null if a query of our own would disturb the session, or might reach another one. */
  state(): 'idle' | 'transaction' | null;
  hasWaited(): boolean;
}

/** Sends a request, and resolves to the sources that the server changed for it. */
export type Watch = (
  session: WatchedSession,
  send: () => Promise<unknown>,
) => Promise<readonly Source[]>;

/** The state that the stores share with the recorder of written data. */
export interface Recording {
  /** Whether the data of the runs is compared. */
  readonly isRecording: boolean;
  /** A store raises it to have the run repeated, because it has found writes that it did not expect. */
  revision: number;
  /** Whether the run will be repeated. */
  readonly needsRepeat: boolean;
  /** For each table, key or service that could not be read, the reason. */
  readonly unreadable: Map<string, string>;
  /** For each service or table whose indirect writes are unknown, the reason. */
  readonly untraced: Map<string, string>;
}

export interface Store<C extends Content = Content> {
  /** Reads the server's catalog. */
  load(): Promise<void>;
  /** Predicts the effects of a request. They include all that the server has reported of earlier ones. */
  effectsOf(content: C): Effects;
  /** Resolves the predicted names. It is awaited before a request that may write is sent. */
  sourcesOf(content: C, use: 'named' | 'written'): Promise<readonly Source[]>;
  /** Returns whether the server may answer a request with its rows in any order. */
  isUnordered?(content: C): boolean;
  /** Returns null if the prediction needs no check. */
  watch?(content: C, isConcurrent: boolean): Watch | null;
  /** Returns further sources that must be read before the calls. */
  beginCalls?(): Promise<readonly Source[]>;
  /** Returns further sources that the calls wrote. Those that `beginCalls` did not list are new. */
  finishCalls?(): Promise<readonly Source[]>;
}

export const unreadableSource = (name: string, reason: string): Source => ({
  id: `${name} ${reason}`,
  name,
  isTable: false,
  read: () => Promise.reject(new Error(reason)),
});

const JSON_SCALAR = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*/gi;
/** A double holds any number with fewer digits. */
const MANY_DIGITS = /[\d.]{16}/;

function quoteIfInexact(token: string): string {
  if (token.startsWith('"') || !MANY_DIGITS.test(token)) return token;
  const value = Number(token);
  return String(value) === token && Math.abs(value) <= Number.MAX_SAFE_INTEGER
    ? token
    : `"${token}"`;
}

/** Decodes a JSON object or array. A number that a double would round becomes a string. */
export function parseCell(cell: unknown): unknown {
  if (typeof cell !== 'string' || !/^\s*[[{]/.test(cell)) return cell;
  const value = parseBody(cell);
  if (value === cell || !MANY_DIGITS.test(cell)) return value;
  return parseBody(cell.replaceAll(JSON_SCALAR, quoteIfInexact));
}

export function getOrCreate<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  if (!map.has(key)) map.set(key, create());
  return map.get(key) as V;
}

/** The fields of a Jepsen event, which every syntax yields. */

import type { FormatError } from '../format-error.ts';
import type { Report } from '../outcomes/spellings.ts';
import { nameOf } from '../syntax/edn.ts';
import type { Edn } from '../syntax/edn.ts';
import { EVENT_KINDS } from './pairing.ts';
import type { EventKind } from './pairing.ts';

export const FIELDS = [
  'process',
  'type',
  'f',
  'key',
  'value',
  'error',
  'time',
  'index',
  'final?',
] as const;
export type Field = (typeof FIELDS)[number];

export type Fields = { [F in Field]?: Edn | undefined } & {
  /** The other fields that report the outcome. */
  reports?: Report[] | undefined;
  ignored?: Map<string, Edn> | undefined;
  /** Why the value of a log line is no EDN. That matters only if the event is a client's. */
  syntaxError?: FormatError;
};

/** An event and its offset in the whole text. */
export type LocatedFields = readonly [at: number, fields: Fields];

const KINDS = new Map<string | undefined, EventKind>(EVENT_KINDS.map((kind) => [kind, kind]));

/** Returns the type of an event, in whichever case it is written. */
export function kindOf(type: Edn | undefined): EventKind | undefined {
  const name = nameOf(type);
  return KINDS.get(name) ?? KINDS.get(name?.toLowerCase());
}

/** Predicts a statement's tables from its text. The stores in `data` check that with the server. */

import type { Content } from '../../wire/protocol.ts';

export interface RequestText {
  readonly label: string;
  readonly content?: Content | undefined;
}

export interface Effects {
  readonly isWrite: boolean;
  /** The tables or Redis keys that the request may change. */
  readonly written: readonly string[];
  /** The tables into which it inserts. */
  readonly inserted: readonly string[];
  /** The tables or Redis keys that it names. */
  readonly named: readonly string[];
  readonly usesClock: boolean;
  readonly setsLockTimeout: boolean;
  /** The relative times to live that it sets. */
  readonly expiries: readonly (readonly [key: string, ms: number])[];
}

export const NO_EFFECTS: Effects = {
  isWrite: false,
  written: [],
  inserted: [],
  named: [],
  usesClock: false,
  setsLockTimeout: false,
  expiries: [],
};

const NAME = '(?:"[^"]+"|`[^`]+`|[\\p{L}_][\\p{L}\\d_$]*)';
const tableAfter = (keywords: string): RegExp =>
  new RegExp(`\\b(?:${keywords})\\s+(?:(?:only|ignore)\\s+)?(${NAME}(?:\\.${NAME})*)`, 'giu');

const INSERTED = tableAfter(String.raw`(?:insert|replace|merge)(?:\s+ignore)?\s+into|copy`);
const CHANGED = tableAfter(
  String.raw`(?<!\b(?:for|do|key|on|or|then|before|after)\s+)update|delete\s+from|truncate(?:\s+table)?`,
);
const NAMED = tableAfter('from|join|into|update');

const NOW = String.raw`\b(?:(?:now|sysdate|curtime|timeofday|(?:clock|statement|transaction|unix|utc)_timestamp)\s*\(\d?\)|(?:current_|local)time(?:stamp)?\b(?:\(\d?\))?)`;
const CLOCK = new RegExp(NOW, 'i');
/** A time that is only stored, as in `set updated_at = now()`, decides nothing. */
const STAMP = new RegExp(
  String.raw`${NOW}(?=\s*(?:[,);]|$|(?:where|returning|not)\b))(?<=(?:[^<>!]=|\bdefault|\bvalues\s*\((?:[^()]*,)?|\bvalues\b[^;<>]*,)\s*${NOW})`,
  'gi',
);
const LOCK_TIMEOUT = /(lock|lock_wait|statement)_timeout|\bget_lock\s*\(|\bwait\s+\d/i;

const usesSqlClock = (sql: string): boolean =>
  CLOCK.test(sql) && CLOCK.test(sql.replaceAll(STAMP, ''));

/** Removes the quotes and the schema from the name of a table. */
export const bareName = (table: string): string => table.replaceAll(/.*\.|["`]/g, '');

export function sqlEffects(sql: string): Effects {
  const code = sql.replaceAll(/'[^']*'|\/\*[^]*?\*\/|--.*/g, ' ');
  const find = (pattern: RegExp): string[] =>
    [...code.matchAll(pattern)].map(([, table = '']) => table);
  const inserted = find(INSERTED);
  const written = [...inserted, ...find(CHANGED)];
  return {
    ...NO_EFFECTS,
    isWrite: written.length > 0,
    written,
    inserted,
    named: find(NAMED),
    usesClock: usesSqlClock(code),
    setsLockTimeout: LOCK_TIMEOUT.test(sql),
  };
}

export const REDIS_SCRIPT = /^(eval|fcall)/i;

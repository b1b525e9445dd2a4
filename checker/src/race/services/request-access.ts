/** Derives the read and write sets of a request to a service. */

import { UNKNOWN_ACCESS } from '../engine/access.ts';
import type { Access } from '../engine/pending-event.ts';
import type { Effects, RequestText } from './effects.ts';
import { bareName, sqlEffects } from './effects.ts';

const NO_DATA = /^\s*(begin|start|set|savepoint|release|rollback\s+to)\b/i;
const TRANSACTION_END = /(^|;)\s*(commit|end|rollback(?!\s+to))\b/i;
const ROW_LOCK = /\bfor\s+(update|share|no\s+key|key)\b|\block\s+in\s+share\b/i;
const NAMED_LOCK = /advisory|\b(get|release)_lock\b/i;
const CONDITIONAL_INSERT = /\b(conflict|duplicate|ignore|select|update|delete|replace|merge)\b/i;

export function sqlAccess(
  sql: string,
  { named, written, inserted }: Effects = sqlEffects(sql),
): Access {
  const namesOf = (tables: readonly string[]): string[] => [
    ...new Set(tables.map((table) => bareName(table).toLowerCase())),
  ];
  const writes = namesOf(ROW_LOCK.test(sql) ? [...named, ...written] : written);
  if (NAMED_LOCK.test(sql)) writes.push('(lock)');
  const reads = namesOf(named).filter((name) => !writes.includes(name));
  const ends = TRANSACTION_END.test(sql);
  if (reads.length + writes.length === 0 && !ends && !NO_DATA.test(sql)) return UNKNOWN_ACCESS;
  const isInsert = /^\s*insert\b/i.test(sql) && !CONDITIONAL_INSERT.test(sql);
  return { reads, writes, inserts: isInsert ? namesOf(inserted) : [], ends };
}

export function requestAccess({ content, label }: RequestText, effects: Effects): Access {
  if (content !== undefined && 'sql' in content) return sqlAccess(content.sql, effects);
  if (content === undefined && /^(get|head)/.test(label)) return { reads: ['*'], writes: [] };
  if (/^((commit|abort)Transaction|autocommit)/.test(label))
    return { reads: [], writes: [], ends: true };
  const { named, written } = effects;
  if (named.length === 0) return UNKNOWN_ACCESS;
  const inserts = label.startsWith('insert.') ? written : [];
  return { reads: named.filter((name) => !written.includes(name)), writes: written, inserts };
}

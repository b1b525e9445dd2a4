/** Guesses the read and write sets of a call to a `slow` dependency from its name and first argument. */

import { LOCK, OTHER_DATA } from './access.ts';
import type { Access } from './pending-event.ts';
import { sqlAccess } from '../services/request-access.ts';
import { isPlain, isReference } from './values.ts';

const SQL = /^\s*((select|insert|update|delete|with)\s|(begin|commit|rollback)\b)/i;
const READ =
  /^([hm]?get|find|list|count|has|is|read|load|select|exists|scan|keys|peek|size)(?![a-z])/;
/** Matches names such as `findOneAndUpdate` and `getOrCreate`. */
const ALSO_WRITES = /And[A-Z]|Or[A-Z]|Update|Lock|Set$|Del$|Next/;
const TAKES_KEY = /^(h?get|has|read|exists|h?del|delete|(in|de)cr(by)?|(un)?lock|append)$/i;
const TAKES_KEY_AND_VALUE = /^(h?set(nx)?|put|write|cas|compareAndS(et|wap))$/i;

function stringsIn(value: unknown): string[] {
  const isRow = isReference(value) && isPlain(value);
  const parts: unknown[] = isRow ? Object.entries(value).flat() : [value].flat(2);
  return parts.filter((part) => typeof part === 'string');
}

/** `isVoid` tells that the call has returned nothing, so that it has shown the caller no data. */
export function methodAccess(path: string, args: readonly unknown[], isVoid = false): Access {
  // Several wrappers may lead to the same data, so they count as one store.
  const store = '';
  const method = path.slice(path.lastIndexOf('.') + 1);
  const [key] = args;
  const hasKey = TAKES_KEY.test(method) || (args.length > 1 && TAKES_KEY_AND_VALUE.test(method));
  if (!hasKey && typeof key === 'string' && SQL.test(key)) return { ...sqlAccess(key), store };
  const names = [hasKey && typeof key === 'string' ? key : '*'];
  if (READ.test(method) && !ALSO_WRITES.test(method)) return { store, reads: names, writes: [] };
  if (/^(un)?lock$/.test(method)) return { store, reads: [], writes: [`${LOCK} ${names[0]}`] };
  if (hasKey) return { store, reads: [], writes: names, inserts: method === 'append' ? names : [] };
  // If a call to a mailer or a logger conflicted with every read, it would hide the true conflicts.
  const mentioned = args.flatMap(stringsIn);
  const writes = mentioned.length === 0 ? names : [OTHER_DATA, ...mentioned];
  return { store, reads: [], writes, inserts: isVoid ? writes : [] };
}

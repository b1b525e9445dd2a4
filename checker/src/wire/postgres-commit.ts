/**
 * Separates a single statement from its implicit commit. Other statements can then run while it holds
 * its locks and its writes are invisible, as they do when two statements overlap in the server.
 */

import { encodeStatements } from './postgres-inspector.ts';
import type { Query, Received, Response } from './protocol.ts';

/** The database's own code, which can make any statement read before it writes. */
export interface Routines {
  readonly hasTriggers: boolean;
  readonly volatileFunctions: ReadonlySet<string>;
}

/** Matches comments, strings and quoted names, none of which can hold a keyword or end a statement. */
const QUOTED =
  /--.*|\/\*[^]*?\*\/|\be'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"([^"]*)"|(?<![\w$])\$([a-z_]\w*|)\$[^]*?\$\2\$/g;

/** These statements behave the same inside a transaction block. */
const TRANSACTIONAL =
  /^[\s(]*(select|insert|update|delete|merge|with|(create|alter|drop)\s+(or\s+replace\s+|unique\s+)?(table|index|view|schema|type|extension|sequence|function|trigger))\b(?![^]*\bconcurrently\b)/;
const WRITE = /\b(insert|update|delete)\b/;
const READS_OTHER_ROWS = /\b(select|using|join)\b|\bset\b[^]*\bfrom\b/;

/** Returns whether `sql` can be wrapped in a transaction, and depends on more than the rows that it locks. */
export function benefitsFromOverlap(sql: string, routines: Routines): boolean {
  const code = sql
    .toLowerCase()
    .replaceAll(QUOTED, (_, name = '') => ` ${String(name).replaceAll(/\W/g, '_')} `);
  const statements = code.split(';').filter((each) => each.trim() !== '');
  // A remaining quote or comment delimiter shows that the text was not understood.
  if (/['"]|\*\//.test(code) || !statements.every((each) => TRANSACTIONAL.test(each))) return false;
  if (/\b(create|alter|drop|merge)\s|_advisory_xact_/.test(code)) return true;
  if ((code.match(/\b\w+(?=\s*\()/g) ?? []).some((name) => routines.volatileFunctions.has(name)))
    return true;
  return (
    WRITE.test(code) &&
    (routines.hasTriggers || statements.length > 1 || READS_OTHER_ROWS.test(code))
  );
}

export function splitMessages(bytes: Buffer): Buffer[] {
  const messages: Buffer[] = [];
  for (let start = 0; start + 5 <= bytes.length;)
    messages.push(bytes.subarray(start, (start += 1 + bytes.readInt32BE(start + 1))));
  return messages;
}

export const hasType = (message: Buffer, types: string): boolean =>
  types.includes(message.toString('latin1', 0, 1));

/** Ends the transaction around a statement, and returns the response that it would have had without one. */
export async function commit(
  query: Query,
  response: Received<Response>,
  isSimple: boolean,
): Promise<Received<Response>> {
  // After an error, COMMIT rolls back.
  const outcome = await query(encodeStatements('commit'));
  const messages = splitMessages(response.bytes).filter((each) => !hasType(each, 'Z'));
  const ending = splitMessages(outcome.bytes);
  const hasFailed = response.error === undefined && outcome.error !== undefined;
  // A simple query reports the completion of its last statement only after the commit.
  if (hasFailed && isSimple)
    messages.splice(
      messages.findLastIndex((each) => hasType(each, 'C')),
      1,
    );
  const bytes = Buffer.concat([...messages, ...ending.filter((each) => hasType(each, 'ENSZ'))]);
  return { ...(hasFailed ? outcome : response), bytes };
}

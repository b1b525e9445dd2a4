// Names the statements on a connection to a database. A driver sends them all from one line, so the name
// takes the place of the call site in a crash point.

import { createHash } from 'node:crypto';
import type { Request } from '#wire';
import { foldStatement, Reader, shorten, toOneLine, withCache } from '#wire';
import type { DatabaseKind } from '../definition.ts';
import { ENGINES } from './engines.ts';
import { databaseUrl } from './url.ts';

export interface Statement {
  /** The text without its values, which is the same in every run. Null for a login or the like. */
  readonly site: string | null;
  /** Returns a short label and the text with its values. */
  readonly describe: () => readonly [label: string, text: string];
}

const SITE_LENGTH_MAX = 100;
const DIGEST_LENGTH = 8;

function nameCommand([command = '', first = '']: readonly string[]): string {
  const name = command.toUpperCase();
  if (!name.startsWith('EVAL')) return `${name} ${first.replaceAll(/[^:]*\d[^:]*/g, '?')}`.trim();
  const digest = name.includes('SHA')
    ? first
    : createHash('sha1').update(first, 'latin1').digest('hex');
  return `EVAL ${digest.slice(0, DIGEST_LENGTH)}`;
}

const toName = (text: string): string =>
  `\`${shorten(foldStatement(toOneLine(text)), SITE_LENGTH_MAX)}\``;

const nameSql = withCache((sql) =>
  toName(sql.replaceAll(/'(?:[^']|'')*'|(?<![\w$])\d+|\/\*[^]*?\*\//g, '?')),
);

function nameOf({ content = { sql: '' } }: Request): string {
  if ('sql' in content) return nameSql(content.sql);
  return toName('commands' in content ? content.commands.map(nameCommand).join('; ') : '');
}

/** A long query in a `WITH` clause would hide the write that follows it. */
const QUERY_BEFORE_WRITE = /^(with \S+ as \( ?select) .{40,}?\) ?(?=update |delete |insert )/i;

const abridge = withCache((text) =>
  shorten(foldStatement(toOneLine(text).replace(QUERY_BEFORE_WRITE, '$1 …) '))),
);

export const describeRequest = (request: Request): string => abridge(request.describe());

/** Returns a function that must see every request of one connection, and returns its site. */
export function createSiteNamer(): (request: Request) => string | null {
  let previous = '';
  return (request) => {
    if (request.kind !== 'scheduled') return null;
    return request.label.startsWith('commit')
      ? `the commit after ${previous}`
      : (previous = nameOf(request));
  };
}

/** Returns a function that must see every write of one client, and describes its last statement. */
export function createStatementReader(kind: DatabaseKind): (bytes: Buffer) => Statement {
  const codec = ENGINES[kind].protocol.createCodec(new URL(databaseUrl(kind, 1)));
  const reader = new Reader();
  const siteOf = createSiteNamer();
  return (bytes) => {
    const requests: Request[] = [];
    reader.push(bytes);
    try {
      for (let next; (next = reader.next(() => codec.readRequest(reader)));) requests.push(next);
    } catch {
      // Whoever executes the request reports what is wrong with it.
      reader.flush();
    }
    return {
      site: requests.map(siteOf).findLast((site) => site !== null) ?? null,
      describe: () => [
        requests.at(-1)?.label.replace('.', ' ') || kind,
        requests.map(describeRequest).join('; '),
      ],
    };
  };
}

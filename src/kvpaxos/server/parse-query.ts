// Parses the `view` and `changes` queries of untrusted clients.

import type { ChangesQuery, PageRequest, ViewQuery } from '../protocol/queries.ts';

type Fields = Readonly<Partial<Record<string, unknown>>>;

const fieldsOf = (value: unknown): Fields => Object(value) as Fields;

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;

/** Leaves room for three bounds of the greatest key length, with every character escaped. */
const QUERY_UNITS_MAX = 20 << 16;

function parseJson(text: string): Fields {
  if (text.length > QUERY_UNITS_MAX) return {};
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    return {};
  }
}

function pageRequestOf({ range, withValues }: Fields): PageRequest | null {
  if (typeof range !== 'object' || range === null) return null;
  const { prefix = '', from = '', to } = fieldsOf(range);
  if (typeof prefix !== 'string' || typeof from !== 'string') return null;
  if (to !== undefined && typeof to !== 'string') return null;
  return {
    range: { prefix, from, ...(to === undefined ? {} : { to }) },
    withValues: withValues === true,
  };
}

/** Returns null if the JSON payload is malformed. */
export function parseViewQuery(json: string): ViewQuery | null {
  const fields = parseJson(json);
  const { open, close, view, part } = fields;
  if (open === 'here' || open === 'stale') {
    const first = pageRequestOf(fieldsOf(fields['first']));
    return first === null ? null : { open, first };
  }
  if (isCount(close)) return { close };
  const request = pageRequestOf(fields);
  return request !== null && isCount(view) && isCount(part) ? { view, part, ...request } : null;
}

/** Returns null if the JSON payload is malformed. */
export function parseChangesQuery(json: string): ChangesQuery | null {
  const { from, prefix, isProbe } = parseJson(json);
  return isCount(from) && typeof prefix === 'string'
    ? { from, prefix, isProbe: isProbe === true }
    : null;
}

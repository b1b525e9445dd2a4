// Parses the `view` and `changes` queries of untrusted clients.

import type { ChangesQuery, PageRequest, ViewQuery } from '../protocol/queries.ts';

type Fields = Readonly<Partial<Record<string, unknown>>>;

const fieldsOf = (value: unknown): Fields => Object(value) as Fields;

const isCount = (value: unknown): value is number =>
  Number.isSafeInteger(value) && (value as number) >= 0;

function parseJson(text: string): Fields {
  try {
    return fieldsOf(JSON.parse(text));
  } catch {
    return {};
  }
}

function pageRequestOf({ range, withValues }: Fields): PageRequest | null {
  if (typeof range !== 'object' || range === null) return null;
  const { prefix = '', from = '', to = '' } = fieldsOf(range);
  const isValid = [prefix, from, to].every((bound) => typeof bound === 'string');
  return isValid ? { range, withValues: withValues === true } : null;
}

/** Returns null if the JSON payload is malformed. */
export function parseViewQuery(json: string): ViewQuery | null {
  const fields = parseJson(json);
  const { open, close, view, part } = fields;
  if (open === 'here' || open === 'stale') {
    const first = pageRequestOf(fieldsOf(fields['first']));
    return first === null ? { open } : { open, first };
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

// Fills in templates such as 'node store.js {port} {dir}'.

import { shellQuote } from '../../base/shell.ts';

type Values = Readonly<Record<string, unknown>>;

/** Encodes a value for its position. `before` is the part of the template that precedes the placeholder. */
export type Encoder = (value: unknown, before: string) => string;

export const PLACEHOLDER = /\{(\w+)\}/g;

/**
 * Replaces each `{name}` with its encoded value. Leaves unknown names unchanged, because shells and
 * JSON also use braces.
 */
export function fillTemplate(template: string, values: Values, encode: Encoder): string {
  return template.replace(/\{(\w+(?:\.\w+)?)\}/g, (text, name: string, offset: number) =>
    Object.hasOwn(values, name) ? encode(values[name], template.slice(0, offset)) : text,
  );
}

/** A token that matters for quoting: an escape, a quoted string, a comment, a here-document or a bracket. */
const UNQUOTED_TOKEN =
  /\\[^]|'[^']*(?:'|(?<quote>$))|(?<!\S)#.*|<<-? *['"]?(?<word>[A-Za-z_]\w*)['"]?.*\n[^]*?(?:(?<=\n)\t*\k<word>\n|(?<document>$))|["()]/;
const DOUBLE_QUOTED_TOKEN = /\\[^]|\$\(|"/;

/** Encodes a value so that the shell reads it literally, whether or not the template quotes the placeholder. */
export const encodeForShell: Encoder = (value, before) => {
  const text = String(value);
  const closers: string[] = [];
  for (let rest = before; ;) {
    const isDoubleQuoted = closers.at(-1) === '"';
    const match = (isDoubleQuoted ? DOUBLE_QUOTED_TOKEN : UNQUOTED_TOKEN).exec(rest);
    if (match === null) return isDoubleQuoted ? text.replace(/["$\\`]/g, '\\$&') : shellQuote(text);
    if (match.groups?.['quote'] !== undefined) return text.replaceAll("'", `'\\''`);
    if (match.groups?.['document'] !== undefined) return text;
    const [token] = match;
    if (token === closers.at(-1)) closers.pop();
    else if (token === '"') closers.push('"');
    else if (token === '(' || token === '$(') closers.push(')');
    rest = rest.slice(match.index + token.length);
  }
};

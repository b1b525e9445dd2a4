/**
 * Defines EDN values and converts them to text and to the plain values that models use.
 *
 * Source: the EDN format, github.com/edn-format/edn.
 */

import type { Scalar } from '../../internal/index.ts';

/** An EDN keyword. The parser reuses one object per name while its intern table has space. */
export interface Keyword {
  readonly kind: 'keyword';
  readonly name: string;
}

/**
 * A value with no JavaScript equivalent, such as a symbol, a character or an exact number. Literals
 * are compared by `text`.
 */
export interface Literal {
  readonly kind: 'literal';
  readonly text: string;
}

export interface EdnMap {
  readonly kind: 'map';
  /** The offset of the opening brace in the source text. */
  readonly at: number;
  /** Alternating keys and values. */
  readonly entries: readonly Edn[];
}

export interface EdnSet {
  readonly kind: 'set';
  readonly items: readonly Edn[];
}

/** An EDN value. Lists and vectors are arrays, nil is null, and tags are dropped. */
export type Edn =
  | null
  | boolean
  | number
  | string
  | Keyword
  | Literal
  | EdnMap
  | EdnSet
  | readonly Edn[];

/** A JSON-like value: a scalar, null, or an array or record of such values. */
export type PlainValue =
  | Scalar
  | null
  | readonly PlainValue[]
  | { readonly [name: string]: PlainValue | undefined };

export function isList(value: unknown): value is readonly Edn[] {
  return Array.isArray(value);
}

/** Returns the name of a keyword, which JSON writes as a string with or without its colon. */
export function nameOf(value: Edn | undefined): string | undefined {
  if (typeof value === 'string') return value.startsWith(':') ? value.slice(1) : value;
  return typeof value === 'object' && value !== null && !isList(value) && value.kind === 'keyword'
    ? value.name
    : undefined;
}

/** The characters that can start the string encoding of a non-string EDN value. */
const RESERVED_PREFIXES = ':[{(#\\\'"';

/**
 * Converts an EDN value to a scalar or null. Distinct values stay distinct, except that a float
 * such as 1.0 equals the integer 1. A string that could be mistaken for the encoding of another
 * value is quoted.
 */
export function ednToScalar(value: Edn): Scalar | null {
  if (typeof value === 'string') {
    return value !== '' && RESERVED_PREFIXES.includes(value.charAt(0))
      ? JSON.stringify(value)
      : value;
  }
  return value === null || typeof value !== 'object' ? value : formatEdn(value);
}

/** Converts lists and sets to arrays recursively, and all other values to scalars. */
export function ednToPlain(value: Edn): PlainValue {
  if (isList(value)) return value.map(ednToPlain);
  if (value !== null && typeof value === 'object' && value.kind === 'set') {
    return value.items.map(ednToPlain);
  }
  return ednToScalar(value);
}

/** Serializes a value as canonical EDN, with set elements and map entries sorted. */
export function formatEdn(value: Edn): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object') return String(value);
  if (isList(value)) return `[${value.map(formatEdn).join(' ')}]`;
  switch (value.kind) {
    case 'keyword':
      return `:${value.name}`;
    case 'literal':
      return value.text;
    case 'set':
      return `#{${value.items.map(formatEdn).toSorted().join(' ')}}`;
    case 'map':
      return `{${formatEntries(value).toSorted().join(', ')}}`;
  }
}

function formatEntries({ entries }: EdnMap): string[] {
  const texts: string[] = [];
  for (let i = 0; i < entries.length; i += 2) {
    texts.push(`${formatEdn(entries[i] ?? null)} ${formatEdn(entries[i + 1] ?? null)}`);
  }
  return texts;
}

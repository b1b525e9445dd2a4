/**
 * Decodes results and stored rows into trees of one form. Decoding only separates the parts of a
 * value, so that a part which varies does not hide the others.
 */

import { inspect, types } from 'node:util';
import type { Provenance } from '../engine/provenance.ts';
import { isError, thrownFields, toThrown } from '../engine/thrown.ts';
import type { Method } from '../engine/values.ts';
import { isPlain, isReference } from '../engine/values.ts';
import { parseBody } from '../libraries/service-results.ts';
import type { Ignored } from './ignored.ts';

export interface Tree {
  readonly kind: 'scalar' | 'record' | 'entry' | 'error' | 'list' | 'set';
  readonly value: unknown;
  /** Equal for equal scalars. For any other tree, this is its kind. */
  readonly text: string;
  /** The fields or items, or the words of a string. */
  readonly children: ReadonlyMap<string, Tree>;
  readonly provenance: Provenance;
  /** The table whose IDs this column holds, according to the catalog. */
  idOf?: string | undefined;
  /** Whether the catalog shows that the server may store the writer's session ID or port here. */
  mayNameConnection?: boolean;
}

const DEPTH_MAX = 32;
const ID_LENGTH_MAX = 200;
const WORDS_MAX = 400;
const NO_CHILDREN: Tree['children'] = new Map();

const DATE =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:[\d.]+(?:Z|[+-][\d:]+)?|\w{3},? \w+ \w+ \d{4} [\d:]{8} GMT(?:[+-]\d{4})?/;
const WHOLE_DATE = new RegExp(`^(?:${DATE.source})$`);
export const UUID: RegExp = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/;
const WORD_BREAK = new RegExp(`(${DATE.source}|${UUID.source}|[\\s"',:;(){}?&]+)`, 'i');
const WEB_TOKEN = /^eyJ[\w-]+\.(eyJ[\w-]+)\.[\w-]*$/;
/** A stack shows the route to an error, on which no caller relies. */
const STACK_FRAME = /\n {4}at .*/g;

export const isNumeric = ({ kind, value }: Tree): boolean =>
  kind === 'scalar' &&
  (typeof value === 'string'
    ? /^-?\d+(\.\d+)?$/.test(value)
    : typeof value === 'bigint' || Number.isFinite(value));

/** Returns the Unix time of a date or of its text, in milliseconds, and otherwise NaN. */
export function dateOf({ value }: Pick<Tree, 'value'>): number {
  if (types.isDate(value)) return value.getTime();
  return typeof value === 'string' && WHOLE_DATE.test(value) ? Date.parse(value) : NaN;
}

/** Splits a scalar such as 17 or "/v1/orders/17" into its last positive integer and the rest. */
export function splitInteger({ value }: Tree): readonly [integer: string, rest: string] | null {
  const text = isReference(value) ? '' : String(value);
  if (text.length > ID_LENGTH_MAX) return null;
  const [, before, integer, after] = /^((?:.*\/)?[^\d/]*)0*([1-9]\d*)(\D*)$/.exec(text) ?? [];
  return integer === undefined || before === '-'
    ? null
    : [integer, `${typeof value} ${before}#${after}`];
}

function decode(value: unknown): unknown {
  if (typeof value === 'string') {
    const claims = WEB_TOKEN.exec(value)?.[1];
    if (claims !== undefined) return parseBody(Buffer.from(claims, 'base64url').toString());
    return value.replaceAll(STACK_FRAME, '');
  }
  if (!isReference(value) || types.isDate(value)) return value;
  if (types.isUint8Array(value)) return Buffer.from(value).toString('hex');
  if (isError(value)) return toThrown(value);
  const { toJSON } = value as { toJSON?: Method };
  return typeof toJSON === 'function' ? toJSON.call(value) : value;
}

function partsOf(value: unknown): readonly [Tree['kind'], parts?: object] {
  if (typeof value === 'string') {
    const words = value.split(WORD_BREAK, WORDS_MAX);
    const parts = words.filter((word) => word !== '');
    return parts.length > 1 && words.length < WORDS_MAX ? ['scalar', parts] : ['scalar'];
  }
  if (typeof value !== 'object' || value === null) return ['scalar'];
  if (Array.isArray(value)) return ['list', [...value]];
  if (types.isSet(value) || types.isMap(value)) return ['set', [...value]];
  const fields = thrownFields(value);
  if (fields !== undefined) return ['error', { ...value, ...fields }];
  return isPlain(value) || Object.keys(value).length > 0 ? ['record', value] : ['scalar'];
}

/** Leaves out the fields that `ignored` lists. Their paths start with `name`. */
export function toTree(root: unknown, provenance: Provenance, name = '', ignored?: Ignored): Tree {
  const parents: unknown[] = [];
  const build = (original: unknown, path: string): Tree => {
    if (parents.includes(original)) return build('(circular)', path);
    const value = decode(original);
    const [kind, parts] = parents.length < DEPTH_MAX ? partsOf(value) : (['scalar'] as const);
    const text = kind === 'scalar' ? textOf(value) : kind;
    if (parts === undefined) return { kind, value, text, provenance, children: NO_CHILDREN };
    const children = new Map<string, Tree>();
    parents.push(original);
    for (const [key, part] of Object.entries(parts))
      if (Array.isArray(parts)) children.set(key, build(part, path));
      else if (!ignored?.has(`${path}.${key}`)) children.set(key, build(part, `${path}.${key}`));
    parents.pop();
    return { kind, value, text, provenance, children };
  };
  return build(root, name);
}

const textOf = (value: unknown): string =>
  `${typeof value} ${isReference(value) ? inspect(value, { depth: null }) : String(value)}`;

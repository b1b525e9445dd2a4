// Validates the arguments of the client library, which JavaScript programs can call with anything.
// Each function throws a `KvError` with code `fail` before anything is sent.

import { inspect } from 'node:util';
import type { ReadMode } from '../../protocol/message.ts';
import type { KeyRange } from '../../protocol/queries.ts';
import { KvError } from './kv-error.ts';
import type { Commit, Values } from '../../kv/operation.ts';
import { describeUnknownOption } from 'linlab/porcupine/internal/text';

type Fields = Readonly<Partial<Record<string, unknown>>>;

export function invalid(name: string, expected: string, received: unknown): KvError {
  const text = inspect(received, { depth: 0, maxStringLength: 40, maxArrayLength: 3 });
  return new KvError('fail', `${name} must be ${expected}, but received ${text}`);
}

export function checkString(name: string, value: unknown): string {
  if (typeof value === 'string') return value;
  throw invalid(name, 'a string', value);
}

export function checkStringOrNull(name: string, value: unknown): string | null {
  if (typeof value === 'string' || value === null) return value;
  throw invalid(name, 'a string or null', value);
}

/** Rejects arrays, maps, promises and other objects whose contents are not their properties. */
function checkObject(name: string, value: unknown): Fields {
  if (Object.prototype.toString.call(value) === '[object Object]') return value as Fields;
  throw invalid(name, 'an object', value);
}

/** Rejects a field such as `If` or `ttl`. Ignoring it would drop a condition or a TTL. */
function checkSpelling(name: string, fields: Fields, known: readonly string[]): void {
  for (const field in fields) {
    if (known.includes(field)) continue;
    const lower = field === 'ttl' ? 'ttlms' : field.toLowerCase();
    const meant = known.find((each) => each.toLowerCase() === lower);
    if (meant !== undefined)
      throw new KvError('fail', `${name} cannot have the field ${field}; use ${meant}`);
  }
}

const warnings = new Set<string>();

/**
 * Warns once about each field that has no effect. It is not an error, because the types allow extra
 * fields and a program may pass one object to several methods.
 */
function warnOfIgnored(name: string, fields: Fields, known: readonly string[]): void {
  for (const field in fields) {
    if (known.includes(field) || fields[field] === undefined) continue;
    const warning = `kvpaxos ignores ${field} in ${name}; the supported fields are ${known.join(', ')}`;
    if (!warnings.has(warning)) process.emitWarning(warning);
    warnings.add(warning);
  }
}

/** Rejects an object that has only unknown fields, such as `commit({ key: 'value' })`. */
function checkFields(name: string, value: unknown, known: readonly string[]): Fields {
  const fields = checkObject(name, value);
  checkSpelling(name, fields, known);
  if (Object.keys(fields).length > 0 && !known.some((field) => field in fields))
    throw invalid(name, `an object with the fields ${known.join(', ')}`, value);
  warnOfIgnored(name, fields, known);
  return fields;
}

export interface CheckedOptions {
  readonly signal?: AbortSignal | undefined;
  readonly read?: ReadMode | undefined;
  readonly ttlMs?: number | undefined;
  readonly after?: number | undefined;
}

const READ_MODES: readonly unknown[] = ['leader', 'here', 'stale'] satisfies ReadMode[];
const OPTIONS = ['signal', 'read', 'ttlMs', 'after'];
const NO_OPTIONS: CheckedOptions = {};

const METHOD_OPTIONS = {
  connect: ['endpoints', 'secretKey', 'timeoutMs', 'signal'],
  get: ['read', 'signal'],
  put: ['ttlMs', 'signal'],
  append: ['signal'],
  delete: ['signal'],
  cas: ['ttlMs', 'signal'],
  commit: ['signal'],
  entries: ['signal'],
  watch: ['after', 'signal'],
};

export type Method = keyof typeof METHOD_OPTIONS;

function checkTtl(ttlMs: unknown): number | undefined {
  if (ttlMs === undefined || typeof ttlMs === 'number') return ttlMs;
  throw invalid('ttlMs', 'a number of milliseconds', ttlMs);
}

export function checkOptions(method: Method, options: unknown): CheckedOptions {
  if (options === undefined || options === null) return NO_OPTIONS;
  if (options instanceof AbortSignal)
    throw invalid('options', 'an object like { signal }', options);
  const fields = checkObject('options', options);
  const problem =
    method === 'connect' ? describeUnknownOption(fields, METHOD_OPTIONS.connect) : null;
  if (problem !== null) throw new KvError('fail', `connect: ${problem}`);
  checkSpelling('options', fields, OPTIONS);
  const { signal, read, ttlMs, after } = fields;
  if (signal !== undefined && typeof (Object(signal) as Fields)['addEventListener'] !== 'function')
    throw invalid('signal', 'an AbortSignal', signal);
  if (read !== undefined && !READ_MODES.includes(read))
    throw invalid('read', "'leader', 'here' or 'stale'", read);
  checkTtl(ttlMs);
  const revision = after ?? 0;
  if (!Number.isSafeInteger(revision) || (revision as number) < 0)
    throw invalid('after', 'the revision of an event, which is a non-negative integer', after);
  if (method === 'append' && ttlMs !== undefined)
    throw new KvError('fail', 'append does not support ttlMs; use put, cas or commit');
  if (fields['if'] !== undefined)
    throw new KvError('fail', 'options cannot have the field if; use commit({ if, set })');
  warnOfIgnored(`the options of ${method}`, fields, METHOD_OPTIONS[method]);
  return fields;
}

/** Copies the values, so that the caller can modify its object while the commit is being retried. */
function checkValues(name: string, values: unknown = {}): Values {
  return Object.fromEntries(
    Object.entries(checkObject(name, values)).map(([key, value]) => [
      key,
      checkStringOrNull(`${name}[${JSON.stringify(key)}]`, value),
    ]),
  );
}

export function checkCommit(commit: unknown, options: CheckedOptions): Commit {
  const fields = checkFields('the commit', commit, ['if', 'set', 'ttlMs']);
  if (options.ttlMs !== undefined && fields['ttlMs'] !== options.ttlMs)
    throw new KvError('fail', 'ttlMs must be a field of the commit, not of its options');
  const ttlMs = checkTtl(fields['ttlMs']);
  return {
    kind: 'commit',
    if: checkValues('if', fields['if']),
    set: checkValues('set', fields['set']),
    ...(ttlMs === undefined ? {} : { ttlMs }),
  };
}

const BOUNDS = ['prefix', 'from', 'to'];

export function checkRange(range: unknown = {}): KeyRange {
  if (typeof range === 'string') throw invalid('the range', 'an object like { prefix }', range);
  const fields = checkFields('the range', range, BOUNDS);
  const given = BOUNDS.filter((bound) => fields[bound] !== undefined);
  return Object.fromEntries(given.map((bound) => [bound, checkString(bound, fields[bound])]));
}

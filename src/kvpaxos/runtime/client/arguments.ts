// Validates the arguments of the client library, which JavaScript programs can call with anything.
// Each function throws a `KvError` with code `fail` before anything is sent.

import { inspect } from 'node:util';
import { valuesFrom } from '../../kv/commit.ts';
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

/** Rejects any unknown field. Ignoring one could drop a condition or a TTL. */
function checkFields(
  method: Method,
  name: string,
  value: unknown,
  known: readonly string[],
): Fields {
  const fields = checkObject(name, value);
  const problem = describeUnknownOption(fields, known);
  if (problem !== null) throw new KvError('fail', `${method}: ${problem}`);
  return fields;
}

export interface CheckedOptions {
  readonly signal?: AbortSignal | undefined;
  readonly read?: ReadMode | undefined;
  readonly ttlMs?: number | undefined;
  readonly after?: number | undefined;
}

const READ_MODES: readonly unknown[] = ['leader', 'here', 'stale'] satisfies ReadMode[];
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
  if (method === 'commit' && checkObject('options', options)['ttlMs'] !== undefined)
    throw new KvError('fail', 'ttlMs must be a field of the commit, not of its options');
  const fields = checkFields(method, 'options', options, METHOD_OPTIONS[method]);
  const { signal, read, ttlMs, after } = fields;
  if (signal !== undefined && typeof (Object(signal) as Fields)['addEventListener'] !== 'function')
    throw invalid('signal', 'an AbortSignal', signal);
  if (read !== undefined && !READ_MODES.includes(read))
    throw invalid('read', "'leader', 'here' or 'stale'", read);
  checkTtl(ttlMs);
  const revision = after ?? 0;
  if (!Number.isSafeInteger(revision) || (revision as number) < 0)
    throw invalid('after', 'the revision of an event, which is a non-negative integer', after);
  return fields;
}

/** Copies the values, so that the caller can modify its object while the commit is being retried. */
function checkValues(name: string, values: unknown = {}): Values {
  return valuesFrom(
    Object.entries(checkObject(name, values)).map(([key, value]) => [
      key,
      checkStringOrNull(`${name}[${JSON.stringify(key)}]`, value),
    ]),
  );
}

export function checkCommit(commit: unknown): Commit {
  const fields = checkFields('commit', 'the commit', commit, ['if', 'set', 'ttlMs']);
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
  const fields = checkFields('entries', 'the range', range, BOUNDS);
  const given = BOUNDS.filter((bound) => fields[bound] !== undefined);
  return Object.fromEntries(given.map((bound) => [bound, checkString(bound, fields[bound])]));
}

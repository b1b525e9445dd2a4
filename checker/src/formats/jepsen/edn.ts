/**
 * Parses the EDN histories of Jepsen, Knossos and Maelstrom. Events are maps, either at the top
 * level or inside one vector or list. The `kv-text` format from course labs uses the same maps with
 * an added `:key`.
 *
 * Source: Jepsen's history format, and knossos.model for the meaning of a nil result.
 */

import { namedEvent, splitProcesses } from './clients.ts';
import type { ProcessEvent } from './clients.ts';
import { keyword, streamMaps } from '../syntax/edn-reader.ts';
import { formatEdn, isList, nameOf } from '../syntax/edn.ts';
import type { Edn, EdnMap } from '../syntax/edn.ts';
import { withFaults } from './faults.ts';
import { errorAt } from '../format-error.ts';
import type { Source } from '../format-error.ts';
import { newTally } from '../history-file.ts';
import type { HistoryFile, ReadOptions, Tally } from '../history-file.ts';
import { buildJepsenHistory } from './operations.ts';
import { orderEvents, parseTimestamp } from './order.ts';
import { EVENT_KINDS, pairRawEvents } from './pairing.ts';
import type { EventKind, RawEvent, RawOperation } from './pairing.ts';
import { newRoleCache, toReports } from '../outcomes/reports.ts';
import type { RoleCache } from '../outcomes/reports.ts';
import type { Report } from '../outcomes/spellings.ts';
import { windowOf } from '../syntax/streamed-source.ts';

export const FIELDS = [
  'process',
  'type',
  'f',
  'key',
  'value',
  'error',
  'time',
  'index',
  'final?',
] as const;
type Field = (typeof FIELDS)[number];
const FIELD_BY_KEYWORD = new Map<Edn | undefined, Field>(
  FIELDS.map((name) => [keyword(name), name]),
);
const KINDS = new Map(EVENT_KINDS.map((kind) => [keyword(kind), kind]));

/** Parses a history in EDN. Throws `FormatError` for invalid input. */
export function readJepsen(
  source: Source,
  format: 'jepsen-edn' | 'maelstrom' | 'kv-text',
  options: ReadOptions,
): HistoryFile {
  const tally = newTally();
  // The operations retain their events anyway, so collecting the events in an array costs little
  // extra memory.
  const all: ProcessEvent[] = [];
  const roleOf = newRoleCache();
  const window = windowOf(source);
  for (const map of window.read(() => streamMaps(window, 'an event map'))) {
    const fields = extractFields(window.part, map, roleOf);
    all.push(parseJepsenEvent(source, window.offset + map.at, fields, tally));
  }
  const { events, nemesisEvents } = splitProcesses(all, options, tally);
  const ordered = orderEvents(source, events, options, tally);
  const operations = pairRawEvents(source, ordered, options.rename);
  const defaults: ReadOptions =
    format === 'kv-text' ? { model: 'kv', initial: inferInitialValue(operations) } : {};
  const history = buildJepsenHistory(
    source,
    format,
    operations,
    { ...defaults, ...options },
    tally,
  );
  return withFaults(history, nemesisEvents, events, ordered);
}

/**
 * Infers the initial value of keys in a `kv-text` history. Course labs use "". If some reads return
 * nil and none returns "", keys start absent instead.
 */
function inferInitialValue(operations: readonly RawOperation[]): '' | null {
  const readResults = operations.flatMap(({ completion: response }) =>
    response?.type === 'ok' && (response.f === 'get' || response.f === 'read')
      ? [response.value]
      : [],
  );
  return readResults.includes(null) && !readResults.includes('') ? null : '';
}

/** Whether the first event in `text` has a `:key` field. */
export function hasKeys(text: string): boolean {
  const first = text.indexOf('{');
  const end = text.indexOf('}', first);
  return first >= 0 && /:key[\s,]/.test(text.slice(first, end < 0 ? undefined : end));
}

type Fields = Record<Exclude<Field, 'final?'>, Edn | undefined> & {
  'final?'?: Edn | undefined;
  reports?: Report[] | undefined;
  ignored?: Map<string, Edn> | undefined;
};

/** Builds an event from its fields. Throws `FormatError` for an invalid one. */
export function parseJepsenEvent(
  source: Source,
  offset: number,
  fields: Fields,
  tally: Tally,
): ProcessEvent {
  const { process, type, f } = fields;
  if (typeof process === 'number' && Number.isInteger(process))
    return parseClientEvent(source, offset, process, fields, tally);
  const name = nameOf(process);
  if (name)
    return namedEvent(name, nameOf(type) ?? '', nameOf(f) ?? '', () =>
      parseClientEvent(source, offset, 0, fields, tally),
    );
  const found = process === undefined ? 'an event without :process' : formatEdn(process);
  throw errorAt(source, offset, found.slice(0, 60), ':process with an integer client ID or a name');
}

function parseClientEvent(
  source: Source,
  offset: number,
  process: number,
  fields: Fields,
  tally: Tally,
): RawEvent {
  return {
    process,
    type: parseEventKind(source, offset, fields.type),
    f: parseOperationName(source, offset, fields.f),
    key: fields.key,
    value: fields.value ?? null,
    error: fields.error ?? null,
    reports: fields.reports,
    ignored: fields.ignored,
    time: parseTimestamp(fields.time, 'time', tally),
    index: parseTimestamp(fields.index, 'index', tally),
    isFinal: fields['final?'] === true,
    at: offset,
  };
}

function extractFields(source: Source, { entries, at: offset }: EdnMap, roleOf: RoleCache): Fields {
  const fields: Fields = {
    process: undefined,
    type: undefined,
    f: undefined,
    key: undefined,
    value: undefined,
    error: undefined,
    time: undefined,
    index: undefined,
    'final?': undefined,
    reports: undefined,
    ignored: undefined,
  };
  for (let i = 0; i < entries.length; i += 2) {
    const name = FIELD_BY_KEYWORD.get(entries[i]);
    if (name === undefined) {
      const other = nameOf(entries[i]) ?? formatEdn(entries[i] ?? null);
      const role = roleOf(other);
      const value = entries[i + 1] ?? null;
      if (role === null) (fields.ignored ??= new Map()).set(other, value);
      else (fields.reports ??= []).push(...toReports(role, value));
      continue;
    }
    if (fields[name] !== undefined)
      throw errorAt(source, offset, `duplicate :${name}`, 'each field at most once');
    fields[name] = entries[i + 1] ?? null;
  }
  return fields;
}

function parseEventKind(source: Source, offset: number, type: Edn | undefined): EventKind {
  const kind = KINDS.get(type as ReturnType<typeof keyword>);
  if (kind !== undefined) return kind;
  const found = type === undefined ? 'an event without :type' : `:type ${formatEdn(type)}`;
  throw errorAt(source, offset, found.slice(0, 60), ':type :invoke, :ok, :fail or :info');
}

function parseOperationName(source: Source, offset: number, f: Edn | undefined): string {
  if (typeof f === 'string') return f;
  if (f !== null && typeof f === 'object' && !isList(f) && f.kind === 'keyword') return f.name;
  const found = f === undefined ? 'an event without :f' : `:f ${formatEdn(f)}`;
  throw errorAt(source, offset, found.slice(0, 60), ':f with the name of an operation');
}

/**
 * Reads histories of Jepsen, Knossos and Maelstrom: EDN maps of events, in one vector or list or one
 * after the other. Also the key-value texts of course labs, which are such maps with a `:key`. Called by
 * read.ts.
 * Source: Jepsen's history format; for what an answer of nil means, knossos.model.
 */

import { keyword, readEach } from './edn-reader.ts';
import { ednText, isList } from './edn.ts';
import type { Edn, EdnMap } from './edn.ts';
import { actOf, withFaults } from './faults.ts';
import type { Act } from './faults.ts';
import { errorAt } from './format-error.ts';
import type { Source } from './format-error.ts';
import { newTally } from './history-file.ts';
import type { HistoryFile, ReadOptions, Tally } from './history-file.ts';
import { sayEvents } from './jepsen-words.ts';
import { inOrder } from './order.ts';
import { EVENT_KINDS, pairRaw } from './pairing.ts';
import type { EventKind, RawEvent, RawOperation } from './pairing.ts';

const FIELDS = ['process', 'type', 'f', 'key', 'value', 'error', 'time', 'index'] as const;
type Field = (typeof FIELDS)[number];
const FIELD_OF = new Map<Edn | undefined, Field>(FIELDS.map((name) => [keyword(name), name]));
const KINDS = new Map(EVENT_KINDS.map((kind) => [keyword(kind), kind]));

/** Reads a history in EDN. Throws FormatError. */
export function readJepsen(
  source: Source,
  format: 'jepsen-edn' | 'maelstrom' | 'kv-text',
  options: ReadOptions,
): HistoryFile {
  const tally = newTally();
  // Operations keep their events anyway: the list of them costs little more.
  const events: RawEvent[] = [];
  const acts: Act[] = [];
  for (const map of mapsOf(source)) {
    const fields = fieldsOf(source, map);
    const event = eventOf(source, map.at, fields, tally);
    if (event !== null) events.push(event);
    else acts.push(actOf(fields.f, events.length));
  }
  const ordered = inOrder(source, events, options, tally);
  const operations = pairRaw(source, ordered);
  const implied: ReadOptions =
    format === 'kv-text'
      ? { model: 'kv', initial: beginningOf(operations), independent: false }
      : {};
  const history = sayEvents(source, format, operations, { ...implied, ...options }, tally);
  return withFaults(history, acts, events, ordered);
}

/** Keys of course labs hold "" before they are written; those of other stores are absent, and say so. */
function beginningOf(operations: readonly RawOperation[]): '' | null {
  const answers = operations.flatMap(({ completion: told }) =>
    told?.type === 'ok' && (told.f === 'get' || told.f === 'read') ? [told.value] : [],
  );
  return answers.includes(null) && !answers.includes('') ? null : '';
}

/** Whether the first event of a text has a `:key` of its own. */
export function hasKeys(text: string): boolean {
  const first = text.indexOf('{');
  const end = text.indexOf('}', first);
  return first >= 0 && /:key[\s,]/.test(text.slice(first, end < 0 ? undefined : end));
}

function* mapsOf(source: Source): Generator<EdnMap> {
  let before = 0;
  for (const form of readEach(source)) {
    if (form === null || typeof form !== 'object' || isList(form) || form.kind !== 'map') {
      const found = `${ednText(form).slice(0, 40)} after here`;
      throw errorAt(source, before, found, 'maps of events');
    }
    before = form.at;
    yield form;
  }
}

type Fields = Record<Field, Edn | undefined>;

/** The event of a map's fields, or null for one that is no client's. */
export function eventOf(source: Source, at: number, fields: Fields, tally: Tally): RawEvent | null {
  const process = processOf(source, at, fields, tally);
  if (process === null) return null;
  return {
    process,
    type: kindOf(source, at, fields.type),
    f: functionOf(source, at, fields.f),
    key: fields.key,
    value: fields.value ?? null,
    error: fields.error ?? null,
    time: stampOf(fields.time),
    index: stampOf(fields.index),
    at,
  };
}

function fieldsOf(source: Source, { entries, at }: EdnMap): Fields {
  const fields: Fields = {
    process: undefined,
    type: undefined,
    f: undefined,
    key: undefined,
    value: undefined,
    error: undefined,
    time: undefined,
    index: undefined,
  };
  for (let i = 0; i < entries.length; i += 2) {
    const name = FIELD_OF.get(entries[i]);
    if (name === undefined) continue;
    if (fields[name] !== undefined) throw errorAt(source, at, `two :${name}`, 'one of each');
    fields[name] = entries[i + 1] ?? null;
  }
  return fields;
}

/** A stamp to compare with others; nanoseconds since 1970 lose some hundred of them. */
function stampOf(stamp: Edn | undefined): number | undefined {
  if (typeof stamp === 'number') return stamp;
  const text = stamp === undefined ? '' : ednText(stamp);
  return text.startsWith('#N ') ? Number(text.slice(3)) : undefined;
}

/** The client's number; null for the nemesis and its like, whose processes are keywords. */
function processOf(source: Source, at: number, { process }: Fields, tally: Tally): number | null {
  if (typeof process === 'number' && Number.isInteger(process)) return process;
  if (process !== null && typeof process === 'object' && !isList(process)) {
    if (process.kind === 'keyword') {
      tally.count(`events of :${process.name}, which is no client`);
      return null;
    }
  }
  const found = process === undefined ? 'an event without :process' : ednText(process);
  throw errorAt(source, at, found.slice(0, 60), ':process with the number of a client');
}

function kindOf(source: Source, at: number, type: Edn | undefined): EventKind {
  const kind = KINDS.get(type as ReturnType<typeof keyword>);
  if (kind !== undefined) return kind;
  const found = type === undefined ? 'an event without :type' : `:type ${ednText(type)}`;
  throw errorAt(source, at, found.slice(0, 60), ':type :invoke, :ok, :fail or :info');
}

function functionOf(source: Source, at: number, f: Edn | undefined): string {
  if (typeof f === 'string') return f;
  if (f !== null && typeof f === 'object' && !isList(f) && f.kind === 'keyword') return f.name;
  const found = f === undefined ? 'an event without :f' : `:f ${ednText(f)}`;
  throw errorAt(source, at, found.slice(0, 60), ':f with the name of an operation');
}
